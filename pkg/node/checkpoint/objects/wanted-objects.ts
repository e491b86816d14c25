import { isMirrorPod } from '../../../api/pod.ts';
import type { Persisted } from '../../../client/resource.ts';
import type { Lease } from '../../../generated/types/coordination-v1.ts';
import type { Endpoints, Node, PersistentVolumeClaim, Pod, Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { LeaseHolders } from './lease-holders.ts';
import { restoredEndpoints, restoredEndpointSlice, restoredNode, restoredPod } from './live-fields.ts';
import {
  collections,
  edit,
  type StoreEntries,
  type StoreEntry,
  typedObject,
} from '../../../cluster/checkpoint/stored/object-store.ts';
import type { PlanInput, PodPlan } from './plan-pods.ts';
import { isPendingAndExempt, listLateExemptVolumes } from './volume-directories.ts';

/** The keys with which API servers announce themselves. */
const apiServerKeys = [
  /^(masterleases|peerserverleases)\//,
  /^leases\/kube-system\/apiserver-/,
  /^(services\/endpoints|endpointslices)\/default\/kubernetes$/,
];

const systemAccounts = 'serviceaccounts/kube-system/';

/** A claim that had the label, and no volume yet, keeps the one that it has got since. */
function restoredClaim(saved: StoreEntry | undefined, live: StoreEntry | undefined): StoreEntry | undefined {
  const liveClaim = typedObject<PersistentVolumeClaim>(live);
  return edit<PersistentVolumeClaim>(saved, (claim) => {
    if (liveClaim === undefined || liveClaim.metadata.uid !== claim.metadata.uid || !isPendingAndExempt(claim))
      return claim;
    // The annotations say which node has been chosen, and that the binding is complete.
    const { annotations, managedFields } = liveClaim.metadata;
    return { ...liveClaim, metadata: { ...claim.metadata, annotations, managedFields } };
  });
}

/** Says what each key must hold after a pass of a rollback. The returning pods are absent until the end. */
export class WantedObjects {
  readonly #saved: StoreEntries;
  readonly #live: StoreEntries;
  readonly #pods: PodPlan;
  readonly #nodes: readonly string[];
  readonly #leaseHolders: LeaseHolders;
  readonly #exemptVolumeKeys: ReadonlySet<string>;
  constructor({ saved, live, inspections }: PlanInput, pods: PodPlan, nowMs: number) {
    this.#saved = saved;
    this.#live = live;
    this.#pods = pods;
    this.#nodes = inspections.map(({ node }) => node);
    this.#leaseHolders = new LeaseHolders(pods, this.#nodes, nowMs);
    const exemptVolumes = listLateExemptVolumes(saved, live);
    this.#exemptVolumeKeys = new Set(exemptVolumes.map(({ metadata }) => `${collections.volumes}${metadata.name}`));
  }

  get(key: string): StoreEntry | undefined {
    const saved = this.#saved.get(key);
    const live = this.#live.get(key);
    if (apiServerKeys.some((pattern) => pattern.test(key))) return live;
    if (this.#isControllerAccount(key)) return live ?? saved;
    if (this.#exemptVolumeKeys.has(key)) return live;
    if (key.startsWith(collections.claims)) return restoredClaim(saved, live);
    if (key.startsWith(collections.pods)) return this.#pod(saved, live);
    if (key.startsWith(collections.nodes)) return this.#node(saved, live);
    if (key.startsWith(collections.leases)) return this.#lease(saved, live);
    if (key.startsWith(collections.endpointSlices)) {
      return edit<EndpointSlice>(saved, (slice) => {
        const { namespace, labels } = slice.metadata;
        return restoredEndpointSlice(slice, this.#podsBehind(`${namespace}/${labels?.['kubernetes.io/service-name']}`));
      });
    }
    if (key.startsWith(collections.endpoints)) {
      const pods = this.#podsBehind(key.slice(collections.endpoints.length));
      return edit<Endpoints>(saved, (endpoints) => restoredEndpoints(endpoints, pods));
    }
    return saved;
  }

  /** The members of a replicated store look each other up while they start, in a Service that lists unready pods. */
  #podsBehind(serviceId: string): PodPlan {
    const service = typedObject<Service>(this.#saved.get(collections.services + serviceId));
    if (service?.spec.publishNotReadyAddresses !== true) return this.#pods;
    const { survivors, restarting, losingSandbox } = this.#pods;
    const withAddress = [...restarting].filter(([uid]) => !losingSandbox.includes(uid));
    const withoutAddress = [...restarting].filter(([uid]) => losingSandbox.includes(uid));
    return { ...this.#pods, survivors: new Map([...survivors, ...withAddress]), restarting: new Map(withoutAddress) };
  }

  /** kube-controller-manager creates such a ServiceAccount when it first needs it, and then keeps its token. */
  #isControllerAccount(key: string): boolean {
    if (!key.startsWith(systemAccounts)) return false;
    return this.#saved.has(`clusterrolebindings/system:controller:${key.slice(systemAccounts.length)}`);
  }

  #pod(saved: StoreEntry | undefined, live: StoreEntry | undefined): StoreEntry | undefined {
    const livePod = typedObject<Persisted<Pod>>(live);
    if (livePod === undefined || isMirrorPod(livePod)) return live;
    const restarting = this.#pods.restarting.get(livePod.metadata.uid);
    if (restarting !== undefined) return edit<Pod>(saved, () => restarting);
    if (!this.#pods.survivors.has(livePod.metadata.uid)) return undefined;
    return edit<Pod>(saved, (pod) => restoredPod(pod, livePod));
  }

  #node(saved: StoreEntry | undefined, live: StoreEntry | undefined): StoreEntry | undefined {
    const liveNode = typedObject<Persisted<Node>>(live);
    if (liveNode === undefined || !this.#nodes.includes(liveNode.metadata.name)) return saved;
    return edit<Node>(saved, (node) => restoredNode(node, liveNode));
  }

  #lease(saved: StoreEntry | undefined, live: StoreEntry | undefined): StoreEntry | undefined {
    const liveLease = typedObject<Lease>(live);
    const hasNamespace = this.#saved.has(`${collections.namespaces}${liveLease?.metadata.namespace}`);
    // A leader that loses its Lease exits.
    if (hasNamespace && this.#leaseHolders.lasts(liveLease)) return live;
    return edit<Lease>(saved, (lease) => this.#leaseHolders.restoredLease(lease, liveLease));
  }
}
