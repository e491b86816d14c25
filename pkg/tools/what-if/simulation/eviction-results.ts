import { chunks, readText, type Transport } from '../../../client/transport.ts';
import type { Status } from '../../../generated/types/meta-v1.ts';

const evictionPath = /\/namespaces\/([^/]+)\/pods\/([^/]+)\/eviction(?:\?|$)/;

/** Prefers the cause, which names the PodDisruptionBudget, to the generic message. */
function reasonIn(text: string): string {
  const { message = '', details } = JSON.parse(text) as Status;
  return details?.causes?.map((cause) => cause.message ?? '').find((cause) => cause !== '') ?? message;
}

/** Records the API server's responses to evictions. */
export class EvictionResults {
  readonly #refused = new Map<string, string>();
  readonly #evicted = new Set<string>();

  /** The latest reason for each denied eviction, by NAMESPACE/NAME. */
  get refused(): ReadonlyMap<string, string> {
    return this.#refused;
  }
  get evicted(): ReadonlySet<string> {
    return this.#evicted;
  }

  /** Wraps a transport to observe its evictions. */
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
    if (status >= 300 && status !== 404) this.#refused.set(pod, reasonIn(text));
    else {
      this.#refused.delete(pod);
      this.#evicted.add(pod);
    }
  }
}
