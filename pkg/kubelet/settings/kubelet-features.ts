import type { Features } from '../../api/features/features.ts';
import { readFeatures } from '../../api/features/read-features.ts';
import { isGateOf } from '../../api/features/switchable-gates.ts';
import { errorMessage } from '../../base/errors.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { invalidField } from '../contracts/kubelet-error.ts';

export const isKubeletGate = (name: string): boolean => isGateOf('kubelet', name);

/** Reads `featureGates`. Gates of other components are accepted, because clusters pass one list to all of them. */
export function kubeletFeatures(featureGates: Readonly<Record<string, string>>, version: KubernetesVersion): Features {
  try {
    return readFeatures(new Map(Object.entries(featureGates)), version).features;
  } catch (err) {
    throw invalidField('featureGates', errorMessage(err));
  }
}
