import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { Features } from './features.ts';

const shared = new Map<KubernetesVersion, Features>();

/** Returns the default features of a version. The value is shared, so that `perFeatures` builds its results once. */
export function featuresOfVersion(version: KubernetesVersion): Features {
  const features = shared.get(version) ?? new Features(version);
  shared.set(version, features);
  return features;
}
