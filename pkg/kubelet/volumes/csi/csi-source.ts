import { sha256 } from '../../../base/digest.ts';
import type {
  NodeServiceCapability_RPC_Type as Capability,
  VolumeCapability,
  VolumeCapability_AccessMode_Mode as AccessMode,
} from '../../../generated/grpc/csi.ts';
import type {
  CSIVolumeSource,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  SecretReference,
} from '../../../generated/types/core-v1.ts';
import type { CSIDriver } from '../../../generated/types/storage-v1.ts';
import { KubeletError } from '../../contracts/kubelet-error.ts';
import { podName, podNamespace, podUid } from '../../contracts/labels.ts';

/** A pod's use of a CSI volume, either from a PersistentVolume or inline. */
export interface CsiSource {
  /** The volume's directory name: the PersistentVolume name, or the pod's volume name for an inline volume. */
  readonly name: string;
  readonly driver: string;
  readonly handle: string;
  readonly isInline: boolean;
  readonly isBlock: boolean;
  readonly readOnly: boolean;
  readonly fsType: string;
  readonly accessModes: readonly string[];
  readonly mountFlags: readonly string[];
  readonly attributes: Readonly<Record<string, string>>;
  readonly stageSecret?: SecretReference | undefined;
  readonly publishSecret?: SecretReference | undefined;
  readonly expandSecret?: SecretReference | undefined;
  readonly claim?: PersistentVolumeClaim;
  /** The label for the mount option `context`, or '' for none. Undefined if the volume cannot have that option. */
  readonly seLinuxLabel?: string | undefined;
}

export function persistentSource(
  { metadata, spec }: PersistentVolume,
  claim: PersistentVolumeClaim,
  readOnly: boolean,
): CsiSource | undefined {
  const { csi } = spec;
  if (csi === undefined) return undefined;
  return {
    name: metadata.name ?? '',
    driver: csi.driver,
    handle: csi.volumeHandle,
    isInline: false,
    isBlock: spec.volumeMode === 'Block',
    // The volume's own `readOnly` applies only to its attachment.
    readOnly,
    fsType: csi.fsType ?? '',
    accessModes: spec.accessModes ?? [],
    mountFlags: spec.mountOptions ?? [],
    attributes: csi.volumeAttributes ?? {},
    stageSecret: csi.nodeStageSecretRef,
    publishSecret: csi.nodePublishSecretRef,
    expandSecret: csi.nodeExpandSecretRef,
    claim,
  };
}

/** The driver creates an inline volume at mount time, with an ID derived from the pod and the volume name. */
export function inlineSource(pod: Pod, name: string, csi: CSIVolumeSource): CsiSource {
  const secret = csi.nodePublishSecretRef;
  return {
    name,
    driver: csi.driver,
    handle: `csi-${sha256(`${podUid(pod)}${name}`).toString('hex')}`,
    isInline: true,
    isBlock: false,
    readOnly: csi.readOnly === true,
    fsType: csi.fsType ?? '',
    accessModes: ['ReadWriteOnce'],
    mountFlags: [],
    attributes: csi.volumeAttributes ?? {},
    publishSecret: secret === undefined ? undefined : { name: secret.name ?? '', namespace: podNamespace(pod) },
  };
}

/**
 * Throws `volume` if the driver does not support this lifecycle mode. Inline volumes must be declared in the CSIDriver;
 * persistent ones are the default.
 */
export function assertLifecycle({ isInline, driver }: CsiSource, known: CSIDriver | undefined): void {
  const wanted = isInline ? 'Ephemeral' : 'Persistent';
  const modes = known?.spec.volumeLifecycleModes ?? ['Persistent'];
  if (modes.includes(wanted)) return;
  throw new KubeletError(
    'volume',
    known === undefined
      ? `volume mode "${wanted}" not supported by driver ${driver} (no CSIDriver object)`
      : `volume mode "${wanted}" not supported by driver ${driver} (only supports ${JSON.stringify(modes)})`,
  );
}

const accessModes: Readonly<Record<string, AccessMode>> = {
  ReadWriteOnce: 'SINGLE_NODE_WRITER',
  ReadOnlyMany: 'MULTI_NODE_READER_ONLY',
  ReadWriteMany: 'MULTI_NODE_MULTI_WRITER',
  ReadWriteOncePod: 'SINGLE_NODE_WRITER',
};
/** For drivers that distinguish one pod from several on a node. */
const exactAccessModes: Readonly<Record<string, AccessMode>> = {
  ...accessModes,
  ReadWriteOnce: 'SINGLE_NODE_MULTI_WRITER',
  ReadWriteOncePod: 'SINGLE_NODE_SINGLE_WRITER',
};

/** Uses the first access mode if the volume has several. */
export function volumeCapability(
  source: CsiSource,
  capabilities: ReadonlySet<Capability>,
  fsGroup: number | undefined,
): VolumeCapability {
  const [mode = 'ReadWriteOnce'] = source.accessModes;
  const names = capabilities.has('SINGLE_NODE_MULTI_WRITER') ? exactAccessModes : accessModes;
  const label = source.seLinuxLabel ?? '';
  const group = capabilities.has('VOLUME_MOUNT_GROUP') && fsGroup !== undefined ? String(fsGroup) : undefined;
  return {
    access_mode: { mode: names[mode] },
    ...(source.isBlock
      ? { block: {} }
      : {
          mount: {
            fs_type: source.fsType,
            // The quotes protect the comma between categories.
            mount_flags: label === '' ? source.mountFlags : [...source.mountFlags, `context="${label}"`],
            ...(group === undefined ? {} : { volume_mount_group: group }),
          },
        }),
  };
}

/** Returns the pod information for drivers with `podInfoOnMount`. */
export function podContext(pod: Pod, { isInline }: CsiSource): Readonly<Record<string, string>> {
  const prefix = 'csi.storage.k8s.io';
  return {
    [`${prefix}/pod.name`]: podName(pod),
    [`${prefix}/pod.namespace`]: podNamespace(pod),
    [`${prefix}/pod.uid`]: podUid(pod),
    [`${prefix}/serviceAccount.name`]: pod.spec.serviceAccountName ?? '',
    [`${prefix}/ephemeral`]: String(isInline),
  };
}

/** Whether the kubelet applies the pod's fsGroup to the mounted volume. */
export function givesToGroup(
  source: CsiSource,
  known: CSIDriver | undefined,
  capabilities: ReadonlySet<Capability>,
): boolean {
  if (source.isBlock || source.readOnly || capabilities.has('VOLUME_MOUNT_GROUP')) return false;
  switch (known?.spec.fsGroupPolicy ?? 'ReadWriteOnceWithFSType') {
    case 'File':
      return true;
    case 'None':
      return false;
    default:
      return (
        source.fsType !== '' &&
        source.accessModes.some((mode) => mode === 'ReadWriteOnce' || mode === 'ReadWriteOncePod')
      );
  }
}
