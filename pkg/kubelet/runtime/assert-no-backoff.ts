import type { Clock } from '../../base/clock.ts';
import { formatGoDurationMs } from '../../base/duration.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { PodEvents } from '../contracts/events.ts';
import { containerHash, formatPod, podUid } from '../contracts/labels.ts';
import type { CrashBackoff } from '../pod/crash-backoff.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';
import { StartError } from './start-error.ts';

/**
 * Throws StartError while the container is in CrashLoopBackOff. Otherwise, records the restart. `before` is the state
 * before this sync killed any container: after a failed probe, the time that the killed container has run counts as
 * delay.
 */
export function assertNoBackoff(
  pod: Pod,
  container: Container,
  before: PodRuntimeState,
  { backoff, clock, events }: { readonly backoff: CrashBackoff; readonly clock: Clock; readonly events: PodEvents },
): void {
  const { name, resources = {} } = container;
  const exited = before.containers.find((one) => one.name === name && one.state === 'CONTAINER_EXITED');
  if (exited === undefined) return;
  // The resources are part of the key: a container that crashed with other resources starts without delay.
  const key = `${podUid(pod)}/${name}/${containerHash(container)}/${JSON.stringify(resources)}`;
  const [endedMs, nowMs] = [exited.finishedAtNs / 1e6, clock.nowMs()];
  const waitMs = backoff.remainingMs(key, endedMs, nowMs);
  if (waitMs === 0) {
    backoff.next(key, endedMs, nowMs);
    return;
  }
  events.containerWaits(
    pod,
    name,
    'Warning',
    'BackOff',
    `Back-off restarting failed container ${name} in pod ${formatPod(pod)}`,
  );
  const message = `back-off ${formatGoDurationMs(backoff.delayMs(key))} restarting failed container=${name} pod=${formatPod(pod)}`;
  throw new StartError('CrashLoopBackOff', message, { backOffMs: waitMs });
}
