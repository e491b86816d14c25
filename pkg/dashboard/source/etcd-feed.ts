import type { Transport } from '../../client/transport.ts';
import type { EtcdSamples } from '../model/etcd-samples.ts';
import { getJson } from '../../recording/get-json.ts';

/** An election takes about a second: often enough to see it. */
const periodMs = 500;
/** While the API server itself looks for its store, or cannot be reached. */
const lostMs = 1000;
/** After a refusal: somebody may grant the right meanwhile. */
const refusedMs = 10_000;

/** Why nothing is heard. `untold`: this API server has no such path. */
export type EtcdFeedError = 'forbidden' | 'untold' | 'unreachable';

type Answer = Parameters<EtcdSamples['add']>[0];

/** A call, so that the compiler does not take the answer of an earlier one for true. */
const stopped = ({ aborted }: AbortSignal): boolean => aborted;

function problemOf(status: number | undefined): EtcdFeedError | undefined {
  if (status === 200) return undefined;
  if (status === 401 || status === 403) return 'forbidden';
  return status === 404 ? 'untold' : 'unreachable';
}

/** Asks the API server for the members of its store again and again, until the signal ends it. */
export async function pollEtcdStatus(
  transport: Transport,
  heard: (answer: Answer | EtcdFeedError) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const answer = await getJson<Answer>(transport, '/debug/raft', signal).catch(() => undefined);
    if (signal.aborted) return;
    const problem = problemOf(answer?.status);
    if (problem !== undefined) heard(problem);
    else if (answer !== undefined) heard(answer.body);
    const pauseMs = problem === undefined ? periodMs : problem === 'unreachable' ? lostMs : refusedMs;
    // `heard` may have ended it.
    if (stopped(signal)) return;
    await new Promise<void>((resolve) => {
      const done = (): void => {
        clearTimeout(timer);
        signal.removeEventListener('abort', done);
        resolve();
      };
      const timer = setTimeout(done, pauseMs);
      signal.addEventListener('abort', done, { once: true });
    });
  }
}
