import { isJsonObject, type JsonValue } from '../../../base/json.ts';
import { sameJson } from '../../../base/same-json.ts';
import type { Problem } from '../reference-problems.ts';
import type { Manifest } from '../setup/manifests.ts';
import { type CapturedObject, deletedSince, type State } from '../state/capture.ts';
import { changedPaths, flatten, formatChange, type IgnoreRules } from '../state/fields.ts';

/** A change that restarts pods, now or at their next replacement. */
export interface Disruption extends Omit<Problem, 'step'> {
  /** The ID of the object that owns the pods, or of a pod without an owner. */
  readonly workload: string;
}

const member = (value: JsonValue | undefined, key: string): JsonValue | undefined =>
  isJsonObject(value) ? value[key] : undefined;

/** Returns an object with only its pod template, or undefined if it has none. */
function templateOf({ kind, spec }: Manifest): JsonValue | undefined {
  if (kind === 'Pod') return undefined;
  const job = member(member(spec, 'jobTemplate'), 'spec');
  const template = member(job ?? spec, 'template');
  if (member(member(template, 'spec'), 'containers') === undefined) return undefined;
  return { spec: job === undefined ? { template } : { jobTemplate: { spec: { template } } } };
}

/** Returns the paths of lists and maps that differ in a way that `flatten` does not see, such as in their order. */
function reorderedPaths(a: JsonValue | undefined, b: JsonValue | undefined, path = ''): readonly string[] {
  if (sameJson(a, b)) return [];
  if (isJsonObject(a) && isJsonObject(b))
    return Object.keys({ ...a, ...b }).flatMap((key) => reorderedPaths(a[key], b[key], path ? `${path}.${key}` : key));
  if (!Array.isArray(a) || !Array.isArray(b)) return [path];
  const [left, right] = [a, b] as [readonly JsonValue[], readonly JsonValue[]];
  const names = (items: readonly JsonValue[]): readonly unknown[] => items.map((item) => member(item, 'name'));
  if (names(left).includes(undefined) || !sameJson(names(left), names(right))) return [path];
  return left.flatMap((item, index) => reorderedPaths(item, right[index], `${path}[${String(member(item, 'name'))}]`));
}

/** Returns the changes of an object's pod template, by field path. */
function templateChanges(before: CapturedObject, after: CapturedObject): ReadonlyMap<string, string> {
  const [old, current] = [templateOf(before.object), templateOf(after.object)];
  if (old === undefined || current === undefined) return new Map();
  // Captured fields mask times, but a new time in a template replaces pods like any other change.
  const [a, b] = [flatten(old), flatten(current)];
  const paths = changedPaths(a, b);
  const reordered = reorderedPaths(old, current).filter((path) => !paths.some((one) => one.startsWith(path)));
  return new Map([
    ...paths.map((path) => [path, formatChange(a, b, path)] as const),
    ...reordered.map((path) => [path, 'same values, in another order or form'] as const),
  ]);
}

function workloadOf({ id, object: { metadata } }: CapturedObject, { objects }: State): string {
  const [owner] = metadata.ownerReferences ?? [];
  if (owner === undefined) return id;
  const captured = objects.find(({ object }) => object.metadata.uid === owner.uid);
  if (captured !== undefined) return captured.id;
  const hash = metadata.labels?.['pod-template-hash'];
  return owner.kind === 'ReplicaSet' && hash !== undefined
    ? `Deployment ${metadata.namespace}/${owner.name.slice(0, -hash.length - 1)}`
    : `${owner.kind} ${metadata.namespace}/${owner.name}`;
}

/** Returns the running pods that were deleted, or restarted by a change of their image, by workload. */
function lostPods(before: State, after: State): ReadonlyMap<string, readonly string[]> {
  const deleted = new Set(deletedSince(before, after));
  const uids = new Set(before.objects.map(({ object }) => object.metadata.uid));
  const pods = new Map<string, readonly string[]>();
  for (const pod of before.objects) {
    const { kind, metadata, status } = pod.object;
    if (kind !== 'Pod' || /^(?:Succeeded|Failed)$/.test(String(member(status, 'phase')))) continue;
    const workload = workloadOf(pod, before);
    const current = after.objects.find(({ object }) => object.metadata.uid === metadata.uid);
    const images = changedPaths(pod.fields, current?.fields ?? pod.fields).filter((path) => path.endsWith('].image'));
    const isSuccessor = (one: CapturedObject): boolean =>
      one.object.kind === 'Pod' && !uids.has(one.object.metadata.uid) && workloadOf(one, after) === workload;
    const lines = deleted.has(pod)
      ? [`${pod.id} was ${after.objects.some(isSuccessor) ? 'replaced' : 'deleted'}`]
      : images.map((path) => `${pod.id}: ${path}: ${formatChange(pod.fields, current?.fields ?? pod.fields, path)}`);
    if (lines.length > 0) pods.set(workload, [...new Set([...(pods.get(workload) ?? []), ...lines])]);
  }
  return pods;
}

/** Returns a disruption for each workload whose pod template changed or whose pods were replaced. */
export function disruptions(before: State, after: State, ignored: IgnoreRules): readonly Disruption[] {
  const pods = lostPods(before, after);
  const templates = new Map<string, readonly string[]>();
  for (const old of before.objects) {
    const current =
      after.objects.find(({ object }) => object.metadata.uid === old.object.metadata.uid) ??
      after.objects.find(({ id }) => id === old.id);
    const changes = current === undefined ? [] : [...templateChanges(old, current)];
    if (changes.length > 0)
      templates.set(
        old.id,
        changes.flatMap(([path, change]) => (ignored(old.object, path) ? [] : [`${path}: ${change}`])),
      );
  }
  return [...new Set([...templates.keys(), ...pods.keys()])].flatMap((workload): readonly Disruption[] => {
    const [changes, lost = []] = [templates.get(workload), pods.get(workload)];
    // If the user has accepted every change of the template, the rollout is expected too.
    if (changes?.length === 0) return [];
    const details = [...lost.slice(0, 2), ...(changes ?? []), ...lost.slice(2)];
    if (lost.length === 0)
      return [{ workload, kind: 'template-changed', summary: `${workload}: its pod template changed`, details }];
    const what = changes === undefined ? 'pods were replaced' : 'its pod template changed, and its pods were replaced';
    return [{ workload, kind: 'pods-replaced', summary: `${workload}: ${what}`, details }];
  });
}
