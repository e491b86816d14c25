import { topController } from '../../../api/meta/top-controller.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { PodTemplateSpec } from '../../../generated/types/core-v1.ts';
import type { ObjectId } from '../../history/change.ts';
import type { Objects, ClusterState } from '../../history/cluster-state.ts';
import { sameItems } from './reuse.ts';

/** A workload resource that creates pods. */
export interface PodOwner extends ApiObject {
  readonly spec?: {
    readonly replicas?: number;
    readonly completions?: number;
    readonly parallelism?: number;
    readonly template?: PodTemplateSpec;
    readonly jobTemplate?: { readonly spec?: { readonly template?: PodTemplateSpec } };
  };
  readonly status?: { readonly desiredNumberScheduled?: number };
}

/** One pod template of a workload. For a Deployment, each ReplicaSet is one revision. */
export interface Revision {
  readonly number: number;
  readonly images: readonly string[];
}

/** A top-level controller: an owner of pods that has no controller itself. */
export interface Top {
  readonly object: PodOwner;
  readonly versions: readonly Revision[];
}

export interface Owners {
  readonly tops: ReadonlyMap<ObjectId, Top>;
  /** The top-level controller and revision of each owner, by UID. */
  readonly places: ReadonlyMap<string, { readonly top: ObjectId; readonly version: number }>;
}

export const kinds: Readonly<Record<string, string>> = {
  'deployments.apps': 'Deployment',
  'statefulsets.apps': 'StatefulSet',
  'daemonsets.apps': 'DaemonSet',
  'cronjobs.batch': 'CronJob',
  'jobs.batch': 'Job',
  'replicasets.apps': 'ReplicaSet',
};

export const imagesOf = (template: PodTemplateSpec | undefined): readonly string[] =>
  (template?.spec?.containers ?? []).map(({ image }) => image ?? '');

const revisionAnnotation = 'deployment.kubernetes.io/revision';

interface Result {
  readonly from: readonly Objects[];
  readonly owners: Owners;
}

/** Keyed by the map of ReplicaSets. Most changes only affect pods and do not invalidate it. */
const known = new WeakMap<Objects, Result>();

/** Indexes the workload resources by ownership. Pods are not included. */
export function ownersOf(cluster: ClusterState): Owners {
  const from = Object.keys(kinds).map((resource) => cluster.of(resource));
  const key = cluster.of('replicasets.apps');
  const before = known.get(key);
  if (before !== undefined && sameItems(before.from, from)) return before.owners;
  const owners = findOwners(from);
  known.set(key, { from, owners });
  return owners;
}

function findOwners(from: readonly Objects[]): Owners {
  const byUid = new Map<string, readonly [ObjectId, PodOwner]>();
  for (const objects of from) for (const owner of objects) byUid.set(owner[1].metadata.uid ?? owner[0], owner);
  const topOf = (owner: readonly [ObjectId, PodOwner]): readonly [ObjectId, PodOwner] =>
    topController(owner, ([, { metadata }]) =>
      byUid.get(metadata.ownerReferences?.find(({ controller }) => controller === true)?.uid ?? ''),
    );
  const tops = new Map<ObjectId, { readonly object: PodOwner; readonly versions: Revision[] }>();
  const places = new Map<string, { readonly top: ObjectId; readonly version: number }>();
  for (const [uid, owner] of byUid) {
    const [id, { metadata, spec }] = owner;
    const [topId, object] = topOf(owner);
    const top = tops.get(topId) ?? { object, versions: [] };
    tops.set(topId, top);
    const version = Number(metadata.annotations?.[revisionAnnotation] ?? 1);
    places.set(uid, { top: topId, version });
    // Skip old revisions that are scaled to zero.
    if (spec?.template !== undefined && id.startsWith('replicasets') && (spec.replicas ?? 1) > 0)
      top.versions.push({ number: version, images: imagesOf(spec.template) });
  }
  for (const { versions } of tops.values()) versions.sort((a, b) => a.number - b.number);
  return { tops, places };
}
