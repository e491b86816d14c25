import type { Clock } from '../../base/clock.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Random } from '../../base/random.ts';
import type { CertificateSources } from '../../kubelet/certificates/certificate-sources.ts';
import type { ClusterObjects } from '../../kubelet/cluster/cluster-objects.ts';
import type { StatusWriter } from '../../kubelet/cluster/status-writer.ts';
import type { PodEvents } from '../../kubelet/contracts/events.ts';
import type { ImagePuller } from '../../kubelet/images/image-puller.ts';
import type { NodeFacts } from '../../kubelet/pod/downward.ts';
import type { Prober } from '../../kubelet/probes/prober.ts';
import type { Volume } from './files.ts';
import type { PodNetwork } from './network.ts';

/** The per-node dependencies of simulated pods. */
export interface NodeContext {
  readonly version: KubernetesVersion;
  readonly clock: Clock;
  readonly random: Random;
  readonly events: PodEvents;
  readonly images: ImagePuller;
  readonly prober: Prober;
  readonly statuses: StatusWriter;
  readonly objects: ClusterObjects;
  /** Undefined before 1.37, and in a browser. */
  readonly certificates: CertificateSources | undefined;
  readonly persistent: Map<string, Volume>;
  readonly hostIp: string;
  readonly facts: (podIps: readonly string[]) => NodeFacts;
  readonly network: (pod: { readonly ip: string; readonly namespace: string }) => PodNetwork;
  /** Queues a sync of the pod. */
  readonly enqueue: (uid: string) => void;
}
