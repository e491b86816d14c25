import { existsSync, type FSWatcher, type Stats, watch } from 'node:fs';
import { mkdir, readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { attempt, errorMessage, ifMissing, isNotFound } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/log.ts';
import { aborted } from '../../../base/signals.ts';

/** A limit that the `bandwidth` plugin has set on a host device, for one direction of a pod's traffic. */
export interface BandwidthLimit {
  readonly device: string;
  readonly bitsPerSecond: number;
}

/** The CNI result of one pod. */
export interface PodAttachment {
  /** NAMESPACE/NAME */
  readonly key: string;
  /** Empty when the runtime does not give plugins the uid. */
  readonly uid: string;
  readonly addresses: readonly string[];
  readonly limits: readonly BandwidthLimit[];
  /** The node's end of the pod's link. */
  readonly device?: string | undefined;
}

/** Provides the addresses of this node's pods before their containers start. */
export interface Attachments extends Runnable {
  /** The newest owner of each address comes last. */
  list(): readonly PodAttachment[];
  onChange(listener: () => void): void;
}

export interface RefreshableAttachments extends Attachments {
  /** Catches up with changes that have not been reported yet. */
  refresh(): Promise<void>;
}

interface CachedResult {
  readonly cniArgs?: readonly (readonly [string, string])[] | null;
  readonly capabilityArgs?: { readonly bandwidth?: Readonly<Record<string, number>> | null } | null;
  readonly result?: {
    readonly ips?: readonly { readonly address?: string }[] | null;
    readonly interfaces?: readonly { readonly name?: string; readonly sandbox?: string }[] | null;
  } | null;
}

function nodeDevice({ result }: CachedResult, prefix: string): string | undefined {
  return result?.interfaces?.find(({ name, sandbox }) => (sandbox ?? '') === '' && name?.startsWith(prefix))?.name;
}

/** Results outlive a reboot, after which other pods get their addresses. */
function isConnected({ device }: PodAttachment): boolean {
  return device === undefined || existsSync(`/proc/sys/net/ipv4/conf/${device}`);
}

/**
 * Ingress is limited on the host side of the pod's link, and egress on a device that the plugin creates. Some runtimes
 * capitalize the field names.
 */
function limitsOf(cached: CachedResult): readonly BandwidthLimit[] {
  const requested = cached.capabilityArgs?.bandwidth ?? {};
  return [
    { device: nodeDevice(cached, 'veth'), rate: requested['ingressRate'] ?? requested['IngressRate'] },
    { device: nodeDevice(cached, 'bwp'), rate: requested['egressRate'] ?? requested['EgressRate'] },
  ].flatMap(({ device, rate = 0 }) => (device === undefined || rate === 0 ? [] : { device, bitsPerSecond: rate }));
}

/** Parses a libcni cache file. Returns undefined if it is incomplete or names no pod. */
export function parseResult(text: string): PodAttachment | undefined {
  const cached = attempt(() => JSON.parse(text) as CachedResult);
  if (cached === undefined) return undefined;
  const values = new Map(cached.cniArgs ?? []);
  const name = values.get('K8S_POD_NAME');
  const addresses = (cached.result?.ips ?? []).flatMap(({ address }) => address?.split('/')[0] ?? []);
  if (name === undefined || addresses.length === 0) return undefined;
  return {
    key: `${values.get('K8S_POD_NAMESPACE') ?? ''}/${name}`,
    uid: values.get('K8S_POD_UID') ?? '',
    addresses,
    limits: limitsOf(cached),
    device: nodeDevice(cached, 'veth'),
  };
}

/**
 * Watches the runtime's libcni cache, which has one file per pod, written when the pod's network is set up. The API
 * server learns a pod's address only after its containers are running.
 */
export class CniResults implements RefreshableAttachments {
  readonly name = 'CNI results';
  readonly #directory: string;
  readonly #logger: Logger;
  readonly #files = new Map<string, { readonly attachment: PodAttachment; readonly modifiedMs: number }>();
  readonly #listeners: (() => void)[] = [];
  constructor(directory: string, logger: Logger) {
    this.#directory = directory;
    this.#logger = logger;
  }

  list(): readonly PodAttachment[] {
    return [...this.#files.values()].sort((a, b) => a.modifiedMs - b.modifiedMs).map(({ attachment }) => attachment);
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  async run(signal: AbortSignal): Promise<void> {
    await mkdir(this.#directory, { recursive: true });
    const watcher = this.#watch();
    try {
      await this.refresh();
      await aborted(signal);
    } finally {
      watcher?.close();
      this.#files.clear();
    }
  }

  async refresh(): Promise<void> {
    const names = new Set(await readdir(this.#directory).catch(ifMissing([])));
    const added = [...names].filter((name) => !this.#files.has(name));
    const removed = [...this.#files.keys()].filter((name) => !names.has(name));
    for (const name of [...added, ...removed]) await this.#read(name);
  }

  /** If the watch fails, for example at the inotify instance limit, only `refresh` finds changes. */
  #watch(): FSWatcher | undefined {
    try {
      const watcher = watch(this.#directory, { persistent: false }, (_, name) => {
        if (name !== null) void this.#read(name);
      });
      watcher.on('error', (err) => this.#logger.warn({ err }, 'cannot watch CNI results'));
      return watcher;
    } catch (err) {
      this.#logger.warn({ err, directory: this.#directory }, 'cannot watch CNI results');
      return undefined;
    }
  }

  async #read(name: string): Promise<void> {
    // The name begins with that of the network, which differs if a plugin such as Multus delegates to ours.
    if (!name.endsWith('-eth0')) return;
    const file = path.join(this.#directory, name);
    let found: readonly [string | undefined, Stats | undefined];
    try {
      found = await Promise.all([readFile(file, 'utf8'), stat(file)]);
    } catch (err) {
      if (!isNotFound(err)) {
        // The pod keeps its address, and with it the policies for it.
        this.#logger.warn({ file, cause: errorMessage(err) }, 'cannot read a CNI result');
        return;
      }
      found = [undefined, undefined];
    }
    const [text, details] = found;
    const attachment = text === undefined ? undefined : parseResult(text);
    const before = this.#files.get(name)?.attachment;
    if (attachment !== undefined && details !== undefined && isConnected(attachment))
      this.#files.set(name, { attachment, modifiedMs: details.mtimeMs });
    else if (text === undefined) this.#files.delete(name);
    if (before?.addresses.join() !== this.#files.get(name)?.attachment.addresses.join())
      for (const listener of this.#listeners) listener();
  }
}
