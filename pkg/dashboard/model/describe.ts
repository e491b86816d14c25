import { partsOf, type Change } from '../../recording/history/change.ts';
import type { Text } from './language.ts';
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

/** Resources whose every change is a heartbeat or a reservation. */
const alwaysQuiet = /^(leases\.coordination\.k8s\.io|ipaddresses\.networking\.k8s\.io)$/;

/** A change is never changed itself, and the timeline asks for all of them with each picture. */
const known = new WeakMap<Change, Description>();

function told(change: Change): Description {
  const before = known.get(change);
  if (before !== undefined) return before;
  const { resource } = partsOf(change.id);
  const description = describers[resource]?.(change) ?? describeGeneric(change);
  const answer = alwaysQuiet.test(resource) ? routine(description) : description;
  known.set(change, answer);
  return answer;
}

/** One change as a sentence without its subject, which is the author: "put `web-…7cw` on `worker-2`". */
export function describeChange(change: Change): Text {
  return told(change);
}

/** Counts, heartbeats and the older form of an address: true, but nothing that happened. */
export function isRoutine(change: Change): boolean {
  return told(change).isRoutine === true;
}
