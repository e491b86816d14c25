import { watch } from 'node:fs';
import { mkdir, readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { type Clock, sleep } from '../../base/clock.ts';
import { errorMessage, ifMissing } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { aborted } from '../../base/signals.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import { csiDescriptor, type PluginInfo } from '../../generated/grpc/csi.ts';
import { PluginChannel } from './plugin-channel.ts';

const registration = { package: 'pluginregistration', name: 'Registration', descriptor: csiDescriptor };
const callMs = 10_000;
/** The polling interval when the directory cannot be watched because all inotify instances are in use. */
const lookMs = 5_000;

export interface RegisteredPlugin {
  readonly name: string;
  /** The socket of the plugin's own service. */
  readonly endpoint: string;
  readonly versions: readonly string[];
}

/** Plugins of one type, such as storage drivers. */
export interface PluginHandler {
  /** Rejects if the plugin is unusable. The plugin is notified of the reason, and registration is retried later. */
  register(plugin: RegisteredPlugin, signal: AbortSignal): Promise<void>;
  unregister(name: string, signal: AbortSignal): Promise<void>;
}

interface Registered {
  /** Tells a socket from an earlier one at the same path. */
  readonly identity: string;
  readonly type: string;
  readonly name: string;
}

/**
 * Discovers plugins by their sockets. A plugin is registered when its socket appears in the directory and unregistered
 * when it is removed. Subdirectories are ignored.
 */
export class PluginRegistry implements Runnable {
  readonly name = 'plugin registry';
  readonly #directory: string;
  readonly #handlers: Readonly<Record<string, PluginHandler>>;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /** Keyed by socket, in registration order. */
  readonly #registered = new Map<string, Registered>();
  readonly #queue: WorkQueue;
  constructor(
    directory: string,
    /** Keyed by plugin type: CSIPlugin, DevicePlugin or DRAPlugin. */
    handlers: Readonly<Record<string, PluginHandler>>,
    deps: ServiceDependencies,
  ) {
    this.#directory = directory;
    this.#handlers = handlers;
    this.#clock = deps.clock;
    this.#logger = deps.logger;
    this.#queue = new WorkQueue({
      name: 'plugins',
      ...deps,
      workers: 10,
      backoff: { baseMs: 100, factor: 2, maxMs: 30_000, jitter: 0 },
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o750 });
    const watching = this.#watch(signal);
    await this.#check();
    await Promise.all([watching, this.#queue.run(async (socket, stop) => this.#sync(socket, stop), signal)]);
  }

  async #watch(signal: AbortSignal): Promise<void> {
    const problem = await new Promise<unknown>((resolve) => {
      try {
        const watcher = watch(this.#directory, { persistent: false, signal }, () => void this.#check());
        watcher.on('error', resolve);
        void aborted(signal).then(() => resolve(undefined));
      } catch (err) {
        resolve(err);
      }
    });
    if (signal.aborted) return;
    this.#logger.warn(
      { directory: this.#directory, cause: errorMessage(problem) },
      'cannot watch the plugin directory',
    );
    while (!signal.aborted) {
      await sleep(this.#clock, lookMs, { signal }).catch(() => undefined);
      await this.#check();
    }
  }

  async #check(): Promise<void> {
    const entries = await readdir(this.#directory, { withFileTypes: true }).catch(() => []);
    const sockets = entries.filter((entry) => entry.isSocket() && !entry.name.startsWith('.'));
    for (const socket of new Set([
      ...sockets.map(({ name }) => path.join(this.#directory, name)),
      ...this.#registered.keys(),
    ]))
      this.#queue.add(socket);
  }

  async #sync(socket: string, signal: AbortSignal): Promise<void> {
    const found = await stat(socket).catch(ifMissing(undefined));
    const known = this.#registered.get(socket);
    if (found !== undefined) {
      // File systems reuse the inode of a removed socket. A socket's mtime is the time of its creation.
      const identity = `${found.ino} ${found.mtimeMs}`;
      if (known?.identity !== identity) await this.#register(socket, identity, signal);
      return;
    }
    if (known === undefined) return;
    await this.#unregister(socket, known, signal);
    // Delete this last, so that a failure is retried.
    this.#registered.delete(socket);
  }

  /** While a plugin is updated, the old and the new one each have a socket. The latest to register is in use. */
  async #unregister(socket: string, known: Registered, signal: AbortSignal): Promise<void> {
    const same = [...this.#registered].filter(([, { name, type }]) => name === known.name && type === known.type);
    const former = same.findLast(([each]) => each !== socket);
    if (former === undefined) {
      await this.#handlers[known.type]?.unregister(known.name, signal);
      this.#logger.info({ plugin: known.name, type: known.type }, 'unregistered plugin');
    } else if (same.at(-1)?.[0] === socket) await this.#register(former[0], former[1].identity, signal);
  }

  async #register(socket: string, identity: string, signal: AbortSignal): Promise<void> {
    const channel = new PluginChannel(socket, registration, this.#clock);
    try {
      const info = await channel.call<PluginInfo>('GetInfo', {}, callMs, { signal });
      const { type = '', name = '', endpoint = '' } = info;
      const handler = Object.hasOwn(this.#handlers, type) ? this.#handlers[type] : undefined;
      try {
        if (handler === undefined) throw new Error(`unsupported plugin type "${type}"`);
        if (name === '') throw new Error('the plugin has no name');
        await handler.register(
          { name, endpoint: endpoint === '' ? socket : endpoint, versions: info.supported_versions ?? [] },
          signal,
        );
      } catch (err) {
        const status = { plugin_registered: false, error: `RegisterPlugin error -- ${errorMessage(err)}` };
        await channel.call('NotifyRegistrationStatus', status, callMs, { signal });
        throw err;
      }
      const before = this.#registered.get(socket);
      if (before !== undefined && (before.name !== name || before.type !== type))
        await this.#unregister(socket, before, signal);
      this.#registered.delete(socket);
      this.#registered.set(socket, { identity, type, name });
      this.#logger.info({ plugin: name, type }, 'registered plugin');
      await channel.call('NotifyRegistrationStatus', { plugin_registered: true }, callMs, { signal });
    } finally {
      channel.close();
    }
  }
}
