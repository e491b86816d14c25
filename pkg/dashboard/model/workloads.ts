import type { ApiObject } from '../../client/resource.ts';
import type { Pod, PodTemplateSpec } from '../../generated/types/core-v1.ts';
import { partsOf, type ObjectId } from '../../recording/history/change.ts';
import { differingIds, type ClusterState } from '../../recording/history/cluster-state.ts';
import { byName } from './by-name.ts';
import { sameItems } from './reuse.ts';
import { imagesOf, kinds, ownersOf, type Owners, type PodOwner, type Top, type Revision } from './owners.ts';
import { podView, type PodView } from './pod-view.ts';

/** What somebody runs: a Deployment with its ReplicaSets and pods, or whatever else stands at the top of some pods. */
export interface Workload {
  readonly id: ObjectId;
  /** Deployment, StatefulSet, DaemonSet, CronJob, Job, ReplicaSet or Pod. */
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  /** Absent for pods that a machine runs from files of its own. */
  readonly object: ApiObject | undefined;
  /** Labels that its pods have. */
  readonly labels: Readonly<Record<string, string>>;
  readonly versions: readonly Revision[];
  readonly pods: readonly PodOfWorkload[];
  readonly wanted: number;
  readonly ready: number;
}

interface PodOfWorkload extends PodView {
  readonly version: number;
}

function wantedBy(kind: string, object: PodOwner, pods: number): number {
  if (kind === 'DaemonSet') return object.status?.desiredNumberScheduled ?? 0;
  if (kind === 'Job') return Math.min(object.spec?.parallelism ?? 1, object.spec?.completions ?? Infinity);
  return kind === 'CronJob' || kind === 'Pod' ? pods : (object.spec?.replicas ?? 1);
}

/** The pods that belong to each workload, by its id. */
type Groups = Map<ObjectId, PodOfWorkload[]>;

function groupOf(groups: Groups, id: ObjectId): PodOfWorkload[] {
  const group = groups.get(id) ?? [];
  groups.set(id, group);
  return group;
}

/** Pods of machines' own files are one workload for all machines: `kube-proxy-worker-1` belongs to `kube-proxy`. */
function idWithoutOwner({ id, name, nodeName, pod }: PodView): ObjectId {
  const fromFile = pod.metadata.annotations?.['kubernetes.io/config.source'] === 'file';
  return fromFile && name.endsWith(`-${nodeName}`) ? id.slice(0, -nodeName.length - 1) : id;
}

function placeOf(pod: PodView, { places }: Owners): { readonly top: ObjectId; readonly version: number } {
  return places.get(pod.owner) ?? { top: idWithoutOwner(pod), version: 1 };
}

interface Earlier {
  readonly cluster: ClusterState;
  readonly workloads: readonly Workload[];
}

/**
 * The workloads of a cluster, those of users first, each with its pods. `before` has those of another moment: what is the
 * same in both stays the same object.
 */
export function workloadsOf(cluster: ClusterState, before?: Earlier): readonly Workload[] {
  const owners = ownersOf(cluster);
  const ids = before && differingIds(before.cluster.of('pods'), cluster.of('pods'));
  if (before !== undefined && ids !== undefined && ownersOf(before.cluster) === owners)
    return afterPodChanges(cluster, before, owners, ids);
  const groups: Groups = new Map([...owners.tops.keys()].map((id) => [id, []]));
  for (const [id, object] of cluster.of('pods')) {
    const pod = podView(id, object as Pod & ApiObject);
    const { top, version } = placeOf(pod, owners);
    groupOf(groups, top).push({ ...pod, version });
  }
  const earlier = new Map(before?.workloads.map((workload) => [workload.id, workload]));
  return [...groups].map(([id, pods]) => seen(id, owners.tops.get(id), pods, earlier.get(id))).sort(byImportance);
}

/** Looks only at the workloads of pods that changed: one of hundreds for a step of the cursor. */
function afterPodChanges(
  cluster: ClusterState,
  before: Earlier,
  owners: Owners,
  ids: ReadonlySet<ObjectId>,
): readonly Workload[] {
  const groups: Groups = new Map();
  for (const id of ids) {
    const [was, is] = [before.cluster.get(id), cluster.get(id)] as readonly ((Pod & ApiObject) | undefined)[];
    if (was !== undefined) groupOf(groups, placeOf(podView(id, was), owners).top);
    if (is === undefined) continue;
    const pod = podView(id, is);
    const { top, version } = placeOf(pod, owners);
    groupOf(groups, top).push({ ...pod, version });
  }
  const workloads: Workload[] = [];
  for (const workload of before.workloads) {
    const changed = groups.get(workload.id);
    if (changed === undefined) workloads.push(workload);
    else changed.push(...workload.pods.filter(({ id }) => !ids.has(id)));
  }
  const earlier = new Map(before.workloads.map((workload) => [workload.id, workload]));
  for (const [id, pods] of groups) {
    const top = owners.tops.get(id);
    if (top !== undefined || pods.length > 0) workloads.push(seen(id, top, pods, earlier.get(id)));
  }
  return workloads.sort(byImportance);
}

const samePod = (a: PodOfWorkload, b: PodOfWorkload | undefined): boolean =>
  a.pod === b?.pod && a.version === b.version;

const sameVersion = (a: Revision, b: Revision | undefined): boolean =>
  a.number === b?.number && sameItems(a.images, b.images);

function seen(id: ObjectId, top: Top | undefined, pods: PodOfWorkload[], before: Workload | undefined): Workload {
  pods.sort((a, b) => (a.name < b.name ? -1 : 1));
  const object = top?.object ?? (pods.length === 1 ? pods[0]?.pod : undefined);
  const template = top?.object.spec?.template ?? (pods[0]?.pod as PodTemplateSpec | undefined);
  const own = top?.versions ?? [];
  const versions = own.length > 0 ? own : [{ number: 1, images: imagesOf(template) }];
  if (
    before?.object === object &&
    before?.pods.length === pods.length &&
    before.versions.length === versions.length &&
    pods.every((pod, place) => samePod(pod, before.pods[place])) &&
    versions.every((version, place) => sameVersion(version, before.versions[place]))
  )
    return before;
  const { resource, namespace, name } = partsOf(id);
  const kind = kinds[resource] ?? 'Pod';
  return {
    id,
    kind,
    name,
    namespace,
    object,
    labels: template?.metadata?.labels ?? {},
    versions,
    pods,
    wanted: top === undefined ? pods.length : wantedBy(kind, top.object, pods.length),
    ready: pods.filter(({ state }) => state === 'ready').length,
  };
}

const isSystem = ({ namespace }: Workload): number => (namespace.startsWith('kube-') ? 1 : 0);

/** Users' own first, in the order in which they were made: a row keeps its place. */
function byImportance(a: Workload, b: Workload): number {
  const born = ({ object, pods }: Workload): string =>
    String(object?.metadata.creationTimestamp ?? pods[0]?.pod.metadata.creationTimestamp ?? '');
  if (isSystem(a) !== isSystem(b)) return isSystem(a) - isSystem(b);
  const [first, second] = [born(a), born(b)];
  if (first !== second) return first < second ? -1 : 1;
  return byName(a.name, b.name) || (a.id < b.id ? -1 : 1);
}
