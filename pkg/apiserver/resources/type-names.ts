import { defaultKubernetesVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { existsIn } from '../../generated/versioned-schema.ts';
import { findType } from '../../api/codec/find-type.ts';
import { isRetired } from './retired-kinds.ts';

/** Reports whether the kind is registered in the version. Kinds such as DeleteOptions are registered in all. */
export function isRegistered(
  group: string,
  version: string,
  kind: string,
  kubernetesVersion: KubernetesVersion = defaultKubernetesVersion,
): boolean {
  const found = findType(group, version, kind);
  return (found !== undefined && existsIn(found.row, kubernetesVersion)) || isRetired(group, version, kind);
}

export const metaTypePrefix = 'io.k8s.apimachinery.pkg.apis.meta.v1.';
