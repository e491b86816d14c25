import type { Transport } from '../../client/transport.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import { chunks, readText } from './responses.ts';

const evictionPath = /\/namespaces\/([^/]+)\/pods\/([^/]+)\/eviction(?:\?|$)/;

/** The budget's own sentence, where there is one: the message only says that there is a budget. */
function reasonIn(text: string): string {
  const { message = '', details } = JSON.parse(text) as Status;
  return details?.causes?.map((cause) => cause.message ?? '').find((cause) => cause !== '') ?? message;
}

/** Listens to what the API server answers to evictions. */
export class EvictionResults {
  readonly #refused = new Map<string, string>();
  readonly #evicted = new Set<string>();

  /** Why pods, NAMESPACE/NAME, may not go: the last answer. */
  get refused(): ReadonlyMap<string, string> {
    return this.#refused;
  }
  get evicted(): ReadonlySet<string> {
    return this.#evicted;
  }

  /** The same way to the server, listened to. */
  over(transport: Transport): Transport {
    return {
      close: () => transport.close(),
      send: async (request) => {
        const response = await transport.send(request);
        const [, namespace, name] = (request.method === 'POST' && evictionPath.exec(request.path)) || [];
        if (namespace === undefined || name === undefined) return response;
        const text = await readText(response);
        this.#note(`${namespace}/${name}`, response.status, text);
        return {
          status: response.status,
          header: (header) => response.header(header),
          headers: (header) => response.headers(header),
          body: chunks(text),
        };
      },
    };
  }

  #note(pod: string, status: number, text: string): void {
    // Two budgets for one pod are a Failure with status 201.
    const isRefused = status >= 300 || (JSON.parse(text) as Status).status === 'Failure';
    if (isRefused && status !== 404) this.#refused.set(pod, reasonIn(text));
    else {
      this.#refused.delete(pod);
      this.#evicted.add(pod);
    }
  }
}
