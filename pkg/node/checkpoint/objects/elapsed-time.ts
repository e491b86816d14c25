/** Moves a checkpoint's deadlines by the time that has passed since it was taken, so that this time expires nothing. */
import { formatTime, parseTime } from '../../../api/meta/time.ts';
import { attempt } from '../../../base/errors.ts';
import { bootstrapTokenType, expirationMs } from '../../../controller/bootstrap/bootstrap-tokens.ts';
import { missedTimes } from '../../../controller/cronjob/missed-times.ts';
import { parseSchedule } from '../../../controller/cronjob/schedule.ts';
import { expiryMs } from '../../../controller/csr/csr-state.ts';
import { deadlineMs } from '../../../controller/deployment/deployment-status.ts';
import type { Deployment } from '../../../generated/types/apps-v1.ts';
import type { CronJob, Job } from '../../../generated/types/batch-v1.ts';
import type { CertificateSigningRequest } from '../../../generated/types/certificates-v1.ts';
import type { Node, Pod, Secret } from '../../../generated/types/core-v1.ts';
import type { DeviceTaintRule, ResourceSlice } from '../../../generated/types/resource-v1.ts';
import {
  collections,
  edit,
  entriesIn,
  type StoreEntries,
  typedObject,
} from '../../../cluster/checkpoint/stored/object-store.ts';

/** Most clusters have a bootstrap token and CSRs. Those are rewritten only if they could expire during a test. */
const testMsMax = 30 * 60_000;

interface Elapsed {
  readonly saved: StoreEntries;
  readonly nowMs: number;
  /** In whole seconds, as timestamps are. */
  readonly elapsedMs: number;
}

interface Taint {
  readonly effect: string;
  readonly timeAdded?: string | undefined;
}

/** Returns the object with later times in these fields. */
function postponed<T extends object>(object: T, { elapsedMs }: Elapsed, ...fields: readonly (keyof T)[]): T {
  const times = fields.flatMap((field) => {
    const timeMs = parseTime(object[field] as string | undefined);
    return timeMs === undefined ? [] : [[field, formatTime(timeMs + elapsedMs)] as const];
  });
  return { ...object, ...Object.fromEntries(times) };
}

function postponeJob(job: Job, elapsed: Elapsed): Job {
  const { spec, status } = job;
  if (status === undefined || (spec.ttlSecondsAfterFinished ?? spec.activeDeadlineSeconds) === undefined) return job;
  const conditions = status.conditions?.map((each) => postponed(each, elapsed, 'lastProbeTime', 'lastTransitionTime'));
  return { ...job, status: { ...postponed(status, elapsed, 'startTime', 'completionTime'), conditions } };
}

/** Marks the times that have passed as scheduled, so that the controller starts no Job for them. */
function skipMissedRuns(cronJob: CronJob, { nowMs }: Elapsed): CronJob {
  const { metadata, spec, status } = cronJob;
  const lastMs = Date.parse(String(status?.lastScheduleTime ?? metadata.creationTimestamp));
  const missedMs = attempt(() => missedTimes(parseSchedule(spec.schedule, spec.timeZone), lastMs, nowMs).latestMs);
  if (missedMs === undefined) return cronJob;
  return { ...cronJob, status: { ...status, lastScheduleTime: formatTime(missedMs) } };
}

function postponeProgressDeadline(deployment: Deployment, elapsed: Elapsed): Deployment {
  const { status } = deployment;
  if (status?.conditions === undefined || deadlineMs(deployment, status.conditions) === undefined) return deployment;
  const conditions = status.conditions.map((condition) =>
    condition.type === 'Progressing' ? postponed(condition, elapsed, 'lastUpdateTime') : condition,
  );
  return { ...deployment, status: { ...status, conditions } };
}

function isEvicting({ effect }: Taint): boolean {
  return effect === 'NoExecute';
}

/** tolerationSeconds count from the time of the taint. */
function postponeTaint<T extends Taint>(taint: T, elapsed: Elapsed): T {
  return isEvicting(taint) ? postponed(taint, elapsed, 'timeAdded') : taint;
}

function postponeNodeTaints(node: Node, elapsed: Elapsed): Node {
  return { ...node, spec: { ...node.spec, taints: node.spec.taints?.map((taint) => postponeTaint(taint, elapsed)) } };
}

/** For a pod that came after the taint, tolerationSeconds count from its arrival. */
function postponeArrival(pod: Pod, elapsed: Elapsed): Pod {
  const node = typedObject<Node>(elapsed.saved.get(`${collections.nodes}${pod.spec.nodeName}`));
  if (node?.spec.taints?.some(isEvicting) !== true) return pod;
  const conditions = pod.status?.conditions?.map((condition) =>
    condition.type === 'PodScheduled' ? postponed(condition, elapsed, 'lastTransitionTime') : condition,
  );
  return { ...pod, status: { ...pod.status, conditions } };
}

function postponeTaintRule(rule: DeviceTaintRule, elapsed: Elapsed): DeviceTaintRule {
  return { ...rule, spec: { ...rule.spec, taint: postponeTaint(rule.spec.taint, elapsed) } };
}

function postponeDeviceTaints(slice: ResourceSlice, elapsed: Elapsed): ResourceSlice {
  const devices = slice.spec.devices?.map((device) => ({
    ...device,
    taints: device.taints?.map((taint) => postponeTaint(taint, elapsed)),
  }));
  return { ...slice, spec: { ...slice.spec, devices } };
}

function postponeCleanup(request: CertificateSigningRequest, elapsed: Elapsed): CertificateSigningRequest {
  if (expiryMs(request) > elapsed.nowMs + testMsMax) return request;
  const metadata = postponed(request.metadata, elapsed, 'creationTimestamp');
  const conditions = request.status?.conditions?.map((condition) => postponed(condition, elapsed, 'lastUpdateTime'));
  return { ...request, metadata, status: { ...request.status, conditions } };
}

function postponeToken(secret: Secret, { nowMs, elapsedMs }: Elapsed): Secret {
  const expiresMs = secret.type === bootstrapTokenType ? expirationMs(secret) : undefined;
  if (expiresMs === undefined || expiresMs > nowMs + testMsMax) return secret;
  const expiration = Buffer.from(formatTime(expiresMs + elapsedMs)).toString('base64');
  return { ...secret, data: { ...secret.data, expiration } };
}

export function withoutElapsedTime(saved: StoreEntries, takenAtMs: number, nowMs: number): StoreEntries {
  const elapsed = { saved, nowMs, elapsedMs: Math.max(0, Math.floor((nowMs - takenAtMs) / 1000) * 1000) };
  const entries = new Map(saved);
  const adjust = <T>(keyPrefix: string, change: (object: T, elapsed: Elapsed) => T): void => {
    for (const entry of entriesIn(saved, keyPrefix)) {
      entries.set(entry.key, edit<T>(entry, (object) => change(object, elapsed)) ?? entry);
    }
  };
  adjust(collections.jobs, postponeJob);
  adjust(collections.cronJobs, skipMissedRuns);
  adjust(collections.deployments, postponeProgressDeadline);
  adjust(collections.nodes, postponeNodeTaints);
  adjust(collections.pods, postponeArrival);
  adjust('devicetaintrules/', postponeTaintRule);
  adjust('resourceslices/', postponeDeviceTaints);
  adjust('certificatesigningrequests/', postponeCleanup);
  adjust(`${collections.secrets}kube-system/bootstrap-token-`, postponeToken);
  return entries;
}
