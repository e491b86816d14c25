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

/** All controllers are one manager, `kube-controller-manager`: what was written tells which. */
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
  // How many pods a ReplicaSet should have is its Deployment's word, and moves the generation; how many there are is its own.
  const asked = before?.metadata.generation !== after?.metadata.generation;
  return (resource === 'pods' || asked ? (byOwner ?? byResource) : (byResource ?? byOwner)) ?? 'Controllers';
}

/** With accounts of their own, controllers name themselves. */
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

/** `deployment-controller`: `Deployment controller`. */
function controllerOfAccount(user: string): string {
  const account = user.slice(controllerAccounts.length);
  const words = account.replaceAll('-', ' ');
  return controllersOfAccounts[account] ?? words.charAt(0).toUpperCase() + words.slice(1);
}

interface Hint {
  /** The name of a program, as managers and user agents have it. */
  readonly program: string;
  readonly user: string;
  readonly subresource: string;
}

/** The entry of `managedFields` that is new or has a new time: who wrote last. */
function lastManager(before: ApiObject | undefined, after: ApiObject): Hint | undefined {
  const known = new Set((before?.metadata.managedFields ?? []).map((entry) => JSON.stringify(entry)));
  const entries = (after.metadata.managedFields ?? []).filter((entry) => !known.has(JSON.stringify(entry)));
  const last = entries.sort((a, b) => (a.time ?? '').localeCompare(b.time ?? '')).at(-1);
  return last && hintOf(last);
}

type ManagedFieldsEntry = NonNullable<ApiObject['metadata']['managedFields']>[number];

const hintOf = ({ manager = '', subresource = '' }: ManagedFieldsEntry): Hint => ({
  program: manager,
  user: '',
  subresource,
});

/**
 * Times there are whole seconds: a second write of one manager within the same leaves its entry as it was. The newest
 * entry of the part that changed is then the writer's. Bindings and deletions have none.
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

/**
 * Who made a change. A server that tells (`writer`) is right; else `managedFields` say it. Deletions and bindings leave no
 * entry there: a pod that gets its node has it from the scheduler, and one that was stopping was ended by its node.
 */
export function authorOf(
  id: ObjectId,
  before: ApiObject | undefined,
  after: ApiObject | undefined,
  writer?: Writer,
): Author {
  const object = (after ?? before) as ApiObject;
  const hint: Hint | undefined = writer
    ? { program: writer.agent, user: writer.user, subresource: '' }
    : after && (lastManager(before, after) ?? sameManager(before, after));
  if (hint === undefined) {
    if (before !== undefined && after !== undefined && nodeOf(before) === '' && nodeOf(after) !== '')
      return { role: 'scheduler', name: 'Scheduler' };
    if (partsOf(id).resource === 'pods' && before?.metadata.deletionTimestamp !== undefined && nodeOf(before) !== '')
      return { role: 'node', name: nodeOf(before) };
    return { role: 'server', name: '' };
  }
  const { program, user } = hint;
  if (user.startsWith('system:node:') || program === 'kubelet')
    return { role: 'node', name: nodeName(id, user, object) };
  if (program === 'kube-scheduler' || user === 'system:kube-scheduler') return { role: 'scheduler', name: 'Scheduler' };
  if (user.startsWith(controllerAccounts)) return { role: 'controller', name: controllerOfAccount(user) };
  if (program === 'kube-controller-manager') return { role: 'controller', name: controllerOf(id, before, after) };
  if (program === 'kube-apiserver' || user === 'system:apiserver') return { role: 'server', name: 'API server' };
  if (user.startsWith('system:serviceaccount:') || /controller|operator|manager|provisioner/.test(program))
    return { role: 'controller', name: program };
  return { role: 'person', name: user || program };
}
