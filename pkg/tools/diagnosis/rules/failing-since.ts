import type { ContainerStatus, Pod } from '../../../generated/types/core-v1.ts';

const firstDelayMs = 10_000;
const delayMaxMs = 300_000;

/** The kubelet resets the back-off after a run of this length. */
const resetMs = 600_000;

const timeOf = (timestamp: string | null | undefined): number | undefined => Date.parse(timestamp ?? '') || undefined;

/** Returns the back-off before the current or next run. */
function delayMsOf({ state, lastState }: ContainerStatus): number | undefined {
  const [found, minutes = '0', seconds = '0'] = /^back-off (?:(\d+)m)?(\d+)s/.exec(state?.waiting?.message ?? '') ?? [];
  if (found !== undefined) return (Number(minutes) * 60 + Number(seconds)) * 1000;
  const [from, to] = [
    timeOf(lastState?.terminated?.finishedAt),
    timeOf((state?.running ?? state?.terminated)?.startedAt),
  ];
  return from && to ? to - from : undefined;
}

/**
 * Estimates when a container's series of crashes began. Its status has only the last exit, so this goes back by one run
 * and one back-off for each restart of the series.
 */
export function crashingSince(status: ContainerStatus, pod: Pod): number | undefined {
  const exit = status.state?.terminated ?? status.lastState?.terminated;
  const end = timeOf(exit?.finishedAt);
  if (end === undefined) return undefined;
  const runMs = end - (timeOf(exit?.startedAt) ?? end);
  if (runMs >= resetMs) return end;
  const delayMs = delayMsOf(status) ?? delayMaxMs;
  // The delay doubles with each restart, so a short one shows that earlier restarts are not part of the series.
  const restartsMax =
    delayMs >= delayMaxMs * 0.8
      ? Infinity
      : Math.round(Math.log2(Math.max(1, delayMs / firstDelayMs))) + (status.state?.terminated ? 2 : 1);
  const restarts = Math.min(restartsMax, status.restartCount - (status.state?.running ? 1 : 0));
  const doublings = Math.min(5, Math.max(0, restarts - 1));
  const lengthMs = firstDelayMs * (2 ** doublings - 1) + Math.max(0, restarts - 6) * delayMaxMs + restarts * runMs;
  // Restarts take longer than their back-off, so an estimate near the pod's start means that it never worked.
  const start = timeOf(pod.status?.startTime);
  return start !== undefined && end - start <= 1.5 * lengthMs + runMs + 60_000 ? start : end - lengthMs;
}
