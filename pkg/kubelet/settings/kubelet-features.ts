import type { Features, GateName } from '../../api/features/features.ts';
import { readFeatures } from '../../api/features/read-features.ts';
import { errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { invalidField } from '../contracts/kubelet-error.ts';

/** The gates that the kubelet checks, and those that they depend on. */
const gates: readonly GateName[] = [
  'ClusterTrustBundle',
  'ClusterTrustBundleProjection',
  'HugepageAwareEviction',
  'InPlacePodLevelResourcesVerticalScaling',
  'InPlacePodVerticalScalingInitContainers',
  'KubeletInUserNamespace',
  'MemoryQoS',
  'NativeHistograms',
  'NodeDeclaredFeatures',
  'PodCertificateRequest',
  'PodLevelResourcesFixKubeletQOSClass',
  'PodsAPI',
  'ResourceHealthStatus',
  'RestartAllContainersOnContainerExits',
  'SELinuxMount',
];

export const isKubeletGate = (name: string): boolean => gates.some((gate) => gate === name);

/** Reads `featureGates`. Gates of other components are ignored, because clusters pass one list to all of them. */
export function kubeletFeatures(featureGates: Readonly<Record<string, string>>, version: KubernetesVersion): Features {
  const own = Object.entries(featureGates).filter(([name]) => isKubeletGate(name));
  try {
    return readFeatures(new Map(own), version).features;
  } catch (err) {
    throw invalidField('featureGates', errorMessage(err));
  }
}
