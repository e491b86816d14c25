import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { featuresOfVersion } from '../features/features-of-version.ts';
import type { Features } from '../features/features.ts';

/** The features of a new cluster. A test names a version only if it depends on that version. */
export const defaultFeatures: Features = featuresOfVersion(defaultKubernetesVersion);
