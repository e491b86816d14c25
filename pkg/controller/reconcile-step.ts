import type { Step } from '../base/tracing/step.ts';
import type { ApiObject, Resource } from '../client/resource.ts';

/** The source locations of the best-known controllers. Other controllers link to the shared loop. */
const sources: Readonly<Record<string, string>> = {
  'deployment-controller': 'pkg/controller/deployment/deployment-controller.ts#reconcile',
  'replicaset-controller': 'pkg/controller/replicaset/replica-controller.ts#reconcile',
  'statefulset-controller': 'pkg/controller/statefulset/statefulset-controller.ts#reconcile',
  'daemonset-controller': 'pkg/controller/daemonset/daemonset-controller.ts#reconcile',
  'job-controller': 'pkg/controller/job/job-controller.ts#reconcile',
  'endpointslice-controller': 'pkg/controller/endpointslice/endpointslice-controller.ts#reconcile',
};

/** The informer for the objects that the queue's keys refer to. */
export interface OwnerLookup {
  readonly resource?: Pick<Resource, 'group' | 'plural'>;
  get?(key: string): ApiObject | undefined;
}

/** Describes a reconcile that made a write. `heard` is the revision of the object that it acted on. */
export function reconcileStep(
  name: string,
  key: string,
  resource: OwnerLookup['resource'],
  owner: ApiObject | undefined,
): Omit<Step, 'at' | 'tookMs'> {
  const heard = Number(owner?.metadata.resourceVersion ?? 0);
  const group = resource === undefined || resource.group === '' ? '' : `.${resource.group}`;
  return {
    process: 'kube-controller-manager',
    source: sources[name] ?? 'pkg/controller/loop.ts#reconcile',
    name,
    ...(resource !== undefined && { object: `${resource.plural}${group}/${key.includes('/') ? key : `/${key}`}` }),
    ...(heard > 0 && { heard }),
  };
}
