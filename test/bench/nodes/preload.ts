import { randomUUID } from 'node:crypto';
import { encodeObject } from '../../../pkg/api/codec/codec.ts';
import { withoutRevision } from '../../../pkg/apiserver/storage/keys.ts';
import { must } from '../../../pkg/base/assert.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { randomName } from '../../../pkg/base/random.ts';
import type { ApiClient, ClientDependencies } from '../../../pkg/client/api-client.ts';
import { deployments, nodes, pods, replicaSets } from '../../../pkg/client/resources.ts';
import { fakeNodeAddress, fakePodAddress } from '../../../pkg/libraries/embedded/fake-nodes/fake-node.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import type { TxnOperation } from '../../../pkg/etcd/client/requests.ts';
import type { Deployment, ReplicaSet } from '../../../pkg/generated/types/apps-v1.ts';
import type { Node, Pod } from '../../../pkg/generated/types/core-v1.ts';
import { many } from '../api-rig.ts';
import { addressesPerNode, deploymentName, namespace, nodeName, replicas } from './load.ts';

/** The objects of one node and one Deployment, as the control plane and the fake kubelet have left them. */
export interface Sample {
  readonly node: Node;
  readonly deployment: Deployment;
  readonly replicaSet: ReplicaSet;
  readonly pod: Pod;
}

/** Returns undefined until the controllers have finished with the first node and the first Deployment. */
export async function readSample(client: ApiClient): Promise<Sample | undefined> {
  const node = await client.get(nodes, { name: nodeName(0) });
  const deployment = await client.get(deployments, { namespace, name: deploymentName(0) });
  const [replicaSet] = (await client.list(replicaSets, { namespace })).items;
  const [pod] = (await client.list(pods, { namespace, limit: 1 })).items;
  if (deployment.status?.availableReplicas !== replicas || replicaSet === undefined || pod === undefined)
    return undefined;
  return {
    node,
    deployment,
    replicaSet: { ...replicaSet, apiVersion: 'apps/v1', kind: 'ReplicaSet' },
    pod: { ...pod, apiVersion: 'v1', kind: 'Pod' },
  };
}

type Replacements = readonly (readonly [old: string | undefined, next: string])[];

function replaced(text: string, replacements: Replacements): string {
  return replacements.reduce((result, [old, next]) => result.replaceAll(must(old, 'the sample has it'), next), text);
}

function put(prefix: string, text: string): TxnOperation {
  const object = JSON.parse(text) as JsonObject & Pick<Pod, 'metadata'>;
  const key = `/registry/${prefix}/${object.metadata.name}`;
  return { kind: 'put', key, value: encodeObject(withoutRevision(object)) };
}

function nodeCopy({ node }: Sample, index: number): TxnOperation {
  const text = replaced(JSON.stringify(node), [
    [nodeName(0), nodeName(index)],
    [node.metadata.uid, randomUUID()],
    [fakeNodeAddress(0), fakeNodeAddress(index)],
    [node.spec?.podCIDR, `10.${128 + (index >> 8)}.${index & 255}.0/24`],
  ]);
  return put('minions', text);
}

/** Returns a Deployment with its ReplicaSet and its pods, which are dealt to the nodes in turn. */
function deploymentCopy(sample: Sample, index: number, nodeCount: number, deps: ClientDependencies): TxnOperation[] {
  const { deployment, replicaSet, pod } = sample;
  const owners: Replacements = [
    [deploymentName(0), deploymentName(index)],
    [deployment.metadata.uid, randomUUID()],
    [replicaSet.metadata.uid, randomUUID()],
  ];
  const podText = replaced(JSON.stringify(pod), owners);
  const prefix = replaced(pod.metadata.generateName ?? '', owners);
  const suffixes = new Set<string>();
  while (suffixes.size < replicas) suffixes.add(randomName(deps.random, 5));
  const podCopies = [...suffixes].map((suffix, replica) => {
    const number = index * replicas + replica;
    const node = number % nodeCount;
    const text = replaced(podText, [
      [replaced(pod.metadata.name ?? '', owners), prefix + suffix],
      [pod.metadata.uid, randomUUID()],
      [pod.spec.volumes?.[0]?.name, `kube-api-access-${randomName(deps.random, 5)}`],
      [nodeName(0), nodeName(node)],
      [pod.status?.podIP, fakePodAddress(node * addressesPerNode + Math.floor(number / nodeCount))],
    ]);
    return put(`pods/${namespace}`, text);
  });
  return [
    put(`deployments/${namespace}`, replaced(JSON.stringify(deployment), owners)),
    put(`replicasets/${namespace}`, replaced(JSON.stringify(replicaSet), owners)),
    ...podCopies,
  ];
}

/**
 * Writes copies of the sample directly to an empty etcd, in the API server's format. Each copy has its own name, UID
 * and addresses, and keeps the sample's managed fields and status.
 */
export async function storeCopies(
  endpoint: string,
  sample: Sample,
  { nodeCount, podCount }: { readonly nodeCount: number; readonly podCount: number },
  deps: ClientDependencies,
): Promise<void> {
  const client = new EtcdClient({ endpoints: [endpoint], ...deps });
  const store = (success: readonly TxnOperation[]): Promise<unknown> =>
    client.txn({ compare: [], success, failure: [] }, { timeoutMs: 60_000 });
  try {
    await many(nodeCount, (index) => store([nodeCopy(sample, index)]));
    await many(podCount / replicas, (index) => store(deploymentCopy(sample, index, nodeCount, deps)));
  } finally {
    await client.close();
  }
}
