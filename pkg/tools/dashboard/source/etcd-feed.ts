import { sleep, SystemClock } from '../../../base/clock.ts';
import type { Transport } from '../../../client/transport.ts';
import type { EtcdSamples } from '../model/etcd-samples.ts';
import { getJson } from '../../recording/get-json.ts';

/** Short enough to observe an election, which takes about a second. */
const periodMs = 500;
/** The retry interval while the API server or etcd is unreachable. */
const lostMs = 1000;
/** The retry interval after a rejection, in case the permission is granted later. */
const rejectedMs = 10_000;

/** The reason why there is no status. `unsupported` means that the API server has no /debug/raft endpoint. */
export type EtcdFeedError = 'forbidden' | 'unsupported' | 'unreachable';

type Result = Parameters<EtcdSamples['add']>[0];

function problemOf(status: number | undefined): EtcdFeedError | undefined {
  if (status === 200) return undefined;
  if (status === 401 || status === 403) return 'forbidden';
  return status === 404 ? 'unsupported' : 'unreachable';
}

/** Resolves with false only if the API server certainly has no etcd status. */
export async function reportsEtcd(transport: Transport): Promise<boolean> {
  const response = await getJson(transport, '/debug/raft', AbortSignal.timeout(30_000)).catch(() => undefined);
  return problemOf(response?.status) !== 'unsupported';
}

/** Polls the API server for the status of the etcd members until the signal aborts. */
export async function pollEtcdStatus(
  transport: Transport,
  onResult: (response: Result | EtcdFeedError) => void,
  signal: AbortSignal,
): Promise<void> {
  const clock = new SystemClock();
  while (!signal.aborted) {
    const response = await getJson<Result>(transport, '/debug/raft', signal).catch(() => undefined);
    if (signal.aborted) return;
    const problem = problemOf(response?.status);
    if (problem !== undefined) onResult(problem);
    else if (response !== undefined) onResult(response.body);
    const pauseMs = problem === undefined ? periodMs : problem === 'unreachable' ? lostMs : rejectedMs;
    await sleep(clock, pauseMs, { signal }).catch(() => undefined);
  }
}
