import type { Transport } from '../../../client/transport.ts';
import type { Status } from '../../../generated/types/meta-v1.ts';
import { Failure } from '../../../kubectl/failure.ts';
import type { ForwardingListener, PortPair, ExtendedTerminal } from '../../../kubectl/terminal.ts';

/** What a container answered to a browser. */
export interface WebAnswer {
  readonly status: number;
  /** Without its parameters: `text/html`. */
  readonly type: string;
  readonly text: string;
}

type Forward = NonNullable<ExtendedTerminal['forwardPorts']>;

/** The first port that no command of the system's own is likely to have. */
const firstFreePort = 49_152;

/** A longer response is shown only up to here: a container may send without end. */
const responseCharactersMax = 4 * 1024 * 1024;

/**
 * Ports of a computer that is only this page: `kubectl port-forward` opens them, and the browser in the terminal asks at
 * them. The answers come through the API server's proxy for pods.
 */
export class ForwardedPorts {
  readonly #transport: Transport;
  readonly #notes: ForwardingListener;
  readonly #prefix: string;
  #lose: (cause: Error) => void = () => undefined;
  readonly ports: readonly PortPair[];

  constructor(transport: Transport, ...[pod, ports, notes]: Parameters<Forward>) {
    this.#transport = transport;
    this.#notes = notes;
    this.#prefix = `/api/v1/namespaces/${pod.namespace}/pods/${pod.name}`;
    this.ports = ports.map(({ local, remote }, place) => ({
      local: local === 0 ? firstFreePort + place : local,
      remote,
    }));
  }

  /** Resolves when the signal closes the ports. Rejects with Failure when the pod is gone. */
  async serve(signal: AbortSignal): Promise<void> {
    for (const port of this.ports) this.#notes.opened(port);
    await new Promise<void>((resolve, reject) => {
      this.#lose = reject;
      signal.addEventListener('abort', () => resolve(), { once: true });
    });
  }

  /** Asks as a browser does. Undefined if nothing answers there. */
  async ask(address: URL, signal: AbortSignal): Promise<WebAnswer | undefined> {
    const port = this.ports.find(({ local }) => local === Number(address.port || 80));
    if (port === undefined) return undefined;
    this.#notes.used(port);
    const path = `${this.#prefix}:${port.remote}/proxy${address.pathname}${address.search}`;
    const { status, header, body } = await this.#transport.send({
      method: 'GET',
      path,
      headers: { accept: '*/*' },
      signal,
    });
    let text = '';
    for await (const part of body) {
      text += part;
      if (text.length > responseCharactersMax) break;
    }
    const [type = ''] = (header('content-type') ?? 'text/plain').split(';');
    const refusal = refusalOf(status, type, text);
    if (refusal === undefined)
      return { status, type, text: text.replaceAll(`${this.#prefix}:${port.remote}/proxy`, '') };
    if (refusal.reason === 'NotFound') this.#lose(new Failure('error: lost connection to pod'));
    else this.#notes.failed(port, refusal.message ?? '');
    return undefined;
  }
}

/** What the API server says itself, and not the container behind it. */
function refusalOf(status: number, type: string, text: string): Partial<Status> | undefined {
  if (status < 400 || type !== 'application/json') return undefined;
  try {
    const answer = JSON.parse(text) as Partial<Status> | null;
    return answer?.kind === 'Status' ? answer : undefined;
  } catch {
    return undefined;
  }
}
