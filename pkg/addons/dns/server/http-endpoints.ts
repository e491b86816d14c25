import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Registry } from '../../../base/metrics/registry.ts';
import { HealthServer } from '../../../base/http/health-server.ts';
import { linkSignal, type LinkedSignal } from '../../../base/signals.ts';
import type { HttpAddress, ServerConfig } from '../corefile/server-config.ts';

interface Open {
  readonly link: LinkedSignal;
  readonly done: Promise<void>;
}

/** Serves /health, /ready and /metrics on the addresses in the Corefile. */
export class HttpEndpoints {
  readonly #registry: Registry;
  /** Returns the names of plugins that are not ready yet. */
  readonly #notReady: () => readonly string[];
  readonly #failed: (err: unknown) => void;
  readonly #open = new Map<string, Open>();
  constructor(registry: Registry, notReady: () => readonly string[], failed: (err: unknown) => void) {
    this.#registry = registry;
    this.#notReady = notReady;
    this.#failed = failed;
  }

  async change(configs: readonly ServerConfig[]): Promise<void> {
    const wanted = new Map<string, { readonly at: HttpAddress; readonly metrics: boolean }>();
    for (const { health, ready, prometheus } of configs) {
      for (const at of [health, ready, prometheus]) {
        if (at === undefined) continue;
        const key = `${at.address}:${at.port}`;
        wanted.set(key, { at, metrics: at === prometheus || wanted.get(key)?.metrics === true });
      }
    }
    await Promise.all([...this.#open].filter(([key]) => !wanted.has(key)).map(([key, open]) => this.#close(key, open)));
    for (const [key, { at, metrics }] of wanted) {
      if (this.#open.has(key)) continue;
      const link = linkSignal();
      const server = new HealthServer({
        address: at.address,
        port: at.port,
        checks: {},
        ...(metrics && { registry: this.#registry }),
        extra: (request, response) => this.#respond(request, response),
      });
      this.#open.set(key, { link, done: server.run(link.signal).catch(this.#failed) });
    }
  }

  async close(): Promise<void> {
    await Promise.all([...this.#open].map(([key, open]) => this.#close(key, open)));
  }

  async #close(key: string, { link, done }: Open): Promise<void> {
    this.#open.delete(key);
    link.abort(new Error('no longer used'));
    await done;
  }

  #respond({ url = '' }: IncomingMessage, response: ServerResponse): boolean {
    const { pathname } = new URL(url, 'http://localhost');
    if (pathname !== '/health' && pathname !== '/ready') return false;
    const missing = pathname === '/ready' ? this.#notReady() : [];
    response.statusCode = missing.length === 0 ? 200 : 503;
    response.end(missing.length === 0 ? 'OK' : missing.join(','));
    return true;
  }
}
