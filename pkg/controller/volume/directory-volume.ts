import {
  claimDirectoriesRoot,
  directoryFinalizer,
  directoryProvisioner,
  directoryVolumeName,
  provisionedBy,
} from '../../api/claim-directories.ts';
import { classOf } from '../../api/volumes.ts';
import type { NewObject } from '../../client/resource.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { StorageClass } from '../../generated/types/storage-v1.ts';

export const hostnameLabel = 'kubernetes.io/hostname';
const modes = ['ReadWriteOnce', 'ReadWriteOncePod'];

/** Returns why a node-local directory cannot satisfy the claim, or undefined if it can. */
export function unsupportedClaimReason(
  { spec }: PersistentVolumeClaim,
  { parameters }: StorageClass,
): string | undefined {
  const [parameter] = Object.keys(parameters ?? {});
  if (parameter !== undefined) return `unknown parameter "${parameter}": ${directoryProvisioner} takes none`;
  const mode = spec.accessModes?.find((each) => !modes.includes(each));
  if (mode !== undefined)
    return `access mode ${mode} is not supported: the volume is a directory on one node; use ReadWriteOnce or ReadWriteOncePod`;
  if (spec.volumeMode === 'Block') return 'volumeMode Block is not supported: the volume is a directory';
  if (spec.selector !== undefined) return 'claim.spec.selector is not supported for dynamic provisioning';
  if (spec.volumeAttributesClassName !== undefined && spec.volumeAttributesClassName !== '')
    return `volume attributes class "${spec.volumeAttributesClassName}" is not supported`;
  return undefined;
}

/** Returns the PersistentVolume for a claim, on the node of its first pod or of its data source. */
export function directoryVolume(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  node: Node,
): NewObject<PersistentVolume> {
  const { namespace, name: claimName, uid, resourceVersion } = claim.metadata;
  const name = directoryVolumeName(claim);
  const hostname = node.metadata.labels?.[hostnameLabel] ?? node.metadata.name ?? '';
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name, annotations: { [provisionedBy]: directoryProvisioner }, finalizers: [directoryFinalizer] },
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
      nodeAffinity: {
        required: {
          nodeSelectorTerms: [{ matchExpressions: [{ key: hostnameLabel, operator: 'In', values: [hostname] }] }],
        },
      },
    },
  };
}

/** Returns the hostname label of the node that has the volume's directory. */
export function volumeHostname({ spec }: PersistentVolume): string | undefined {
  return spec.nodeAffinity?.required?.nodeSelectorTerms?.[0]?.matchExpressions?.find(({ key }) => key === hostnameLabel)
    ?.values?.[0];
}
