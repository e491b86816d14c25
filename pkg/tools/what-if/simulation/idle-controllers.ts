import { controllerOf } from '../../../api/meta/accessors.ts';
import type { Deployment, ReplicaSet } from '../../../generated/types/apps-v1.ts';
import type { HorizontalPodAutoscaler } from '../../../generated/types/autoscaling-v2.ts';
import type { ClusterView } from '../outcome/cluster-view.ts';

/** Commands that modify nodes and evict pods, but do not modify workloads. */
const podMovers = new Set(['upgrade', 'drain', 'cordon', 'uncordon', 'taint']);

/**
 * Returns the controllers that need not run for this command, because their objects cannot change. Returns none if that
 * is not certain.
 */
export function idleControllers([command = '']: readonly string[], view: ClusterView): readonly string[] {
  if (!podMovers.has(command) || !isSettled(view)) return [];
  return [
    'deployment-controller',
    'garbage-collector-controller',
    'horizontal-pod-autoscaler-controller',
    'namespace-controller',
    'serviceaccount-controller',
    ...(view.list('resourcequotas').length === 0 ? ['resourcequota-controller'] : []),
  ];
}

/**
 * Returns true if no rollout, scaling or deletion (except of pods) is in progress, and no pod owns other objects. The
 * ReplicaSet controller is then enough to replace evicted pods.
 */
function isSettled(view: ClusterView): boolean {
  const deployments = view.list<Deployment>('deployments.apps');
  const autoscalers = view.list<HorizontalPodAutoscaler>('horizontalpodautoscalers.autoscaling');
  const sizes = new Map<string, number[]>();
  for (const set of view.list<ReplicaSet>('replicasets.apps')) {
    const owner = controllerOf(set)?.uid;
    const size = set.spec?.replicas ?? 1;
    if (owner !== undefined && size > 0) sizes.set(owner, [...(sizes.get(owner) ?? []), size]);
  }
  return (
    deployments.every((deployment) => isComplete(deployment, sizes.get(deployment.metadata.uid ?? '') ?? [])) &&
    autoscalers.every((autoscaler) => deployments.every((deployment) => allows(autoscaler, deployment))) &&
    view.objects.every(
      ({ kind, metadata }) =>
        (kind === 'Pod' || metadata.deletionTimestamp === undefined) &&
        !(metadata.ownerReferences ?? []).some((owner) => owner.kind === 'Pod'),
    )
  );
}

/** `sizes` are the replica counts of the Deployment's non-empty ReplicaSets. */
function isComplete({ metadata, spec, status }: Deployment, sizes: readonly number[]): boolean {
  const wanted = spec?.replicas ?? 1;
  return (
    status?.observedGeneration === metadata.generation &&
    (status?.updatedReplicas ?? 0) === wanted &&
    (wanted === 0 ? sizes.length === 0 : sizes.length === 1 && sizes[0] === wanted)
  );
}

/** Returns true unless the autoscaler targets the Deployment and its replica count is out of bounds. */
function allows({ metadata, spec }: HorizontalPodAutoscaler, deployment: Deployment): boolean {
  const { kind, name } = spec.scaleTargetRef;
  const { name: own, namespace } = deployment.metadata;
  const size = deployment.spec?.replicas ?? 1;
  const isTarget = kind === 'Deployment' && name === own && metadata.namespace === namespace;
  return !isTarget || size === 0 || (size >= (spec.minReplicas ?? 1) && size <= spec.maxReplicas);
}
