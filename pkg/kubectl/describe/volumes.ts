import { isZeroQuantity } from '../../api/quantity.ts';
import type {
  CSIPersistentVolumeSource,
  PersistentVolumeSpec,
  Volume,
  VolumeProjection,
} from '../../generated/types/core-v1.ts';
import { goValue } from '../../api/jsonpath/go-values.ts';
import { claimLines } from './persistent-volume-claim.ts';
import type { Lines } from './lines.ts';

/** A pod volume or a PersistentVolume source. They differ only in `csi`. */
type AnyVolume = Omit<Partial<Volume> & Partial<PersistentVolumeSpec>, 'csi'> & {
  readonly csi?: Partial<CSIPersistentVolumeSource> | undefined;
};
type Source = Readonly<Record<string, unknown>>;
/** A title, a field name, and the default to print if the field is unset. */
type Field = readonly [title: string, field: string, absent?: string];
type SourceText = readonly [type: string, ...fields: readonly Field[]];

const readOnly: Field = ['ReadOnly', 'readOnly', 'false'];
const fsType: Field = ['FSType', 'fsType'];
const secretRef: Field = ['SecretRef', 'secretRef', 'nil'];
const optional: Field = ['Optional', 'optional', 'false'];

const sourceTexts: Readonly<Record<string, SourceText>> = {
  hostPath: ['HostPath (bare host directory volume)', ['Path', 'path'], ['HostPathType', 'type', '<none>']],
  emptyDir: [
    "EmptyDir (a temporary directory that shares a pod's lifetime)",
    ['Medium', 'medium'],
    ['SizeLimit', 'sizeLimit', '<unset>'],
  ],
  secret: ['Secret (a volume populated by a Secret)', ['SecretName', 'secretName'], optional],
  configMap: ['ConfigMap (a volume populated by a ConfigMap)', ['Name', 'name'], optional],
  nfs: ['NFS (an NFS mount that lasts the lifetime of a pod)', ['Server', 'server'], ['Path', 'path'], readOnly],
  persistentVolumeClaim: [
    'PersistentVolumeClaim (a reference to a PersistentVolumeClaim in the same namespace)',
    ['ClaimName', 'claimName'],
    readOnly,
  ],
  image: ['Image (a container image or OCI artifact)', ['Reference', 'reference'], ['PullPolicy', 'pullPolicy']],
  local: ['LocalVolume (a persistent volume backed by local storage on a node)', ['Path', 'path']],
  iscsi: [
    "ISCSI (an ISCSI Disk resource that is attached to a kubelet's host machine and then exposed to the pod)",
    ['TargetPortal', 'targetPortal'],
    ['IQN', 'iqn'],
    ['Lun', 'lun', '0'],
    ['ISCSIInterface', 'iscsiInterface'],
    fsType,
    readOnly,
    ['Portals', 'portals', '[]'],
    ['DiscoveryCHAPAuth', 'chapAuthDiscovery', 'false'],
    ['SessionCHAPAuth', 'chapAuthSession', 'false'],
    secretRef,
    ['InitiatorName', 'initiatorName', '<none>'],
  ],
  gcePersistentDisk: [
    'GCEPersistentDisk (a Persistent Disk resource in Google Compute Engine)',
    ['PDName', 'pdName'],
    fsType,
    ['Partition', 'partition', '0'],
    readOnly,
  ],
  awsElasticBlockStore: [
    'AWSElasticBlockStore (a Persistent Disk resource in AWS)',
    ['VolumeID', 'volumeID'],
    fsType,
    ['Partition', 'partition', '0'],
    readOnly,
  ],
  azureFile: [
    'AzureFile (an Azure File Service mount on the host and bind mount to the pod)',
    ['SecretName', 'secretName'],
    ['SecretNamespace', 'secretNamespace'],
    ['ShareName', 'shareName'],
    readOnly,
  ],
  glusterfs: [
    "Glusterfs (a Glusterfs mount on the host that shares a pod's lifetime)",
    ['EndpointsName', 'endpoints'],
    ['EndpointsNamespace', 'endpointsNamespace', '<unset>'],
    ['Path', 'path'],
    readOnly,
  ],
  rbd: [
    "RBD (a Rados Block Device mount on the host that shares a pod's lifetime)",
    ['CephMonitors', 'monitors', '[]'],
    ['RBDImage', 'image'],
    fsType,
    ['RBDPool', 'pool'],
    ['RadosUser', 'user'],
    ['Keyring', 'keyring'],
    secretRef,
    readOnly,
  ],
  quobyte: [
    "Quobyte (a Quobyte mount on the host that shares a pod's lifetime)",
    ['Registry', 'registry'],
    ['Volume', 'volume'],
    readOnly,
  ],
  azureDisk: [
    'AzureDisk (an Azure Data Disk mount on the host and bind mount to the pod)',
    ['DiskName', 'diskName'],
    ['DiskURI', 'diskURI'],
    ['Kind', 'kind'],
    fsType,
    ['CachingMode', 'cachingMode'],
    readOnly,
  ],
  vsphereVolume: [
    'vSphereVolume (a Persistent Disk resource in vSphere)',
    ['VolumePath', 'volumePath'],
    fsType,
    ['StoragePolicyName', 'storagePolicyName'],
  ],
  cinder: ['Cinder (a Persistent Disk resource in OpenStack)', ['VolumeID', 'volumeID'], fsType, readOnly, secretRef],
  photonPersistentDisk: [
    'PhotonPersistentDisk (a Persistent Disk resource in photon platform)',
    ['PdID', 'pdID'],
    fsType,
  ],
  portworxVolume: ['PortworxVolume (a Portworx Volume resource)', ['VolumeID', 'volumeID']],
  scaleIO: [
    'ScaleIO (a persistent volume backed by a block device in ScaleIO)',
    ['Gateway', 'gateway'],
    ['System', 'system'],
    ['Protection Domain', 'protectionDomain'],
    ['Storage Pool', 'storagePool'],
    ['Storage Mode', 'storageMode'],
    ['VolumeName', 'volumeName'],
    ['SecretName', 'secretRef.name'],
    ['SecretNamespace', 'secretRef.namespace'],
    fsType,
    readOnly,
  ],
  cephfs: [
    "CephFS (a CephFS mount on the host that shares a pod's lifetime)",
    ['Monitors', 'monitors', '[]'],
    ['Path', 'path'],
    ['User', 'user'],
    ['SecretFile', 'secretFile'],
    secretRef,
    readOnly,
  ],
  storageos: [
    'StorageOS (a StorageOS Persistent Disk resource)',
    ['VolumeName', 'volumeName'],
    ['VolumeNamespace', 'volumeNamespace'],
    fsType,
    readOnly,
  ],
  fc: ['FC (a Fibre Channel disk)', ['TargetWWNs', 'targetWWNs'], ['LUN', 'lun', '<none>'], fsType, readOnly],
  flexVolume: [
    'FlexVolume (a generic volume resource that is provisioned/attached using an exec based plugin)',
    ['Driver', 'driver'],
    fsType,
    secretRef,
    readOnly,
    ['Options', 'options', 'map[]'],
  ],
  flocker: [
    'Flocker (a Flocker volume mounted by the Flocker agent)',
    ['DatasetName', 'datasetName'],
    ['DatasetUUID', 'datasetUUID'],
  ],
  gitRepo: [
    'GitRepo (a volume that is pulled from git when the pod is created)',
    ['Repository', 'repository'],
    ['Revision', 'revision'],
  ],
};

/** Fields that only the source of a PersistentVolume has. */
const persistentFields = ['endpointsNamespace', 'secretNamespace', 'secretRef.name', 'secretRef.namespace'];
/** Titles that upstream does not end with a colon. */
const oddTitles: Readonly<Record<string, string>> = { ISCSIInterface: 'ISCSIInterface', Kind: 'Kind: ' };

function fieldText(source: Source, field: string, isPersistent: boolean): string | undefined {
  const value =
    field.split('.').reduce<unknown>((parent, name) => (parent as Source | undefined)?.[name], source) ?? undefined;
  if (value === undefined || (field === 'sizeLimit' && isZeroQuantity(value as string))) return undefined;
  if (field === 'targetWWNs') return (value as readonly string[]).join(', ');
  if (field !== 'secretRef') return goValue(value);
  const { name = '', namespace = '' } = value as Readonly<Record<string, string>>;
  return isPersistent
    ? `&SecretReference{Name:${name},Namespace:${namespace},}`
    : `&LocalObjectReference{Name:${name},}`;
}

function projectionLines(lines: Lines, projection: VolumeProjection): void {
  const { secret, downwardAPI, configMap, serviceAccountToken } = projection;
  if (secret) {
    lines.add(2, 'SecretName:', secret.name);
    lines.add(2, 'Optional:', secret.optional ?? false);
  } else if (downwardAPI) lines.add(2, 'DownwardAPI:', 'true');
  else if (configMap) {
    lines.add(2, 'ConfigMapName:', configMap.name);
    lines.add(2, 'Optional:', configMap.optional ?? false);
  } else if (serviceAccountToken)
    lines.add(2, 'TokenExpirationSeconds:', serviceAccountToken.expirationSeconds ?? 3600);
}

/** The spaces before each value match upstream's output. */
function attributeLines(lines: Lines, attributes: Readonly<Record<string, string>> = {}): void {
  const [first, ...more] = Object.keys(attributes)
    .sort()
    .map((key) => `${key}=${attributes[key]}`)
    .map((line) => `    ${line.length > 140 ? `${line.slice(0, 140)}...` : line}`);
  lines.add(2, 'VolumeAttributes:', first ?? '<none>');
  for (const text of more) lines.add(2, '    ', text);
}

function csiLines(
  lines: Lines,
  { driver, fsType: type, volumeHandle, readOnly: reads = false, volumeAttributes }: Partial<CSIPersistentVolumeSource>,
): void {
  lines.add(2, 'Type:', 'CSI (a Container Storage Interface (CSI) volume source)');
  lines.add(2, 'Driver:', driver);
  lines.add(2, 'FSType:', type);
  if (volumeHandle !== undefined) lines.add(2, 'VolumeHandle:', volumeHandle);
  lines.add(2, 'ReadOnly:', reads);
  attributeLines(lines, volumeAttributes);
}

export function volumeSourceLines(lines: Lines, volume: AnyVolume, isPersistent = false): void {
  const { csi, projected, downwardAPI, ephemeral } = volume;
  if (csi) {
    csiLines(lines, csi);
    return;
  }
  if (projected) {
    lines.add(2, 'Type:', 'Projected (a volume that contains injected data from multiple sources)');
    for (const source of projected.sources ?? []) projectionLines(lines, source);
    return;
  }
  if (downwardAPI) {
    lines.add(2, 'Type:', 'DownwardAPI (a volume populated by information about the pod)');
    lines.add(2, 'Items:');
    for (const { fieldRef, resourceFieldRef, path } of downwardAPI.items ?? [])
      for (const from of [fieldRef?.fieldPath, resourceFieldRef?.resource])
        if (from !== undefined) lines.add(3, `${from} -> ${path}`);
    return;
  }
  if (ephemeral) {
    lines.add(
      2,
      'Type:',
      'EphemeralVolume (an inline specification for a volume that gets created and deleted with the pod)',
    );
    if (ephemeral.volumeClaimTemplate) claimLines(lines, ephemeral.volumeClaimTemplate, 2);
    return;
  }
  const known = Object.keys(sourceTexts).find((kind) => (volume as Source)[kind]);
  const text = known === undefined ? undefined : sourceTexts[known];
  if (known === undefined || text === undefined) {
    lines.add(1, '<unknown>');
    return;
  }
  const [type, ...fields] = text;
  const values = (volume as Source)[known] as Source;
  lines.add(2, 'Type:', type);
  for (const [title, field, absent = ''] of fields)
    if (isPersistent || !persistentFields.includes(field))
      lines.add(2, oddTitles[title] ?? `${title}:`, fieldText(values, field, isPersistent) ?? absent);
}

export function volumeLines(lines: Lines, volumes: readonly Volume[] = [], inTemplate = false): void {
  const level = inTemplate ? 1 : 0;
  if (volumes.length === 0) {
    lines.add(level, 'Volumes:', '<none>');
    return;
  }
  lines.add(level, 'Volumes:');
  for (const volume of volumes) {
    lines.add(1, `${inTemplate ? ' ' : ''}${volume.name}:`);
    volumeSourceLines(lines, volume);
  }
}
