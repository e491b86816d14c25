import type { Finding } from './report/finding.ts';
import { plural } from './report/format.ts';
import { describeRequest, missingRule, type Write } from './run/activity.ts';
import { outsideClusterHint } from './run/outside-cluster.ts';
import type { RunResult } from './run/run.ts';
import { describes, type Manifest } from './setup/manifests.ts';
import type { Step } from './setup/steps.ts';
import type { CapturedObject } from './state/capture.ts';

/** A problem of a run without faults. */
export type Problem = Pick<Finding, 'kind' | 'summary' | 'details' | 'rule' | 'waitedSeconds'> & {
  readonly step: number;
};

/** The number of times that the check grants missing rules and tries again. */
export const rbacRoundsMax = 25;

type Requests = Pick<RunResult, 'activity'>;

export function deniedRequests({ activity }: Requests): readonly Problem[] {
  return [...activity.denied.values()].map(({ step, request, message }) => {
    const hint = outsideClusterHint(request);
    const scope = request.namespace ? `in namespace ${request.namespace}` : 'at the cluster scope';
    const doubt = hint.length > 0 ? ', perhaps only because the operator runs outside the cluster' : '';
    return {
      kind: 'forbidden',
      step,
      summary: `RBAC denied "${describeRequest(request)}" ${scope} (403)${doubt}`,
      details: [message, ...hint],
      rule: missingRule(request),
    };
  });
}

/** Returns the Roles and bindings that the operator could not write, because they grant more than it has itself. */
export function escalations({ activity }: Requests): readonly Problem[] {
  return [...activity.failed.values()]
    .filter(({ status, request }) => status === 403 && request.group === 'rbac.authorization.k8s.io')
    .map(({ step, request, message }) => ({
      kind: 'forbidden',
      step,
      summary: `"${describeRequest(request)}" grants permissions that the operator does not have (403)`,
      details: message.split('\n'),
    }));
}

export function writeLoop(step: number, loop: readonly Write[]): Problem {
  const latest = loop.slice(-4);
  const fields = new Set(latest.flatMap(({ changes }) => [...changes.keys()]));
  const changes = [...fields].map(
    (field) =>
      `${field}: ${latest
        .flatMap(({ changes: all }) => all.get(field) ?? [])
        .slice(-2)
        .join(', then ')}`,
  );
  return {
    kind: 'write-loop',
    step,
    summary: `write loop on ${latest.at(-1)?.id}, which did not settle after ${plural(loop.length, 'write')}`,
    details: changes.length > 0 ? changes : [...new Set(latest.map(({ verb, id }) => `${verb} ${id}, repeatedly`))],
  };
}

/** Returns true if an object's name, labels or annotations contain the name of another. */
function mentions({ metadata }: Manifest, other: Manifest): boolean {
  const texts = [metadata.name, ...Object.values({ ...metadata.labels, ...metadata.annotations })];
  return texts.some((text) =>
    `-${text}-`.replaceAll(/[./]/g, '-').includes(`-${other.metadata.name?.replaceAll('.', '-')}-`),
  );
}

/** Returns the objects and finalizers that remain after a step that deletes. */
export function leftovers(
  steps: readonly Step[],
  { states, activity }: Pick<RunResult, 'states' | 'activity'>,
  step: number,
): readonly string[] {
  const objects = states[step]?.objects ?? [];
  const before = states[step - 1]?.objects ?? [];
  const applied = steps.slice(0, step).flatMap(({ deletes, primary }) => (deletes ? [] : primary));
  const primaryIn = (all: readonly CapturedObject[]): readonly Manifest[] =>
    all.map(({ object }) => object).filter((object) => applied.some((manifest) => describes(manifest, object)));
  const remaining = primaryIn(objects);
  const deleted = primaryIn(before).filter((object) => !remaining.some((one) => describes(one, object)));
  const uids = new Set(objects.map(({ object }) => object.metadata.uid));
  // While other custom resources exist, an object may be theirs or shared.
  const isAbandoned = (object: Manifest): boolean =>
    deleted.length > 0 &&
    (remaining.length === 0 ||
      (deleted.some((one) => mentions(object, one)) && !remaining.some((one) => mentions(object, one))));
  return objects.flatMap(({ id, object }) => {
    const { uid, deletionTimestamp, finalizers = [], ownerReferences = [] } = object.metadata;
    if (deletionTimestamp !== undefined)
      return [`${id} is stuck terminating; finalizers: ${finalizers.join(', ') || 'kubernetes'}`];
    if (!isAbandoned(object)) return [];
    const writes = activity.writes.filter((write) => write.uid === uid && write.step > 0 && write.step <= step);
    const added = finalizers.filter((one) => writes.some(({ addedFinalizers }) => addedFinalizers.includes(one)));
    const hasOwner = ownerReferences.some((owner) => uids.has(owner.uid));
    if (!hasOwner && writes.some(({ effect }) => effect === 'create')) return [`${id} was left behind`];
    return added.map((finalizer) => `finalizer ${finalizer} was left behind on ${id}`);
  });
}

/** Returns observations that are worth a look, but do not fail the check. */
export function referenceNotes({ activity }: Requests): readonly string[] {
  const noOps = [...activity.noOps.values()].sort((a, b) => b.count - a.count);
  const total = noOps.reduce((sum, { count }) => sum + count, 0);
  const list = noOps.map(({ request, count }) => `${describeRequest(request)} (${count})`).join(', ');
  return [
    ...(total > 0 ? [`${plural(total, 'write')} changed nothing: ${list}`] : []),
    ...[...activity.failed.values()].map(
      ({ request, status, count, message }) =>
        `"${describeRequest(request)}" failed ${plural(count, 'time')} with ${status}: ${message}`,
    ),
  ];
}
