import { readFileSync, statSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import { readYaml } from '../../../api/yaml/read-yaml.ts';
import type { Clock } from '../../../base/clock.ts';
import { attempt } from '../../../base/errors.ts';
import { KubeconfigError, loadKubeconfig } from '../../../client/kubeconfig.ts';
import type { KubeContext } from '../model/kube-context.ts';
import { ApiProxy } from './api-proxy.ts';
import type { DashboardBackend } from './dashboard-server.ts';

function currentContext(file: string): string {
  return (readYaml(readFileSync(file)) as { readonly 'current-context'?: string })['current-context'] ?? '';
}

/** The contexts in the kubeconfig that a Coxswain cluster keeps for itself. */
const internalContexts: readonly (string | undefined)[] = ['kubernetes-admin@kubernetes', 'admin@embedded'];

/** Returns the name by which the user knows a context. A named cluster exports its own as `coxswain-NAME`. */
function exportedName(file: string, context: string | undefined): string | undefined {
  const cluster = /[/\\]coxswain[/\\]clusters[/\\]([^/\\]+)[/\\]/.exec(path.resolve(file))?.[1];
  return cluster !== undefined && internalContexts.includes(context) ? `coxswain-${cluster}` : context;
}

/**
 * Proxies one cluster of a kubeconfig. The context and its server are selected once. Later changes to the file only
 * refresh the credentials, so that the dashboard never shows one cluster and writes to another. The file need not exist
 * yet.
 */
export class KubeconfigBackend implements DashboardBackend {
  readonly #file: string;
  readonly #clock: Clock;
  #context: string | undefined;
  #server: string | undefined;
  #namespace: string | undefined;
  #proxy: ApiProxy | undefined;
  #stamp = '';

  constructor(file: string, context: string | undefined, clock: Clock) {
    this.#file = file;
    this.#context = context;
    this.#clock = clock;
  }

  /** Throws KubeconfigError if the file has never contained a usable cluster. */
  open(): ApiProxy {
    const { mtimeMs = 0, size = 0, ino = 0 } = statSync(this.#file, { throwIfNoEntry: false }) ?? {};
    const stamp = `${mtimeMs} ${size} ${ino}`;
    if (this.#proxy !== undefined && stamp === this.#stamp) return this.#proxy;
    try {
      // The old proxy is not closed, because it may have requests in flight. Its idle connections time out.
      this.#proxy = this.#load();
    } catch (err) {
      if (this.#proxy === undefined) throw err;
    }
    this.#stamp = stamp;
    return this.#proxy;
  }

  #load(): ApiProxy {
    const config = loadKubeconfig(this.#file, this.#context === undefined ? {} : { context: this.#context });
    if (config.server !== (this.#server ?? config.server))
      throw new KubeconfigError('malformed', `kubeconfig ${this.#file}: the server of the context has changed`);
    const proxy = new ApiProxy(config, this.#clock);
    this.#context ??= currentContext(this.#file);
    this.#server = config.server;
    this.#namespace = config.namespace;
    return proxy;
  }

  handle(request: IncomingMessage, response: ServerResponse): void {
    const proxy = this.#tryOpen();
    if (proxy === undefined) response.destroy();
    else proxy.handle(request, response);
  }

  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const proxy = this.#tryOpen();
    if (proxy === undefined) socket.destroy();
    else proxy.upgrade(request, socket, head);
  }

  context(): KubeContext | undefined {
    return this.#tryOpen() && { name: exportedName(this.#file, this.#context), namespace: this.#namespace };
  }

  close(): void {
    this.#proxy?.close();
  }

  #tryOpen(): ApiProxy | undefined {
    return attempt(() => this.open());
  }
}
