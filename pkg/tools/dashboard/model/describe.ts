import { rollback } from '../../history/author.ts';
import { partsOf, type Change } from '../../history/change.ts';
import type { Text } from '../../diagnosis/model/language.ts';
import { describeDisruptionBudget, describeQuota, describeVolumeClaim } from './describe/storage-and-policy.ts';
import { describeEvent } from './describe/event.ts';
import { describeCronJob, describeJob } from './describe/job.ts';
import { describeNode } from './describe/node.ts';
import { describeGeneric } from './describe/generic.ts';
import { describePod } from './describe/pod.ts';
import { describeEndpoints, describeEndpointSlice, describeService } from './describe/service.ts';
import { routine, type Describer, type Description } from './describe/description.ts';
import { describeReplicaSet } from './describe/replica-set.ts';
import { describeWorkload } from './describe/workload.ts';

const describers: Readonly<Record<string, Describer>> = {
  nodes: describeNode,
  pods: describePod,
  'deployments.apps': describeWorkload,
  'statefulsets.apps': describeWorkload,
  'daemonsets.apps': describeWorkload,
  'replicasets.apps': describeReplicaSet,
  services: describeService,
  'endpointslices.discovery.k8s.io': describeEndpointSlice,
  endpoints: describeEndpoints,
  'jobs.batch': describeJob,
  'cronjobs.batch': describeCronJob,
  persistentvolumeclaims: describeVolumeClaim,
  resourcequotas: describeQuota,
  'poddisruptionbudgets.policy': describeDisruptionBudget,
  events: describeEvent,
  'events.events.k8s.io': describeEvent,
};

/** Resources whose changes are only heartbeats or IP allocations. */
const routineResources = /^(leases\.coordination\.k8s\.io|ipaddresses\.networking\.k8s\.io)$/;

/** Changes are immutable, and the timeline describes all of them on every render. */
const known = new WeakMap<Change, Description>();

function described(change: Change): Description {
  return known.getOrInsertComputed(change, () => {
    const { resource } = partsOf(change.id);
    const isRestored = change.author === rollback && change.verb === 'create' && resource !== 'events';
    const description = (isRestored ? undefined : describers[resource]?.(change)) ?? describeGeneric(change);
    return routineResources.test(resource) ? routine(description) : description;
  });
}

/** Describes a change as a sentence whose subject, the author, is left out: "scheduled `web-…7cw` on `worker-2`". */
export function describeChange(change: Change): Text {
  return described(change);
}

/** Reports whether a change is a status update, a heartbeat or a duplicate of another change. */
export function isRoutine(change: Change): boolean {
  return described(change).isRoutine === true;
}

/** Reports whether a change is a crash, a failed pull or another failure. */
export function isFailure(change: Change): boolean {
  return described(change).isFailure === true;
}
