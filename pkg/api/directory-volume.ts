import {
  claimDirectoriesRoot,
  directoryFinalizer,
  directoryProvisioner,
  directoryVolumeName,
  provisionedBy,
} from './claim-directories.ts';
import { homeAnnotation } from './shared-directories.ts';
import { classOf } from './volumes.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '../generated/types/core-v1.ts';
import type { StorageClass } from '../generated/types/storage-v1.ts';

export const hostnameLabel = 'kubernetes.io/hostname';

/** Returns why a directory cannot satisfy the claim, or undefined if it can. */
export function unsupportedClaimReason(
  { spec }: PersistentVolumeClaim,
  { parameters }: StorageClass,
): string | undefined {
  const [parameter] = Object.keys(parameters ?? {});
  if (parameter !== undefined) return `unknown parameter "${parameter}": ${directoryProvisioner} takes none`;
  if (spec.volumeMode === 'Block') return 'volumeMode Block is not supported: the volume is a directory';
  if (spec.selector !== undefined) return 'claim.spec.selector is not supported for dynamic provisioning';
  if (spec.volumeAttributesClassName !== undefined && spec.volumeAttributesClassName !== '')
    return `volume attributes class "${spec.volumeAttributesClassName}" is not supported`;
  return undefined;
}

/** Returns the PersistentVolume for a claim, with its directory on `node`. */
export function directoryVolume(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  node: Node,
  { isShared = false } = {},
): Omit<PersistentVolume, 'status'> {
  const { namespace, name: claimName, uid, resourceVersion } = claim.metadata;
  const name = directoryVolumeName(claim);
  const hostname = node.metadata.labels?.[hostnameLabel] ?? node.metadata.name ?? '';
  const annotations = { [provisionedBy]: directoryProvisioner, ...(isShared && { [homeAnnotation]: hostname }) };
  // A local volume must have a node affinity.
  const requirement = isShared
    ? ({ key: hostnameLabel, operator: 'Exists' } as const)
    : ({ key: hostnameLabel, operator: 'In', values: [hostname] } as const);
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, annotations, finalizers: [directoryFinalizer] },
    spec: {
      capacity: { storage: claim.spec.resources?.requests?.['storage'] ?? '0' },
      accessModes: claim.spec.accessModes,
      persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
      storageClassName: classOf(claim),
      volumeMode: 'Filesystem',
      ...(storageClass.mountOptions === undefined ? {} : { mountOptions: storageClass.mountOptions }),
      claimRef: {
        kind: 'PersistentVolumeClaim',
        apiVersion: 'v1',
        namespace,
        name: claimName,
        uid,
        resourceVersion,
      },
      local: { path: `${claimDirectoriesRoot}/${name}` },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [requirement] }] } },
    },
  };
}

/** Returns the hostname label of the node that has the volume's directory. */
export function volumeHostname({ metadata, spec }: PersistentVolume): string | undefined {
  const requirements = spec.nodeAffinity?.required?.nodeSelectorTerms?.[0]?.matchExpressions;
  return metadata.annotations?.[homeAnnotation] ?? requirements?.find(({ key }) => key === hostnameLabel)?.values?.[0];
}
