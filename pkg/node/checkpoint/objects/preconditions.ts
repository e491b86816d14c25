import { advice, coxswain } from '../../../base/advice.ts';
import { versionOfRecord } from '../../../apiserver/storage/data-version.ts';
import type { Node } from '../../../generated/types/core-v1.ts';
import { ClusterError } from '../../../cluster/model/contracts/cluster-error.ts';
import { cannotRollBack } from '../../../cluster/checkpoint/contracts.ts';
import type { SavedObjects } from '../../../cluster/checkpoint/stored/checkpoint-storage.ts';
import {
  collections,
  entriesIn,
  type StoreEntries,
  typedObject,
} from '../../../cluster/checkpoint/stored/object-store.ts';

const dataVersions = 'coxswain.io/dataversions/';

/** The collections that `requireSameCluster` reads. */
export const comparedCollections = [collections.nodes, dataVersions];

/** A rollback has to look into these objects. */
export function requireReadable(entries: StoreEntries): void {
  const { nodes, pods, volumes, leases, endpointSlices } = collections;
  const encrypted = [nodes, pods, volumes, leases, endpointSlices]
    .flatMap((collection) => entriesIn(entries, collection))
    .find(({ object }) => object === undefined);
  if (encrypted === undefined) return;
  throw new ClusterError(
    'bad-file',
    `cannot take a checkpoint, because ${encrypted.key} is encrypted in etcd`,
    'leave Nodes, Pods, PersistentVolumes, Leases and EndpointSlices out of the encryption configuration',
  );
}

function requireSameVersion(saved: StoreEntries, live: StoreEntries): void {
  const savedVersion = versionOfRecord(entriesIn(saved, dataVersions)[0]?.object);
  const liveVersion = versionOfRecord(entriesIn(live, dataVersions)[0]?.object);
  if (savedVersion !== liveVersion) {
    throw cannotRollBack(`the checkpoint has Kubernetes ${savedVersion}, and the cluster now has ${liveVersion}`);
  }
}

function requireSameNode(name: string, saved: StoreEntries, live: StoreEntries): void {
  const savedNode = typedObject<Node>(saved.get(collections.nodes + name));
  const liveNode = typedObject<Node>(live.get(collections.nodes + name));
  if (savedNode?.metadata.uid !== liveNode?.metadata.uid) {
    throw cannotRollBack(`the node ${name} has been deleted or has joined again since the checkpoint`);
  }
  // A cluster without a pod network has nodes that are not ready, but whose kubelets work.
  const readiness = liveNode?.status.conditions?.find(({ type }) => type === 'Ready');
  if (readiness?.status === 'Unknown') {
    throw cannotRollBack(
      `the kubelet of ${name} does not respond`,
      advice`run ${coxswain('start')}, and roll back again`,
    );
  }
}

export interface LiveCluster {
  /** The names of the nodes, sorted. */
  readonly nodes: readonly string[];
  readonly storeFingerprint: string;
  readonly entries: StoreEntries;
}

/** Throws if something has changed that a rollback cannot take back. */
export function requireSameCluster(saved: SavedObjects, live: LiveCluster): void {
  const savedNodes = saved.nodes.join(', ');
  const liveNodes = live.nodes.join(', ');
  if (savedNodes !== liveNodes) {
    throw cannotRollBack(`the checkpoint has the nodes ${savedNodes}, and the cluster now has ${liveNodes}`);
  }
  for (const name of live.nodes) requireSameNode(name, saved.entries, live.entries);
  requireSameVersion(saved.entries, live.entries);
  if (saved.storeFingerprint !== live.storeFingerprint) {
    throw cannotRollBack("the API server's encryption configuration has changed since the checkpoint");
  }
}
