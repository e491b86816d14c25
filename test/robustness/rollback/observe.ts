/** Reads a cluster as its users can: through the API, and with commands on its nodes. */
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import type { ApiObject } from '../../../pkg/client/resource.ts';
import type { Pod } from '../../../pkg/generated/types/core-v1.ts';
import type { TestedCluster } from './tested-cluster.ts';

/** Comparable values by their descriptions. */
export type Observation = Readonly<Record<string, unknown>>;

interface GroupList {
  readonly groups: readonly { readonly preferredVersion: { readonly groupVersion: string } }[];
}

interface ResourceList {
  readonly resources: readonly { readonly name: string; readonly verbs: readonly string[] }[];
}

/** These differ in a pod that has started again, or change as time passes. */
const volatileFields = new Set([
  'resourceVersion',
  'managedFields',
  'lastTransitionTime',
  'lastUpdateTime',
  'lastHeartbeatTime',
  'startTime',
  'startedAt',
  'containerID',
  'podIP',
  'podIPs',
  'endpoints.kubernetes.io/last-change-trigger-time',
]);

/** docs/checkpoints.md lists these among what a rollback leaves alone. */
const ignoredObjects = /\/(events|leases) |\/serviceaccounts kube-system\/.*(controller|collector|binder|publisher)$/;

async function listCollections(client: ApiClient): Promise<readonly string[]> {
  const { groups } = await client.raw<GroupList>('GET', '/apis');
  const versions = ['/api/v1', ...groups.map(({ preferredVersion }) => `/apis/${preferredVersion.groupVersion}`)];
  const collections: string[] = [];
  for (const version of versions.filter((url) => !url.includes('metrics.k8s.io'))) {
    const { resources } = await client.raw<ResourceList>('GET', version);
    collections.push(
      ...resources.filter(({ verbs }) => verbs.includes('watch')).map(({ name }) => `${version}/${name}`),
    );
  }
  return collections;
}

/** Replaces the address of each pod with its name, so that endpoints must follow a pod that has started again. */
function normalize(collection: string, object: ApiObject, podsByAddress: ReadonlyMap<unknown, unknown>): unknown {
  const inAnyOrder = (items: unknown[]) => items.map((item) => JSON.stringify(item)).sort();
  return JSON.parse(JSON.stringify(object), (key, value) => {
    if (volatileFields.has(key)) return undefined;
    if (key === 'annotations' && Object.keys(value).length === 0) return undefined;
    if (key === 'generation' && collection.endsWith('/endpointslices')) return undefined;
    if (key === 'images' && collection.endsWith('/nodes')) return undefined;
    if (['conditions', 'endpoints', 'addresses'].includes(key) && Array.isArray(value)) return inAnyOrder(value);
    return podsByAddress.get(value) ?? value;
  });
}

export async function observeObjects(client: ApiClient): Promise<Observation> {
  const pods = await client.raw<{ items: Pod[] }>('GET', '/api/v1/pods?fieldSelector=status.phase=Running');
  const withOwnAddress = pods.items.filter(({ spec }) => spec.hostNetwork !== true);
  const podsByAddress = new Map(withOwnAddress.map(({ metadata, status }) => [status?.podIP, metadata.name]));
  const observation: Record<string, unknown> = {};
  for (const collection of await listCollections(client)) {
    for (const object of (await client.raw<{ items: ApiObject[] }>('GET', collection)).items) {
      const key = `${collection} ${object.metadata.namespace}/${object.metadata.name}`;
      if (!ignoredObjects.test(key)) observation[key] = normalize(collection, object, podsByAddress);
    }
  }
  return observation;
}

/** A database in the directory "db" writes at any time, so a query checks it instead. */
const nodeScript = `
curl --silent --show-error --max-time 20 "http://$1/data/index.html" "http://$1/config/color" 2>&1
echo
for volume in /var/lib/coxswain/volumes/* /var/local-path-provisioner/*; do
  [ -d "$volume" ] && [ ! -e "$volume/db" ] || continue
  find "$volume" -printf '%p %y %m %U:%G %n %T@ %l\\n' -type f -exec md5sum {} + | sort
done
cat /run/containerd/io.containerd.runtime.v2.task/k8s.io/*/config.json |
  grep -oE '"io.kubernetes.cri.(sandbox-uid|container-name)":"[^"]*"' | sort`;

/** Returns the responses of the Service from each node, and the node's volumes and containers. */
export async function observeNodes(
  { coxswain }: TestedCluster,
  nodeNames: readonly string[],
  serviceAddress: string,
): Promise<Observation> {
  const observeNode = async (name: string) => {
    const output = await coxswain('shell', name, '--', 'sh', '-c', nodeScript, 'sh', serviceAddress);
    return [`node ${name}`, output.split('\n')] as const;
  };
  return Object.fromEntries(await Promise.all(nodeNames.map(observeNode)));
}
