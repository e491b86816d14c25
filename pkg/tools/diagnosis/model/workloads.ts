import type { ApiObject } from '../../../client/resource.ts';
import type { Pod, PodTemplateSpec } from '../../../generated/types/core-v1.ts';
import { partsOf, type ObjectId } from '../../history/change.ts';
import { differingIds, type ClusterState } from '../../history/cluster-state.ts';
import { byName } from './by-name.ts';
import { sameItems } from './reuse.ts';
import { imagesOf, kinds, ownersOf, type Owners, type PodOwner, type Top, type Revision } from './owners.ts';
import { podView, type PodView } from './pod-view.ts';

/** A top-level controller with its pods, or a pod without a controller. */
export interface Workload {
  readonly id: ObjectId;
  /** Deployment, StatefulSet, DaemonSet, CronJob, Job, ReplicaSet or Pod. */
  readonly kind: string;
  readonly name: string;
  readonly namespace: string;
  /** Undefined for a static pod that runs on several nodes. */
  readonly object: ApiObject | undefined;
  /** The labels of its pods. */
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

/** The pods of each workload, by workload ID. */
type Groups = Map<ObjectId, PodOfWorkload[]>;

function groupOf(groups: Groups, id: ObjectId): PodOfWorkload[] {
  const group = groups.get(id) ?? [];
  groups.set(id, group);
  return group;
}

/** Groups static pods across nodes: `kube-proxy-worker-1` belongs to `kube-proxy`. */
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
 * Returns the workloads of a cluster, with system workloads last. Those unchanged since `before` keep their identity.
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
  return [...groups]
    .map(([id, pods]) => buildWorkload(id, owners.tops.get(id), pods, earlier.get(id)))
    .sort(byDisplayOrder);
}

/** Rebuilds only the workloads whose pods changed, which is usually one per step of the cursor. */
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
    if (top !== undefined || pods.length > 0) workloads.push(buildWorkload(id, top, pods, earlier.get(id)));
  }
  return workloads.sort(byDisplayOrder);
}

const samePod = (a: PodOfWorkload, b: PodOfWorkload | undefined): boolean =>
  a.pod === b?.pod && a.version === b.version;

const sameVersion = (a: Revision, b: Revision | undefined): boolean =>
  a.number === b?.number && sameItems(a.images, b.images);

function buildWorkload(
  id: ObjectId,
  top: Top | undefined,
  pods: PodOfWorkload[],
  before: Workload | undefined,
): Workload {
  pods.sort((a, b) => (a.name < b.name ? -1 : 1));
  const object = top?.object ?? (pods.length === 1 ? pods[0]?.pod : undefined);
  const template =
    top?.object.spec?.template ??
    top?.object.spec?.jobTemplate?.spec?.template ??
    (pods[0]?.pod as PodTemplateSpec | undefined);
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

/** Sorts user workloads first, then by creation time, so that rows do not move. */
function byDisplayOrder(a: Workload, b: Workload): number {
  const createdAt = ({ object, pods }: Workload): string =>
    String(object?.metadata.creationTimestamp ?? pods[0]?.pod.metadata.creationTimestamp ?? '');
  if (isSystem(a) !== isSystem(b)) return isSystem(a) - isSystem(b);
  const [first, second] = [createdAt(a), createdAt(b)];
  if (first !== second) return first < second ? -1 : 1;
  return byName(a.name, b.name) || (a.id < b.id ? -1 : 1);
}
