import type { ApiObject } from '../../client/resource.ts';
import { partsOf, type Author, type ObjectId, type Writer } from './change.ts';

const controllersOfOwners: Readonly<Record<string, string>> = {
  ReplicaSet: 'ReplicaSet controller',
  Deployment: 'Deployment controller',
  StatefulSet: 'StatefulSet controller',
  DaemonSet: 'DaemonSet controller',
  Job: 'Job controller',
  CronJob: 'CronJob controller',
};

/**
 * All built-in controllers share the field manager `kube-controller-manager`, so the resource identifies the
 * controller.
 */
const controllersOfResources: Readonly<Record<string, string>> = {
  'deployments.apps': 'Deployment controller',
  'replicasets.apps': 'ReplicaSet controller',
  'statefulsets.apps': 'StatefulSet controller',
  'daemonsets.apps': 'DaemonSet controller',
  'jobs.batch': 'Job controller',
  'cronjobs.batch': 'CronJob controller',
  endpoints: 'Endpoints controller',
  'endpointslices.discovery.k8s.io': 'EndpointSlice controller',
  'horizontalpodautoscalers.autoscaling': 'Autoscaler',
  nodes: 'Node controller',
  namespaces: 'Namespace controller',
  persistentvolumeclaims: 'Volume controller',
  persistentvolumes: 'Volume controller',
  resourcequotas: 'Quota controller',
  serviceaccounts: 'ServiceAccount controller',
  'poddisruptionbudgets.policy': 'Disruption controller',
};

function controllerOf(id: ObjectId, before: ApiObject | undefined, after: ApiObject | undefined): string {
  const { resource } = partsOf(id);
  const owner = (after ?? before)?.metadata.ownerReferences?.find(({ controller }) => controller === true);
  const byOwner = owner && controllersOfOwners[owner.kind];
  const byResource = controllersOfResources[resource];
  // A spec change bumps the generation and comes from the owner's controller. A status change comes from the resource's
  // own controller.
  const specChanged = before?.metadata.generation !== after?.metadata.generation;
  return (resource === 'pods' || specChanged ? (byOwner ?? byResource) : (byResource ?? byOwner)) ?? 'Controllers';
}

/** With --use-service-account-credentials, the ServiceAccount name identifies the controller. */
const controllerAccounts = 'system:serviceaccount:kube-system:';
const controllersOfAccounts: Readonly<Record<string, string>> = {
  'replicaset-controller': 'ReplicaSet controller',
  'statefulset-controller': 'StatefulSet controller',
  'daemon-set-controller': 'DaemonSet controller',
  'cronjob-controller': 'CronJob controller',
  'endpointslice-controller': 'EndpointSlice controller',
  'endpoint-controller': 'Endpoints controller',
  'generic-garbage-collector': 'Garbage collector',
};

/** Turns `deployment-controller` into `Deployment controller`. */
function controllerOfAccount(user: string): string {
  const account = user.slice(controllerAccounts.length);
  const words = account.replaceAll('-', ' ');
  return controllersOfAccounts[account] ?? words.charAt(0).toUpperCase() + words.slice(1);
}

interface Hint {
  /** The field manager or user agent. */
  readonly agent: string;
  readonly user: string;
  readonly subresource: string;
}

/** Returns the latest `managedFields` entry that is new or has changed. */
function lastManager(before: ApiObject | undefined, after: ApiObject): Hint | undefined {
  const known = new Set((before?.metadata.managedFields ?? []).map((entry) => JSON.stringify(entry)));
  const entries = (after.metadata.managedFields ?? []).filter((entry) => !known.has(JSON.stringify(entry)));
  const last = entries.sort((a, b) => (a.time ?? '').localeCompare(b.time ?? '')).at(-1);
  return last && hintOf(last);
}

type ManagedFieldsEntry = NonNullable<ApiObject['metadata']['managedFields']>[number];

const hintOf = ({ manager = '', subresource = '' }: ManagedFieldsEntry): Hint => ({
  agent: manager,
  user: '',
  subresource,
});

/**
 * Times in `managedFields` are whole seconds, so a second write within the same second leaves the entry unchanged. The
 * writer is then the newest entry for the subresource that changed. Bindings and deletions have no entry.
 */
function sameManager(before: ApiObject | undefined, after: ApiObject): Hint | undefined {
  const [was, is] = [before, after] as readonly (ApiObject & { readonly status?: unknown })[];
  if (was === undefined || is === undefined || nodeOf(was) !== nodeOf(is)) return undefined;
  if (was.metadata.deletionTimestamp !== is.metadata.deletionTimestamp) return undefined;
  const part = JSON.stringify(was.status) === JSON.stringify(is.status) ? '' : 'status';
  const entries = (is.metadata.managedFields ?? []).filter(({ subresource = '' }) => subresource === part);
  const last = [...entries].sort((a, b) => (a.time ?? '').localeCompare(b.time ?? '')).at(-1);
  return last && hintOf(last);
}

const nodeOf = (object: ApiObject): string =>
  (object as { readonly spec?: { readonly nodeName?: string } }).spec?.nodeName ?? '';

function nodeName(id: ObjectId, user: string, object: ApiObject): string {
  if (user.startsWith('system:node:')) return user.slice('system:node:'.length);
  return partsOf(id).resource === 'nodes' ? partsOf(id).name : nodeOf(object) || 'kubelet';
}

/** A rollback writes below the API server, so it is recognized by objects that return to an earlier state. */
export const rollback: Author = { role: 'server', name: 'Rollback' };

const unknownAuthor: Author = { role: 'server', name: '' };

/** Reports whether an update has undone something that the API server only ever increases. */
function isReverted({ metadata: was }: ApiObject, { metadata: is }: ApiObject): boolean {
  if (was.uid !== is.uid) return false;
  if ((is.generation ?? 0) < (was.generation ?? 0)) return true;
  const keyOf = ({ manager, operation, subresource }: ManagedFieldsEntry): string =>
    [manager, operation, subresource].join();
  const times = new Map(was.managedFields?.map((entry) => [keyOf(entry), entry.time ?? '']));
  return (is.managedFields ?? []).some((entry) => entry.time && entry.time < (times.get(keyOf(entry)) ?? ''));
}

/** Reports whether an object was written again after its creation. Its last manager then need not be its creator. */
const wasUpdated = ({ metadata }: ApiObject): boolean =>
  (metadata.managedFields ?? []).some(({ subresource }) => subresource === 'status');

/**
 * Determines who made a change: from `writer` if the server reported it, and otherwise from `managedFields`. Bindings
 * and deletions leave no entry there, so a binding is attributed to the scheduler and the removal of a terminating pod
 * to its kubelet.
 */
export function authorOf(
  id: ObjectId,
  before: ApiObject | undefined,
  after: ApiObject | undefined,
  writer?: Writer,
): Author {
  const object = (after ?? before) as ApiObject;
  if (writer === undefined && after !== undefined) {
    if (before === undefined && wasUpdated(after)) return unknownAuthor;
    if (before !== undefined && isReverted(before, after)) return rollback;
  }
  const hint: Hint | undefined = writer
    ? { agent: writer.agent, user: writer.user, subresource: '' }
    : after && (lastManager(before, after) ?? sameManager(before, after));
  if (hint === undefined) {
    if (before !== undefined && after !== undefined && nodeOf(before) === '' && nodeOf(after) !== '')
      return { role: 'scheduler', name: 'Scheduler' };
    if (partsOf(id).resource === 'pods' && before?.metadata.deletionTimestamp !== undefined && nodeOf(before) !== '')
      return { role: 'node', name: nodeOf(before) };
    return unknownAuthor;
  }
  const { agent, user } = hint;
  if (user.startsWith('system:node:') || agent === 'kubelet') return { role: 'node', name: nodeName(id, user, object) };
  if (agent === 'kube-scheduler' || user === 'system:kube-scheduler') return { role: 'scheduler', name: 'Scheduler' };
  if (user.startsWith(controllerAccounts)) return { role: 'controller', name: controllerOfAccount(user) };
  if (agent === 'kube-controller-manager') return { role: 'controller', name: controllerOf(id, before, after) };
  if (agent === 'kube-apiserver' || user === 'system:apiserver') return { role: 'server', name: 'API server' };
  if (user.startsWith('system:serviceaccount:') || /controller|operator|manager|provisioner/.test(agent))
    return { role: 'controller', name: agent };
  return { role: 'person', name: user || agent };
}
