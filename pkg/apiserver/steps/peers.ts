import { at } from '../../api/behavior.ts';
import type { Clock } from '../../base/clock.ts';
import { attempt } from '../../base/errors.ts';
import { linkSignal } from '../../base/signals.ts';
import type { TraceEvent } from '../../base/tracing/step.ts';
import { remoteHeaders, type ProxyIdentity } from '../aggregation/remote-server.ts';
import type { Outgoing, OutgoingResponse } from '../contracts/outgoing.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { User } from '../contracts/user.ts';
import { readyEndpoints, slicesOf, type ReadyEndpoint } from '../endpoints/ready-endpoints.ts';
import type { Storage } from '../storage/storage.ts';

/** A healthy server responds immediately, because its journal is in memory. */
const responseTimeoutMs = 2_000;
/** Each line holds one write or step. The longest are the scheduler's results for 200 nodes. */
const lineLengthMax = 4 * 1024 * 1024;
const errorLengthMax = 4096;

interface PeersDeps {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly outgoing: Outgoing;
  /** --advertise-address, by which this server knows itself in the list. */
  readonly ownAddress: string;
  readonly identity: () => ProxyIdentity | undefined;
}

export interface PeerQuery {
  /** The requesting user, whom the peer authorizes. */
  readonly user: User;
  readonly since: number;
  readonly watch: boolean;
  readonly signal: AbortSignal;
}

/** The other API servers of the cluster, which are the endpoints of the Service `kubernetes`. */
export class Peers {
  readonly #deps: PeersDeps;
  constructor(deps: PeersDeps) {
    this.#deps = deps;
  }

  async list(): Promise<readonly ReadyEndpoint[]> {
    const slices = await slicesOf(this.#deps.storage, 'default', 'kubernetes');
    return readyEndpoints(slices, 'https').filter(({ host }) => host !== this.#deps.ownAddress);
  }

  /**
   * Streams one peer's own entries to `hear` in batches, waiting for each call to resolve. `began` is called when the
   * peer starts responding. Rejects with the reason if the response is missing or incomplete.
   */
  async hear(
    peer: ReadyEndpoint,
    query: PeerQuery,
    hear: (entries: readonly TraceEvent[]) => Promise<void> | void,
    began: () => void = () => undefined,
  ): Promise<void> {
    const link = linkSignal(query.signal);
    const late = (): void => link.abort(new Error(`no response within ${responseTimeoutMs} ms`));
    const timer = this.#deps.clock.after(responseTimeoutMs, late);
    try {
      const response = await this.#send(peer, query, link.signal);
      if (response.status !== 200) throw await rejection(response);
      // The timeout covers the whole response, except for a watch.
      if (query.watch) timer.cancel();
      began();
      for await (const lines of linesOf(response.body)) {
        const entries = lines.map((line) => JSON.parse(line) as TraceEvent);
        await hear(entries.map((one) => namedAfter(peer, one)));
      }
    } catch (err) {
      throw link.signal.aborted ? link.signal.reason : err;
    } finally {
      timer.cancel();
      // Abort a response that was not read to the end.
      link.abort();
      link.unlink();
    }
  }

  async #send(
    { host, port }: ReadyEndpoint,
    { user, since, watch }: PeerQuery,
    signal: AbortSignal,
  ): Promise<OutgoingResponse> {
    const identity = this.#deps.identity();
    if (identity === undefined) throw new Error('cannot query other API servers without --proxy-client-cert-file');
    return this.#deps.outgoing.send({
      host,
      port,
      tls: {
        ca: await this.#ca(),
        clientCert: identity.cert,
        clientKey: identity.key,
        serverName: 'kubernetes.default.svc',
      },
      method: 'GET',
      // `own` prevents servers from querying each other in a loop.
      path: `/debug/steps?own=1&since=${since}${watch ? '&watch=1' : ''}`,
      headers: remoteHeaders(user),
      signal,
    });
  }

  /** Returns the root CA that is published in every namespace for verifying the `kubernetes` Service. */
  async #ca(): Promise<string> {
    const key = { namespace: 'kube-system', name: 'kube-root-ca.crt' };
    const stored = await this.#deps.storage.get(storedAt('', 'configmaps'), key, { match: 'any' });
    const pem = stored && at(stored.object, 'data', 'ca.crt');
    if (typeof pem !== 'string')
      throw new Error("cannot verify the peer's certificate: ConfigMap kube-system/kube-root-ca.crt not found");
    return pem;
  }
}

/** Every API server calls itself `kube-apiserver`, so add the host to tell them apart. */
function namedAfter({ host }: ReadyEndpoint, entries: TraceEvent): TraceEvent {
  return 'step' in entries && entries.step.process === 'kube-apiserver'
    ? { step: { ...entries.step, process: `kube-apiserver ${host}` } }
    : entries;
}

async function rejection({ status, body }: OutgoingResponse): Promise<Error> {
  if (status === 404) return new Error('the peer does not serve /debug/steps; only Coxswain API servers do');
  let text = '';
  for await (const chunk of body) {
    text += chunk.toString();
    if (text.length > errorLengthMax) break;
  }
  return new Error(`the peer returned ${status}: ${messageOf(text)}`);
}

function messageOf(text: string): string {
  return (
    attempt(() => String((JSON.parse(text) as { readonly message?: unknown }).message)) ??
    text.slice(0, errorLengthMax).trim()
  );
}

/** Yields the complete lines of each chunk. Throws if a line is too long or truncated. */
async function* linesOf(body: AsyncIterable<Buffer>): AsyncGenerator<readonly string[]> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > lineLengthMax) throw new Error(`the peer sent a line longer than ${lineLengthMax} characters`);
    if (lines.length > 0) yield lines;
  }
  if (rest !== '') throw new Error("the peer's response ended in the middle of a line");
}
