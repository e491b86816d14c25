import { at } from '../../api/behavior.ts';
import type { Clock } from '../../base/clock.ts';
import { linkSignal } from '../../base/signals.ts';
import type { TraceEvent } from '../../base/step.ts';
import { remoteHeaders, type ProxyIdentity } from '../aggregation/remote-server.ts';
import type { Outgoing, OutgoingResponse } from '../contracts/outgoing.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { User } from '../contracts/user.ts';
import { readyEndpoints, slicesOf, type ReadyEndpoint } from '../services/ready-endpoints.ts';
import type { Storage } from '../storage/storage.ts';

/** A server that is alive answers at once; it has all that it tells in memory. */
const answerMs = 2_000;
/** A line has one write or one step. The longest are the scheduler's verdicts on 200 nodes. */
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
  /** Who asks. The peer decides by this user's rights. */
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
   * Calls `hear` with what one peer itself knows, in pieces, and reads on when it has resolved. `began` is called once the
   * peer has begun to answer. Rejects with an Error that says why there is no answer, or only a part of one.
   */
  async hear(
    peer: ReadyEndpoint,
    question: PeerQuery,
    hear: (news: readonly TraceEvent[]) => Promise<void> | void,
    began: () => void = () => undefined,
  ): Promise<void> {
    const link = linkSignal(question.signal);
    const late = (): void => link.abort(new Error(`no answer within ${answerMs} ms`));
    const timer = this.#deps.clock.after(answerMs, late);
    try {
      const answer = await this.#send(peer, question, link.signal);
      if (answer.status !== 200) throw await refusal(answer);
      // The whole answer is due in time, unless it is one that goes on.
      if (question.watch) timer.cancel();
      began();
      for await (const lines of linesOf(answer.body)) {
        const news = lines.map((line) => JSON.parse(line) as TraceEvent);
        await hear(news.map((one) => namedAfter(peer, one)));
      }
    } catch (err) {
      throw link.signal.aborted ? link.signal.reason : err;
    } finally {
      timer.cancel();
      // What has not been read to its end is given up.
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
    if (identity === undefined) throw new Error('this API server has no --proxy-client-cert-file to ask others with');
    return this.#deps.outgoing.send({
      host,
      port,
      tls: {
        ca: await this.#authority(),
        clientCert: identity.cert,
        clientKey: identity.key,
        serverName: 'kubernetes.default.svc',
      },
      method: 'GET',
      // `own` keeps servers from asking one another in circles.
      path: `/debug/steps?own=1&since=${since}${watch ? '&watch=1' : ''}`,
      headers: remoteHeaders(user),
      signal,
    });
  }

  /** What every namespace has to check the Service `kubernetes` with. */
  async #authority(): Promise<string> {
    const key = { namespace: 'kube-system', name: 'kube-root-ca.crt' };
    const stored = await this.#deps.storage.get(storedAt('', 'configmaps'), key, { match: 'any' });
    const pem = stored && at(stored.object, 'data', 'ca.crt');
    if (typeof pem !== 'string')
      throw new Error('there is no ConfigMap kube-system/kube-root-ca.crt to check its certificate with');
    return pem;
  }
}

/** Each API server calls itself `kube-apiserver`; whoever hears several must be able to tell them apart. */
function namedAfter({ host }: ReadyEndpoint, news: TraceEvent): TraceEvent {
  return 'step' in news && news.step.process === 'kube-apiserver'
    ? { step: { ...news.step, process: `kube-apiserver ${host}` } }
    : news;
}

async function refusal({ status, body }: OutgoingResponse): Promise<Error> {
  if (status === 404) return new Error('it does not tell steps: only API servers of Coxswain do');
  let text = '';
  for await (const chunk of body) {
    text += chunk.toString();
    if (text.length > errorLengthMax) break;
  }
  return new Error(`it answered ${status}: ${messageOf(text)}`);
}

function messageOf(text: string): string {
  try {
    return String((JSON.parse(text) as { readonly message?: unknown }).message);
  } catch {
    return text.slice(0, errorLengthMax).trim();
  }
}

/** The whole lines of each piece that arrives. Throws for a line that is too long, and for one that was cut off. */
async function* linesOf(body: AsyncIterable<Buffer>): AsyncGenerator<readonly string[]> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of body) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    if (rest.length > lineLengthMax) throw new Error(`it sent a line of more than ${lineLengthMax} characters`);
    if (lines.length > 0) yield lines;
  }
  if (rest !== '') throw new Error('its answer ended within a line');
}
