import type { KindBehavior } from '../../../api/behavior.ts';
import { featuresOfVersion } from '../../../api/features/features-of-version.ts';
import { daemonSet } from '../../../api/kinds/apps/daemon-set.ts';
import { deployment } from '../../../api/kinds/apps/deployment.ts';
import { replicaSet } from '../../../api/kinds/apps/replica-set.ts';
import { statefulSet } from '../../../api/kinds/apps/stateful-set.ts';
import { horizontalPodAutoscaler } from '../../../api/kinds/autoscaling/horizontal-pod-autoscaler.ts';
import { cronJob } from '../../../api/kinds/batch/cron-job.ts';
import { job } from '../../../api/kinds/batch/job.ts';
import { event } from '../../../api/kinds/core/event.ts';
import { namespace } from '../../../api/kinds/core/namespace.ts';
import { node } from '../../../api/kinds/core/node.ts';
import { persistentVolumeClaim } from '../../../api/kinds/core/persistent-volume-claim.ts';
import { pod } from '../../../api/kinds/core/pod.ts';
import { resourceQuota } from '../../../api/kinds/core/resource-quota.ts';
import { service } from '../../../api/kinds/core/service.ts';
import { endpointSlice } from '../../../api/kinds/discovery/endpoint-slice.ts';
import { ingressClass } from '../../../api/kinds/networking/ingress-class.ts';
import { ingress } from '../../../api/kinds/networking/ingress.ts';
import { networkPolicy } from '../../../api/kinds/networking/network-policy.ts';
import { podDisruptionBudget } from '../../../api/kinds/policy/pod-disruption-budget.ts';
import { newestKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { kinds } from '../../../generated/schema.ts';
import type { KindRow } from '../../../generated/schema-types.ts';
import { watchedResources } from '../../history/watched-resources.ts';

type TableBehavior = Pick<KindBehavior, 'columns' | 'row' | 'compareRows' | 'selectableFields'>;

/** A recording does not name its version. */
const features = featuresOfVersion(newestKubernetesVersion);

const behaviors: Readonly<Record<string, TableBehavior>> = {
  nodes: node(features),
  pods: pod(features),
  services: service(features),
  events: event,
  persistentvolumeclaims: persistentVolumeClaim,
  resourcequotas: resourceQuota,
  deployments: deployment(features),
  replicasets: replicaSet(features),
  statefulsets: statefulSet(features),
  daemonsets: daemonSet(features),
  jobs: job(features),
  cronjobs: cronJob(features),
  endpointslices: endpointSlice,
  poddisruptionbudgets: podDisruptionBudget,
  ingresses: ingress(features),
  ingressclasses: ingressClass(features),
  networkpolicies: networkPolicy,
  horizontalpodautoscalers: horizontalPodAutoscaler(features),
  namespaces: namespace,
};

export interface RecordedKind {
  readonly row: KindRow;
  /** The table columns and selectable fields of the kind. */
  readonly behavior: TableBehavior;
}

/** The kinds that have a history, with their API server behavior. */
export const recordedKinds: readonly RecordedKind[] = watchedResources.map(({ group, version, plural }) => {
  const row = kinds.find((kind) => kind.group === group && kind.version === version && kind.plural === plural);
  return { row: row as KindRow, behavior: behaviors[plural] ?? {} };
});
