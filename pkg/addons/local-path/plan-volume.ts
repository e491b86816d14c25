import path from 'node:path';
import { crc32 } from 'node:zlib';
import { directoryVolumeName, provisionedBy } from '../../api/claim-directories.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';
import type { NewObject } from '../../client/resource.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { StorageClass } from '../../generated/types/storage-v1.ts';
import { isShared, parentDirectories, type Locations } from './config.ts';

export const provisionerName = 'rancher.io/local-path';
export const nodeAnnotation = 'local.path.provisioner/selected-node';

/** Executes a Go template. With `allowsMissing`, a missing key is not an error. */
export type FillTemplate = (text: string, data: JsonObject, allowsMissing: boolean) => string;

export interface VolumeRequest {
  readonly claim: PersistentVolumeClaim;
  readonly storageClass: StorageClass;
  /** Undefined if the class binds immediately. */
  readonly node: Node | undefined;
  readonly locations: Locations;
}

export interface VolumePlan {
  readonly volume: NewObject<PersistentVolume>;
  /** The variables VOL_USER, VOL_GROUP and VOL_PERM for the setup script. */
  readonly owner: Readonly<Record<string, string>>;
}

/** Throws the message of Rancher's provisioner, because scripts look for it in events. */
function checkRequest({ claim: { spec }, node, locations }: VolumeRequest): void {
  if (spec.volumeMode === 'Block') throw new Error(`${provisionerName} does not support block volume provisioning`);
  if (isShared(locations)) return;
  if (spec.selector !== undefined) throw new Error('claim.Spec.Selector is not supported');
  if (spec.accessModes?.some((mode) => mode !== 'ReadWriteOnce' && mode !== 'ReadWriteOncePod') === true)
    throw new Error('NodePath only supports ReadWriteOnce and ReadWriteOncePod (1.22+) access modes');
  if (node === undefined) throw new Error('configuration error, no node was specified');
}

function settingOf({ parameters, metadata }: StorageClass, name: string): string | undefined {
  return parameters?.[name] ?? metadata.annotations?.[name];
}

function templateData(claim: PersistentVolumeClaim): JsonObject {
  const { name = '', namespace = '', uid = '', labels = {}, annotations = {} } = claim.metadata;
  return {
    PVName: directoryVolumeName(claim),
    PVC: { Name: name, Namespace: namespace, UID: uid, Labels: labels, Annotations: annotations },
  };
}

function directoryName({ claim, storageClass }: VolumeRequest, fill: FillTemplate): string {
  const { namespace, name } = claim.metadata;
  const pattern = storageClass.parameters?.['pathPattern'];
  if (pattern === undefined) return `${directoryVolumeName(claim)}_${namespace}_${name}`;
  try {
    const filled = fill(pattern, templateData(claim), true);
    if (/^(1|t|true)$/i.test(settingOf(storageClass, 'allowUnsafePathPattern') ?? '')) return filled;
    // The pattern can contain the claim's annotations, which must not lead into another claim's directory.
    if ([filled, path.normalize(filled)].every((text) => text.startsWith(`${namespace}/${name}/`))) return filled;
    throw new Error(`pathPattern must start with {{ .PVC.Namespace }}/{{ .PVC.Name }}/: ${filled}`);
  } catch (cause) {
    throw new Error(`failed to create path from pattern ${pattern}: ${errorMessage(cause)}`, { cause });
  }
}

function sourceOf({ claim, storageClass }: VolumeRequest, directory: string): PersistentVolume['spec'] {
  const type =
    claim.metadata.annotations?.['volumeType'] ??
    storageClass.metadata.annotations?.['defaultVolumeType'] ??
    'hostPath';
  if (type.toLowerCase() === 'local') return { local: { path: directory } };
  if (type.toLowerCase() === 'hostpath') return { hostPath: { path: directory, type: 'DirectoryOrCreate' } };
  throw new Error(`failed to create persistent volume source: "${type}" is not a recognised volume type`);
}

function affinityOf({ storageClass, node, locations }: VolumeRequest): PersistentVolume['spec'] {
  if (node === undefined || isShared(locations)) return {};
  const key = storageClass.parameters?.['nodeAffinityKey'] || 'kubernetes.io/hostname';
  const values = [node.metadata.labels?.[key] ?? node.metadata.name ?? ''];
  return {
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key, operator: 'In', values }] }] } },
  };
}

/** Returns the volume that Rancher's provisioner would create for a claim. Throws if it would reject the claim. */
export function planVolume(request: VolumeRequest, fill: FillTemplate): VolumePlan {
  checkRequest(request);
  const { claim, storageClass, node, locations } = request;
  const { namespace, name: claimName, uid, resourceVersion } = claim.metadata;
  const name = directoryVolumeName(claim);
  const nodeName = node?.metadata.name ?? '';
  const parents = parentDirectories(locations, nodeName, storageClass.parameters?.['nodePath'] ?? '');
  // Volumes are spread over the directories, and a retry chooses the same one.
  const parent = parents[crc32(name) % parents.length] ?? '';
  const directory = path.join(parent, directoryName(request, fill), '.');
  const filled = (setting: string): string =>
    fill(settingOf(storageClass, setting) ?? '', templateData(claim), false).trim();
  return {
    owner: { VOL_USER: filled('userPattern'), VOL_GROUP: filled('groupPattern'), VOL_PERM: filled('permPattern') },
    volume: {
      apiVersion: 'v1',
      kind: 'PersistentVolume',
      metadata: { name, annotations: { [nodeAnnotation]: nodeName, [provisionedBy]: provisionerName } },
      spec: {
        accessModes: claim.spec.accessModes,
        capacity: { storage: claim.spec.resources?.requests?.['storage'] ?? '0' },
        claimRef: { apiVersion: 'v1', kind: 'PersistentVolumeClaim', namespace, name: claimName, uid, resourceVersion },
        persistentVolumeReclaimPolicy: storageClass.reclaimPolicy ?? 'Delete',
        storageClassName: storageClass.metadata.name,
        volumeMode: 'Filesystem',
        ...sourceOf(request, directory),
        ...affinityOf(request),
      },
    },
  };
}
