import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { openLocalKeys } from '../../../apiserver/storage/encryption/encryption.ts';
import type { ClientDependencies } from '../../../client/api-client.ts';
import { EtcdClient } from '../../../etcd/client/etcd-client.ts';
import { notRunningError } from '../../../cluster/model/contracts/cluster-error.ts';
import { readValue } from '../../../cluster/host/proc.ts';
import { findComponent } from '../pods/pod-processes.ts';
import { EtcdObjectStore } from '../../../cluster/checkpoint/stored/etcd-store.ts';

/** Reaches etcd with the flags and the files of the API server that runs on this node. */
export class EtcdConnection {
  readonly #deps: ClientDependencies;
  #current: { readonly settings: string; readonly client: EtcdClient; readonly store: EtcdObjectStore } | undefined;
  constructor(deps: ClientDependencies) {
    this.#deps = deps;
  }

  /** Keeps the connection for as long as the same API server runs with the same encryption keys. */
  async openStore(): Promise<EtcdObjectStore> {
    const pid = findComponent('kube-apiserver');
    if (pid === undefined) throw notRunningError('kube-apiserver');
    const args = readValue(`/proc/${pid}/cmdline`).split('\0');
    const flag = (name: string): string | undefined =>
      args.findLast((arg) => arg.startsWith(`--${name}=`))?.slice(`--${name}=`.length);
    const fileFlag = async (name: string): Promise<Buffer | undefined> =>
      flag(name) === undefined ? undefined : readFile(`/proc/${pid}/root/${flag(name)}`);

    const encryption = await fileFlag('encryption-provider-config');
    const fingerprint = encryption === undefined ? 'etcd' : createHash('sha256').update(encryption).digest('hex');
    const settings = `${pid} ${fingerprint}`;
    if (this.#current?.settings === settings) return this.#current.store;

    // The API server keeps its keys if the file becomes invalid.
    const keys = encryption && (await openLocalKeys(encryption.toString(), this.#deps).catch(() => undefined));
    await this.#current?.client.close();
    const [ca, cert, key] = await Promise.all(['etcd-cafile', 'etcd-certfile', 'etcd-keyfile'].map(fileFlag));
    const client = new EtcdClient({
      ...this.#deps,
      endpoints: flag('etcd-servers')?.split(',') ?? [],
      ...(ca && cert && key && { tls: { ca, cert, key } }),
    });
    const store = new EtcdObjectStore(client, flag('etcd-prefix') ?? '/registry', fingerprint, keys);
    this.#current = { settings, client, store };
    return store;
  }
}
