/**
 * Validation of the volume sources that pods and PersistentVolumes share. `persistent` selects the rules of
 * PersistentVolumes where the two differ.
 */
import type { FieldError } from '../../behavior.ts';
import { invalid, invalidAll, notSupported, required } from '../../field-errors.ts';
import { checkDns1123Label, rangeMessage } from '../../names.ts';
import { backstepErrors, localPathErrors } from './container-validation.ts';

export type VolumeJson = Readonly<Record<string, unknown>>;
export type SourceRule = (source: VolumeJson, field: string) => readonly FieldError[];

export const textMember = (source: VolumeJson, key: string): string =>
  typeof source[key] === 'string' ? source[key] : '';
const listOf = (source: VolumeJson, key: string): readonly unknown[] =>
  Array.isArray(source[key]) ? (source[key] as readonly unknown[]) : [];
export const requireAll =
  (...keys: readonly string[]): SourceRule =>
  (source, field) =>
    keys.flatMap((key) => (textMember(source, key) === '' ? [required(`${field}.${key}`)] : []));

const partitionErrors: SourceRule = (source, field) => {
  const partition = source['partition'];
  // 0 is valid although the message says otherwise, as in upstream.
  return typeof partition === 'number' && (partition < 0 || partition > 255)
    ? [invalid(`${field}.partition`, partition, rangeMessage(1, 255))]
    : [];
};

/** Requires the name of a secret; for PersistentVolumes, which have no namespace, also its namespace. */
const secretRefErrors = (source: VolumeJson, field: string, persistent: boolean): readonly FieldError[] => {
  const ref = source['secretRef'] as VolumeJson | undefined;
  return ref === undefined ? [] : requireAll('name', ...(persistent ? ['namespace'] : []))(ref, `${field}.secretRef`);
};

const lunErrors = (lun: unknown, field: string): readonly FieldError[] =>
  typeof lun === 'number' && (lun < 0 || lun > 255) ? [invalid(`${field}.lun`, lun, rangeMessage(0, 255))] : [];

const iscsiForms: Readonly<Record<string, RegExp>> = {
  iqn: /iqn\.\d{4}-\d{2}\.([a-zA-Z0-9.-]+)(:[^,;*&$|\s]+)$/,
  eui: /^eui.[a-zA-Z0-9]{16}$/,
  naa: /^naa.[a-zA-Z0-9]{32}$/,
};

function iscsiNameErrors(name: string, field: string, prefixMessage: string): readonly FieldError[] {
  const form = Object.entries(iscsiForms).find(([prefix]) => name.startsWith(prefix));
  if (form === undefined) return [invalid(field, name, prefixMessage)];
  return form[1].test(name) ? [] : [invalid(field, name, 'must be valid format')];
}

export function iscsiErrors(source: VolumeJson, field: string, persistent: boolean): readonly FieldError[] {
  const prefixMessage = persistent ? 'must be valid format' : 'must be valid format starting with iqn, eui, or naa';
  const [iqn, initiator] = [textMember(source, 'iqn'), source['initiatorName']];
  const errors: FieldError[] = [...requireAll('targetPortal')(source, field)];
  errors.push(
    ...(iqn === '' ? [required(`${field}.iqn`)] : iscsiNameErrors(iqn, `${field}.iqn`, prefixMessage)),
    ...lunErrors(source['lun'], field),
  );
  if ((source['chapAuthDiscovery'] === true || source['chapAuthSession'] === true) && source['secretRef'] === undefined)
    errors.push(required(`${field}.secretRef`));
  if (persistent && source['secretRef'] !== undefined)
    errors.push(...requireAll('name')(source['secretRef'] as VolumeJson, `${field}.secretRef`));
  return typeof initiator === 'string'
    ? [...errors, ...iscsiNameErrors(initiator, `${field}.initiatorname`, prefixMessage)]
    : errors;
}

const fcErrors: SourceRule = (source, field) => {
  const names = listOf(source, 'targetWWNs');
  const ids = listOf(source, 'wwids');
  const errors: FieldError[] = [];
  if (names.length === 0 && ids.length === 0)
    errors.push(required(`${field}.targetWWNs`, 'must specify either targetWWNs or wwids, but not both'));
  if (names.length > 0 && ids.length > 0)
    errors.push(invalid(`${field}.targetWWNs`, names, 'targetWWNs and wwids can not be specified simultaneously'));
  if (names.length === 0) return errors;
  return [
    ...errors,
    ...(source['lun'] === undefined
      ? [required(`${field}.lun`, 'lun is required if targetWWNs is specified')]
      : lunErrors(source['lun'], field)),
  ];
};

const flexErrors: SourceRule = (source, field) => [
  ...requireAll('driver')(source, field),
  ...Object.keys((source['options'] ?? {}) as object).flatMap((key) => {
    const namespace = `.${(key.includes('/') ? key.slice(0, key.indexOf('/')) : key).toLowerCase()}`;
    return namespace.endsWith('.kubernetes.io') || namespace.endsWith('.k8s.io')
      ? [invalid(`${field}.options[${key}]`, key, 'kubernetes.io and k8s.io namespaces are reserved')]
      : [];
  }),
];

const quobyteMessage = 'must be a host:port pair or multiple pairs separated by commas';
const quobyteErrors: SourceRule = (source, field) => {
  const registry = textMember(source, 'registry');
  const errors: FieldError[] = [];
  if (registry === '') errors.push(required(`${field}.registry`, quobyteMessage));
  else if (textMember(source, 'tenant').length >= 65)
    errors.push(required(`${field}.tenant`, 'must be a UUID and may not exceed a length of 64 characters'));
  else
    for (const pair of registry.split(','))
      if (!/^(?:\[[^\]]*\]|[^:[\]]*):[^:[\]]*$/.test(pair))
        errors.push(invalid(`${field}.registry`, registry, quobyteMessage));
  return [...errors, ...requireAll('volume')(source, field)];
};

const flockerErrors: SourceRule = (source, field) => {
  const [name, uuid] = [textMember(source, 'datasetName'), textMember(source, 'datasetUUID')];
  return [
    ...(name === '' && uuid === '' ? [required(field, 'one of datasetName and datasetUUID is required')] : []),
    ...(name !== '' && uuid !== ''
      ? [invalid(field, 'resource', 'datasetName and datasetUUID can not be specified simultaneously')]
      : []),
    ...(name.includes('/') ? [invalid(`${field}.datasetName`, name, "must not contain '/'")] : []),
  ];
};

const managedForm = '/subscriptions/{sub-id}/resourcegroups/{group-name}/providers/microsoft.compute/disks/{disk-id}';
const blobForm = 'https://{account-name}.blob.core.windows.net/{container-name}/{disk-name}.vhd';
const azureDiskErrors: SourceRule = (source, field) => {
  const { kind, cachingMode } = source;
  const uri = textMember(source, 'diskURI');
  const errors: FieldError[] = [...requireAll('diskName', 'diskURI')(source, field)];
  if (typeof cachingMode === 'string' && !['None', 'ReadOnly', 'ReadWrite'].includes(cachingMode))
    errors.push(notSupported(`${field}.cachingMode`, cachingMode, ['None', 'ReadOnly', 'ReadWrite']));
  if (typeof kind !== 'string') return errors;
  if (!['Dedicated', 'Managed', 'Shared'].includes(kind))
    errors.push(notSupported(`${field}.kind`, kind, ['Dedicated', 'Managed', 'Shared']));
  if (kind === 'Managed' && !uri.startsWith('/subscriptions/'))
    errors.push(notSupported(`${field}.diskURI`, uri, [managedForm]));
  if (kind !== 'Managed' && !uri.startsWith('https://')) errors.push(notSupported(`${field}.diskURI`, uri, [blobForm]));
  return errors;
};

const hostPathTypes = [
  '',
  'BlockDevice',
  'CharDevice',
  'Directory',
  'DirectoryOrCreate',
  'File',
  'FileOrCreate',
  'Socket',
];
const hostPathErrors: SourceRule = (source, field) => {
  const [path, type] = [textMember(source, 'path'), source['type']];
  if (path === '') return [required(`${field}.path`)];
  return [
    ...backstepErrors(path, `${field}.path`),
    ...(typeof type === 'string' && !hostPathTypes.includes(type)
      ? [notSupported(`${field}.type`, type, hostPathTypes)]
      : []),
  ];
};

const storageOsErrors = (source: VolumeJson, field: string, persistent: boolean): readonly FieldError[] => {
  const [name, namespace] = [textMember(source, 'volumeName'), textMember(source, 'volumeNamespace')];
  return [
    ...(name === ''
      ? [required(`${field}.volumeName`)]
      : invalidAll(`${field}.volumeName`, name, checkDns1123Label(name))),
    ...(namespace === '' ? [] : invalidAll(`${field}.volumeNamespace`, namespace, checkDns1123Label(namespace))),
    ...secretRefErrors(source, field, persistent),
  ];
};

const monitorErrors: SourceRule = (source, field) =>
  listOf(source, 'monitors').length === 0 ? [required(`${field}.monitors`)] : [];

/** Returns the rules by field name. Sources that only pods or only PersistentVolumes have are added by the callers. */
export function sharedSourceRules(persistent: boolean): Readonly<Record<string, SourceRule>> {
  return {
    hostPath: hostPathErrors,
    gcePersistentDisk: (source, field) => {
      // Upstream's field name differs here.
      const path = field.replace(/gcePersistentDisk$/, 'persistentDisk');
      return [...requireAll('pdName')(source, path), ...partitionErrors(source, path)];
    },
    awsElasticBlockStore: (source, field) => [
      ...requireAll('volumeID')(source, field),
      ...partitionErrors(source, field),
    ],
    nfs: (source, field) => [
      ...requireAll('server', 'path')(source, field),
      ...(textMember(source, 'path').startsWith('/')
        ? []
        : [invalid(`${field}.path`, textMember(source, 'path'), 'must be an absolute path')]),
    ],
    iscsi: (source, field) => iscsiErrors(source, field, persistent),
    glusterfs: requireAll('endpoints', 'path'),
    flocker: flockerErrors,
    rbd: (source, field) => [...monitorErrors(source, field), ...requireAll('image')(source, field)],
    cinder: (source, field) => [
      ...requireAll('volumeID')(source, field),
      ...secretRefErrors(source, field, persistent),
    ],
    cephfs: monitorErrors,
    quobyte: quobyteErrors,
    fc: fcErrors,
    flexVolume: flexErrors,
    azureFile: requireAll('secretName', 'shareName'),
    vsphereVolume: requireAll('volumePath'),
    photonPersistentDisk: requireAll('pdID'),
    portworxVolume: requireAll('volumeID'),
    azureDisk: azureDiskErrors,
    storageos: (source, field) => storageOsErrors(source, field, persistent),
    scaleIO: requireAll('gateway', 'system', 'volumeName'),
  };
}

const portalNameMax = 64;

/**
 * Returns an error when volume name and portal are too long for an iSCSI initiator name; undefined when they fit or no
 * initiator name is set.
 */
export function portalProblem(
  name: string,
  iscsi: { readonly initiatorName?: string | undefined; readonly targetPortal: string } | undefined,
): string | undefined {
  return iscsi?.initiatorName === undefined || `${name}:${iscsi.targetPortal}`.length <= portalNameMax
    ? undefined
    : 'Total length of <volume name>:<iscsi.targetPortal> must be under 64 characters if iscsi.initiatorName is specified.';
}

/** Validates a path inside a volume. Names that begin with two dots are reserved for the kubelet. */
export function freePathErrors(path: string, field: string): readonly FieldError[] {
  const errors = localPathErrors(path, field);
  return path.startsWith('..') && !path.startsWith('../')
    ? [...errors, invalid(field, path, "must not start with '..'")]
    : errors;
}
