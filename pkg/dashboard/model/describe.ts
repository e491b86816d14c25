import { partsOf, type Change } from '../../recording/history/change.ts';
import type { Text } from './language.ts';
import { tellBudget, tellQuota, tellVolumeClaim } from './describe/storage-and-policy.ts';
import { tellEvent } from './describe/event.ts';
import { tellCronJob, tellJob } from './describe/job.ts';
import { tellMachine } from './describe/node.ts';
import { plainWords } from './describe/generic.ts';
import { tellPod } from './describe/pod.ts';
import { tellEndpoints, tellEndpointSlice, tellService } from './describe/service.ts';
import { quietly, type Teller, type Telling } from './describe/description.ts';
import { tellVersion } from './describe/replica-set.ts';
import { tellWorkload } from './describe/workload.ts';

const tellers: Readonly<Record<string, Teller>> = {
  nodes: tellMachine,
  pods: tellPod,
  'deployments.apps': tellWorkload,
  'statefulsets.apps': tellWorkload,
  'daemonsets.apps': tellWorkload,
  'replicasets.apps': tellVersion,
  services: tellService,
  'endpointslices.discovery.k8s.io': tellEndpointSlice,
  endpoints: tellEndpoints,
  'jobs.batch': tellJob,
  'cronjobs.batch': tellCronJob,
  persistentvolumeclaims: tellVolumeClaim,
  resourcequotas: tellQuota,
  'poddisruptionbudgets.policy': tellBudget,
  events: tellEvent,
  'events.events.k8s.io': tellEvent,
};

/** Resources whose every change is a heartbeat or a reservation. */
const alwaysQuiet = /^(leases\.coordination\.k8s\.io|ipaddresses\.networking\.k8s\.io)$/;

/** A change is never changed itself, and the timeline asks for all of them with each picture. */
const known = new WeakMap<Change, Telling>();

function told(change: Change): Telling {
  const before = known.get(change);
  if (before !== undefined) return before;
  const { resource } = partsOf(change.id);
  const telling = tellers[resource]?.(change) ?? plainWords(change);
  const answer = alwaysQuiet.test(resource) ? quietly(telling) : telling;
  known.set(change, answer);
  return answer;
}

/** One change as a sentence without its subject, which is the author: "put `web-…7cw` on `worker-2`". */
export function tell(change: Change): Text {
  return told(change);
}

/** Counts, heartbeats and the older form of an address: true, but nothing that happened. */
export function isBookkeeping(change: Change): boolean {
  return told(change).isBookkeeping === true;
}
