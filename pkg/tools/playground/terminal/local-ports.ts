import { aborted, linkSignal } from '../../../base/signals.ts';
import type { Transport } from '../../../client/transport.ts';
import { Failure } from '../../../kubectl/failure.ts';
import type { ExtendedTerminal, ProxyOptions } from '../../../kubectl/terminal.ts';
import type { SimulatedResponse } from '../../../libraries/simulator/http.ts';
import { NetworkError } from '../../../libraries/simulator/network.ts';
import { ProxyError, type Request, sendThroughProxy, sendToApi } from './api-proxy.ts';

type ForwardPorts = NonNullable<ExtendedTerminal['forwardPorts']>;

export interface Listener {
  readonly kind: 'port-forward' | 'proxy';
  readonly handle: (request: Request, signal: AbortSignal) => Promise<SimulatedResponse>;
}

const firstEphemeralPort = 49_152;

/** The ports that `kubectl port-forward` and `kubectl proxy` open. They exist only in the terminal, and carry HTTP. */
export class LocalPorts {
  readonly listeners = new Map<number, Listener>();
  readonly #onChange: () => void;

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  /** Listens until the signal aborts, and returns the port. For port 0, it picks a free one. */
  #listen(wanted: number, listener: Listener, signal: AbortSignal): number {
    let port = wanted || firstEphemeralPort;
    while (wanted === 0 && this.listeners.has(port)) port++;
    if (this.listeners.has(port))
      throw new Failure(`error: listen tcp 127.0.0.1:${port}: bind: address already in use`);
    this.listeners.set(port, listener);
    this.#onChange();
    void aborted(signal).then(() => {
      this.listeners.delete(port);
      this.#onChange();
    });
    return port;
  }

  /** Resolves when the signal aborts. Rejects with Failure when a request finds that the pod was deleted. */
  async forward(transport: Transport, ...[pod, pairs, events, signal]: Parameters<ForwardPorts>): Promise<void> {
    const link = linkSignal(signal);
    try {
      for (const { local: wanted, remote } of pairs) {
        const target = `/api/v1/namespaces/${pod.namespace}/pods/${pod.name}:${remote}`;
        const handle: Listener['handle'] = (request, requestSignal) => {
          events.used(pair);
          return sendThroughProxy(transport, target, request, requestSignal).catch((err: unknown) => {
            if (!(err instanceof ProxyError)) throw err;
            if (err.status === 404) link.abort(err);
            else events.failed(pair, err.message);
            throw new NetworkError('refused');
          });
        };
        const pair = { local: this.#listen(wanted, { kind: 'port-forward', handle }, link.signal), remote };
        events.opened(pair);
      }
      await aborted(link.signal);
      if (!signal.aborted) throw new Failure('error: lost connection to pod');
    } finally {
      link.abort();
      link.unlink();
    }
  }

  /** Serves the API until the signal aborts. */
  async serveApi(transport: Transport, options: ProxyOptions, signal: AbortSignal): Promise<void> {
    if (options.socket !== undefined) throw new Failure('error: --unix-socket is not supported in this terminal');
    const handle: Listener['handle'] = async (request, requestSignal) => {
      const { pathname, search } = new URL(`http://proxy/${request.path.replace(/^\/+/, '')}`);
      const path = options.pathOf(pathname);
      if (path === undefined) return { status: 404, type: 'text/plain', body: '404 page not found\n' };
      if (!options.accepts(request.method, pathname, request.headers['host'] ?? 'localhost'))
        return { status: 403, type: 'text/plain', body: 'Forbidden\n' };
      return sendToApi(transport, { ...request, path: path + search }, requestSignal);
    };
    options.opened(`${options.address}:${this.#listen(options.port, { kind: 'proxy', handle }, signal)}`);
    await aborted(signal);
  }
}
