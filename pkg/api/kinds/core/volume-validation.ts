/** Validation of a pod's volumes: each has exactly one source, which is validated by its type. */
import { isJsonNumber, type JsonObject } from '../../../base/json.ts';
import type {
  DownwardAPIVolumeFile,
  KeyToPath,
  PodSpec,
  Volume,
  VolumeProjection,
} from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { duplicate, forbidden, invalid, invalidAll, oneOf, required } from '../../field-errors.ts';
import { checkDns1123Label, checkDns1123Subdomain } from '../../names.ts';
import { isNegativeQuantity } from '../../quantity.ts';
import { fieldRefErrors, localPathErrors, resourceFieldRefErrors } from './container-validation.ts';
import { podCertificateSourceErrors, trustBundleSourceErrors } from './certificate-projections.ts';
import { templateMetaErrors, validateClaimSpec } from './claim-validation.ts';
import { driverErrors } from './driver-name.ts';
import { idErrors } from './security-validation.ts';
import {
  freePathErrors,
  requireAll,
  portalProblem,
  sharedSourceRules,
  textMember,
  type SourceRule,
  type VolumeJson,
} from './volume-sources.ts';
import type { PodOptions } from './pod-options.ts';

type Json = VolumeJson;

const modeMessage = 'must be a number between 0 and 0777 (octal), both inclusive';
const modeErrors = (mode: unknown, field: string): readonly FieldError[] =>
  typeof mode === 'number' && (mode > 0o777 || mode < 0) ? [invalid(field, mode, modeMessage)] : [];

/** Validates the permissions and the owner that a volume's files have by default. */
const fileDefaultErrors: SourceRule = (source, field) => [
  ...modeErrors(source['defaultMode'], `${field}.defaultMode`),
  ...idErrors(source['defaultUser'] as number | undefined, `${field}.defaultUser`),
];

function keyToPathErrors({ key = '', path = '', mode, user }: KeyToPath, field: string): readonly FieldError[] {
  return [
    ...(key === '' ? [required(`${field}.key`)] : []),
    ...(path === '' ? [required(`${field}.path`)] : freePathErrors(path, `${field}.path`)),
    ...modeErrors(mode, `${field}.mode`),
    ...idErrors(user, `${field}.user`),
  ];
}

const itemsOf = (source: Json): readonly KeyToPath[] => (source['items'] ?? []) as readonly KeyToPath[];
const itemErrors = (source: Json, field: string): readonly FieldError[] =>
  itemsOf(source).flatMap((item, index) => keyToPathErrors(item, `${field}.items[${String(index)}]`));

const downwardFields = [
  'metadata.annotations',
  'metadata.labels',
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
];

/** The field of these errors is the list and not the item, as in upstream. */
function downwardItemErrors(
  { path = '', fieldRef, resourceFieldRef, mode, user }: DownwardAPIVolumeFile,
  field: string,
): readonly FieldError[] {
  const errors: FieldError[] = [...(path === '' ? [required(`${field}.path`)] : freePathErrors(path, `${field}.path`))];
  if (fieldRef !== undefined) {
    errors.push(...fieldRefErrors(fieldRef as never, `${field}.fieldRef`, downwardFields));
    if (resourceFieldRef !== undefined)
      errors.push(invalid(field, 'resource', 'fieldRef and resourceFieldRef can not be specified simultaneously'));
  } else if (resourceFieldRef !== undefined)
    errors.push(...resourceFieldRefErrors(resourceFieldRef as never, `${field}.resourceFieldRef`, true));
  else errors.push(required(field, 'one of fieldRef and resourceFieldRef is required'));
  return [...errors, ...modeErrors(mode, `${field}.mode`), ...idErrors(user, `${field}.user`)];
}

const downwardItemsOf = (source: Json): readonly DownwardAPIVolumeFile[] =>
  (source['items'] ?? []) as readonly DownwardAPIVolumeFile[];

/** Validates a volume with files of several sources, whose paths must be unique. */
function projectedErrors(source: Json, field: string): readonly FieldError[] {
  const taken = new Set<string>();
  const claim = (path: string, shown = path): readonly FieldError[] => {
    const again = path !== '' && taken.has(path);
    taken.add(path);
    return again ? [invalid(field, shown, 'conflicting duplicate paths')] : [];
  };
  return [
    ...fileDefaultErrors(source, field),
    ...((source['sources'] ?? []) as readonly Json[]).flatMap((part, index): readonly FieldError[] => {
      const path = `${field}.sources[${String(index)}]`;
      const errors: FieldError[] = [];
      for (const kind of ['secret', 'configMap'] as const) {
        const inner = part[kind] as Json | undefined;
        if (inner === undefined) continue;
        errors.push(...requireAll('name')(inner, `${path}.${kind}`));
        itemsOf(inner).forEach((item, place) =>
          errors.push(
            ...keyToPathErrors(item, `${path}.${kind}.items[${String(place)}]`),
            ...claim(item.path ?? '', textMember(inner, 'name')),
          ),
        );
      }
      for (const item of downwardItemsOf((part['downwardAPI'] ?? {}) as Json))
        errors.push(...downwardItemErrors(item, `${path}.downwardAPI`), ...claim(item.path ?? '', item.path ?? ''));
      if (part['serviceAccountToken'] !== undefined)
        errors.push(...tokenErrors(part['serviceAccountToken'] as Json, `${path}.serviceAccountToken`, field));
      const { clusterTrustBundle, podCertificate, serviceAccountToken }: VolumeProjection = part;
      if (clusterTrustBundle !== undefined)
        errors.push(...trustBundleSourceErrors(clusterTrustBundle, `${path}.clusterTrustBundle`, claim));
      if (podCertificate !== undefined)
        errors.push(...podCertificateSourceErrors(podCertificate, `${path}.podCertificate`, claim));
      for (const [kind, files] of Object.entries({ serviceAccountToken, clusterTrustBundle, podCertificate })) {
        errors.push(...idErrors(files?.user, `${path}.${kind}.user`));
      }
      if (Object.keys(part).length > 1)
        errors.push(forbidden(path, 'may not specify more than 1 volume type per source'));
      return errors;
    }),
  ];
}

/** Upstream reports the path of a token without the source that contains it. */
function tokenErrors(token: Json, path: string, field: string): readonly FieldError[] {
  const seconds = token['expirationSeconds'];
  const errors: FieldError[] = [];
  if (isJsonNumber(seconds) && seconds < 600)
    errors.push(invalid(`${path}.expirationSeconds`, seconds, 'may not specify a duration less than 10 minutes'));
  if (isJsonNumber(seconds) && seconds > 2 ** 32)
    errors.push(invalid(`${path}.expirationSeconds`, seconds, 'may not specify a duration larger than 2^32 seconds'));
  return [
    ...errors,
    ...(textMember(token, 'path') === ''
      ? [required(`${field}.path`)]
      : freePathErrors(textMember(token, 'path'), `${field}.path`)),
  ];
}

function emptyDirErrors({ sizeLimit, mode }: Json, field: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (typeof sizeLimit === 'string' && isNegativeQuantity(sizeLimit)) {
    errors.push(forbidden(`${field}.sizeLimit`, 'SizeLimit field must be a valid resource quantity'));
  }
  if (typeof mode === 'number' && (mode < 0 || mode > 0o1777)) {
    errors.push(invalid(`${field}.mode`, mode, 'must be a number between 0 and 01777 (octal), both inclusive'));
  }
  return errors;
}

/** Rules by source. A source without an entry is validated only by the schema. */
const sourceRules: Readonly<Record<string, SourceRule>> = {
  ...sharedSourceRules(false),
  emptyDir: emptyDirErrors,
  gitRepo: (source, field) => [
    ...requireAll('repository')(source, field),
    ...localPathErrors(textMember(source, 'directory'), `${field}.directory`),
  ],
  secret: (source, field) => [
    ...requireAll('secretName')(source, field),
    ...fileDefaultErrors(source, field),
    ...itemErrors(source, field),
  ],
  configMap: (source, field) => [
    ...requireAll('name')(source, field),
    ...fileDefaultErrors(source, field),
    ...itemErrors(source, field),
  ],
  downwardAPI: (source, field) => [
    ...fileDefaultErrors(source, field),
    ...downwardItemsOf(source).flatMap((item) => downwardItemErrors(item, field)),
  ],
  projected: projectedErrors,
  persistentVolumeClaim: requireAll('claimName'),
  csi: (source, field) => {
    const ref = source['nodePublishSecretRef'] as VolumeJson | undefined;
    const name = ref === undefined ? '' : textMember(ref, 'name');
    const named =
      name === ''
        ? [required(`${field}.nodePublishSecretRef.name`)]
        : invalidAll(`${field}.name`, name, checkDns1123Subdomain(name));
    return [...driverErrors(textMember(source, 'driver'), `${field}.driver`), ...(ref === undefined ? [] : named)];
  },
  ephemeral: ephemeralErrors,
  image: (source, field) => [...requireAll('reference')(source, field), ...pullPolicyErrors(source, field)],
};

const pullPolicyErrors: SourceRule = (source, field) =>
  oneOf(`${field}.pullPolicy`, source['pullPolicy'] as string | undefined, ['Always', 'IfNotPresent', 'Never']);

const rulesWithOptionalReference: typeof sourceRules = { ...sourceRules, image: pullPolicyErrors };

function ephemeralErrors(source: VolumeJson, field: string): readonly FieldError[] {
  const template = source['volumeClaimTemplate'] as
    | { readonly metadata?: JsonObject; readonly spec?: object }
    | undefined;
  if (template === undefined) return [required(`${field}.volumeClaimTemplate`)];
  const path = `${field}.volumeClaimTemplate`;
  return [
    ...templateMetaErrors(template.metadata, `${path}.metadata`),
    ...validateClaimSpec((template.spec ?? {}) as never, `${path}.spec`),
  ];
}

/** In upstream's order of validation. */
const sourceOrder = [
  'emptyDir',
  'hostPath',
  'gitRepo',
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'secret',
  'nfs',
  'iscsi',
  'glusterfs',
  'flocker',
  'persistentVolumeClaim',
  'rbd',
  'cinder',
  'cephfs',
  'quobyte',
  'downwardAPI',
  'fc',
  'flexVolume',
  'configMap',
  'azureFile',
  'vsphereVolume',
  'photonPersistentDisk',
  'portworxVolume',
  'azureDisk',
  'storageos',
  'projected',
  'scaleIO',
  'csi',
  'ephemeral',
  'image',
];

/** Upstream spells these two differently in errors about a second source. */
const secondNames: Readonly<Record<string, string>> = { cephfs: 'cephFS', downwardAPI: 'downwarAPI' };

function sourceErrors(volume: Volume, field: string, rules: typeof sourceRules): readonly FieldError[] {
  const sources = volume as Json;
  const errors: FieldError[] = [];
  let found = 0;
  for (const name of sourceOrder) {
    const source = Object.hasOwn(sources, name) ? sources[name] : undefined;
    if (source === undefined || source === null) continue;
    if (found++ > 0)
      errors.push(forbidden(`${field}.${secondNames[name] ?? name}`, 'may not specify more than 1 volume type'));
    else errors.push(...(rules[name]?.(source as Json, `${field}.${name}`) ?? []));
  }
  if (found === 0) errors.push(required(field, 'must specify a volume type'));
  return errors;
}

/** Validates names of volumes that become part of longer names. */
function volumeNameErrors(volume: Volume, field: string, podName: string): readonly FieldError[] {
  const { iscsi, ephemeral, name } = volume;
  if (ephemeral !== undefined && podName !== '' && name !== '') {
    const claim = `${podName}-${name}`;
    return checkDns1123Subdomain(claim).map((message) =>
      invalid(`${field}.name`, name, `PVC name ${JSON.stringify(claim)}: ${message}`),
    );
  }
  const problem = portalProblem(name, iscsi);
  return problem === undefined ? [] : [invalid(`${field}.name`, name, problem)];
}

/**
 * Validates volumes and returns the valid ones by name, which containers can mount. Without `pod`, the volumes are
 * those of a template.
 */
export function validateVolumes(
  spec: PodSpec,
  field: string,
  { features, allowsEmptyImageReference }: PodOptions,
  pod?: { readonly name?: string | undefined },
): { readonly volumes: ReadonlyMap<string, object>; readonly errors: readonly FieldError[] } {
  const podName = pod?.name ?? '';
  const isReferenceOptional = allowsEmptyImageReference || (pod === undefined && !features.atLeast('1.37'));
  const volumes = new Map<string, object>();
  const errors: FieldError[] = [];
  const created = new Set(
    podName === ''
      ? []
      : (spec.volumes ?? []).filter(({ ephemeral }) => ephemeral !== undefined).map(({ name }) => `${podName}-${name}`),
  );
  (spec.volumes ?? []).forEach((volume, index) => {
    const path = `${field}.volumes[${String(index)}]`;
    const own: FieldError[] = [
      ...sourceErrors(volume, path, isReferenceOptional ? rulesWithOptionalReference : sourceRules),
      ...volumeNameErrors(volume, path, podName),
    ];
    if (volume.name === '') own.push(required(`${path}.name`));
    else own.push(...invalidAll(`${path}.name`, volume.name, checkDns1123Label(volume.name)));
    if (volumes.has(volume.name)) own.push(duplicate(`${path}.name`, volume.name));
    if (own.length === 0) volumes.set(volume.name, volume);
    errors.push(...own);
    const claim = volume.persistentVolumeClaim?.claimName;
    if (claim !== undefined && created.has(claim))
      errors.push(
        invalid(
          `${path}.persistentVolumeClaim.claimName`,
          claim,
          'must not reference a PVC that gets created for an ephemeral volume',
        ),
      );
  });
  return { volumes, errors };
}
