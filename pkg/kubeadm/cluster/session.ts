import type { Clock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import type { ApiObject, ObjectKey, Resource } from '../../client/resource.ts';
import { configMaps, nodes } from '../../client/resources.ts';
import type { Taint } from '../../generated/types/core-v1.ts';
import { storedCluster } from '../config/load.ts';
import { readDocuments } from '../config/read-documents.ts';
import { algorithmIsGiven, type ClusterConfiguration } from '../config/kinds.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { NodeFiles } from '../node/files.ts';
import { controlPlaneLabel, kubeadmPaths } from '../config/constants.ts';
import {
  type Connect,
  connectToApi as connectOverNetwork,
  ensure,
  readWithRetries,
  waitFor,
} from '../connections/api.ts';

export interface SessionOptions {
  readonly files: NodeFiles;
  readonly clock: Clock;
  readonly printLine: (line: string) => void;
  readonly dryRun: boolean;
  /** How a dry run shows an object that it would write. */
  readonly show?: (object: JsonObject) => void;
  readonly kubeconfig?: string;
  /** How long a request is retried. */
  readonly timeoutMs: number;
  readonly connect?: Connect;
}

/**
 * Administrator access to the API server. A dry run prints what it would write, and reads only in phases that allow it.
 */
export class ClusterSession {
  readonly #options: SessionOptions;
  #client: ApiClient | undefined;
  constructor(options: SessionOptions) {
    this.#options = options;
  }

  /** In a dry run, there may be no API server to read from. */
  get isDryRun(): boolean {
    return this.#options.dryRun;
  }

  /** Connects on first use, because `init` writes the kubeconfig in an earlier phase. */
  get client(): ApiClient {
    const { files, kubeconfig = kubeadmPaths.adminConf, clock, connect = connectOverNetwork } = this.#options;
    this.#client ??= connect(loadKubeconfig(files.resolve(kubeconfig)), clock);
    return this.#client;
  }

  /** Retries while the API server is unavailable. Throws ClientError if it rejects the request. */
  async read<T>(what: string, read: (client: ApiClient) => Promise<T>): Promise<T> {
    const { timeoutMs, clock } = this.#options;
    return readWithRetries(what, () => read(this.client), { timeoutMs, clock });
  }

  /** Returns undefined if the object does not exist. */
  async find<T extends ApiObject>(resource: Resource<T>, key: ObjectKey): Promise<T | undefined> {
    return readOrUndefined(this.read(`${resource.kind} ${key.name}`, (client) => client.get(resource, key)));
  }

  close(): void {
    this.#client?.close();
    this.#client = undefined;
  }

  /** Creates or updates the objects concurrently, but namespaces first, and workloads after their ServiceAccounts. */
  async apply(objects: readonly JsonObject[]): Promise<void> {
    const { dryRun, printLine, show = (object) => printLine(wouldWrite(object)), clock, timeoutMs } = this.#options;
    if (dryRun) {
      for (const object of objects) show(object);
      return;
    }
    const write = (object: JsonObject): Promise<unknown> =>
      waitFor(
        `the API server to accept ${String(object['kind'])} ${(object['metadata'] as { readonly name: string }).name}`,
        async () => (await ensure(this.client, object), true),
        { timeoutMs, clock },
      );
    const namespaces = objects.filter(({ kind }) => kind === 'Namespace');
    await Promise.all(namespaces.map(write));
    const workloads = objects.filter(({ kind }) => kind === 'Deployment' || kind === 'DaemonSet');
    const accounts = objects.filter(({ kind }) => kind === 'ServiceAccount');
    const others = objects.filter((object) => ![...namespaces, ...workloads, ...accounts].includes(object));
    await Promise.all([
      Promise.all(accounts.map(write)).then(() => Promise.all(workloads.map(write))),
      ...others.map(write),
    ]);
  }

  /** Deletes an object if it exists. */
  async remove(resource: Resource, key: ObjectKey): Promise<void> {
    const { dryRun, printLine } = this.#options;
    if (dryRun) printLine(`[dryrun] Would delete ${resource.kind} "${key.name}"`);
    else await readOrUndefined(this.read(`${resource.kind} ${key.name}`, (client) => client.delete(resource, key)));
  }

  /** Waits for the node to register, then adds the control plane label and taints. */
  async markControlPlane(name: string, taints: readonly Taint[], timeoutMs: number): Promise<void> {
    const { dryRun, printLine, clock } = this.#options;
    const labels = { [controlPlaneLabel]: '', 'node.kubernetes.io/exclude-from-external-load-balancers': '' };
    printLine(
      `[mark-control-plane] Marking the node ${name} as control-plane by adding the labels: [${Object.keys(labels).join(' ')}]`,
    );
    if (dryRun) return;
    await waitFor(
      `the kubelet to register the node ${name} (see "journalctl -xeu kubelet")`,
      async () => {
        const node = await readOrUndefined(this.client.get(nodes, { name }));
        if (node === undefined) return undefined;
        const present = node.spec?.taints ?? [];
        const missing = taints.filter(
          (taint) => !present.some(({ key, effect }) => key === taint.key && effect === taint.effect),
        );
        const body = {
          metadata: { labels },
          ...(missing.length > 0 && { spec: { taints: [...present, ...missing] } }),
        };
        return readOrUndefined(this.client.patch(nodes, { name }, { type: 'merge', body }));
      },
      { timeoutMs, intervalMs: 50, clock, onProgress: printLine },
    );
  }

  async configMap(name: string, key: string): Promise<string> {
    const { timeoutMs, clock } = this.#options;
    return readConfigMap(this.client, name, key, { timeoutMs, clock });
  }

  async clusterConfiguration(): Promise<ClusterConfiguration> {
    return parseCluster(await this.configMap('kubeadm-config', 'ClusterConfiguration'));
  }
}

/** Parses the content of kubeadm-config, which has an `encryptionAlgorithm` even if the user has chosen none. */
export function parseCluster(text: string): ClusterConfiguration {
  const documents = readDocuments(Buffer.from(text), 'ConfigMap kubeadm-config');
  const { [algorithmIsGiven]: _, ...cluster } = storedCluster(documents);
  return cluster;
}

/** Reads one key of a ConfigMap in kube-system. */
export async function readConfigMap(
  client: ApiClient,
  name: string,
  key: string,
  options: { readonly timeoutMs: number; readonly clock: Clock },
): Promise<string> {
  const { data = {} } = await waitFor(
    `the ConfigMap ${name} in kube-system`,
    async () => {
      const found = await readOrUndefined(client.get(configMaps, { namespace: 'kube-system', name }));
      if (found !== undefined) return found;
      throw new KubeadmError(
        'api',
        `the ConfigMap ${name} in kube-system does not exist: was this cluster created by kubeadm?`,
      );
    },
    options,
  );
  const text = data[key];
  if (text === undefined) throw new KubeadmError('api', `the ConfigMap ${name} in kube-system has no entry ${key}`);
  return text;
}

function wouldWrite(object: JsonObject): string {
  const { name, namespace } = object['metadata'] as { readonly name: string; readonly namespace?: string };
  const place = namespace === undefined ? '' : ` in namespace "${namespace}"`;
  const shown = object['kind'] === 'Secret' ? { ...object, data: '(not shown)' } : object;
  const text = yamlText(shown).trimEnd().replaceAll('\n', '\n\t');
  return `[dryrun] Would create ${String(object['kind'])} "${name}"${place}:\n\t${text}`;
}
