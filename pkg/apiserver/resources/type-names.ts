import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { existsIn } from '../../generated/versioned-schema.ts';
import { findType } from '../../api/codec/find-type.ts';
import { isRetired } from './retired-kinds.ts';

/**
 * Reports whether the kind is registered in the version. Kinds such as DeleteOptions are registered in all. Without
 * `kubernetesVersion`, any supported one counts.
 */
export function isRegistered(
  group: string,
  version: string,
  kind: string,
  kubernetesVersion: KubernetesVersion | undefined,
): boolean {
  const found = findType(group, version, kind);
  if (found !== undefined && (kubernetesVersion === undefined || existsIn(found.row, kubernetesVersion))) return true;
  return isRetired(group, version, kind);
}

export const metaTypePrefix = 'io.k8s.apimachinery.pkg.apis.meta.v1.';
