import type { JsonObject } from '../../../base/json.ts';
import type { PersistentVolume, PersistentVolumeSpec, VolumeNodeAffinity } from '../../../generated/types/core-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf, stringAt } from '../../columns.ts';
import {
  forbidden,
  immutable,
  invalid,
  invalidAll,
  notSupported,
  optionalOneOf,
  required,
  toleratingOld,
} from '../../field-errors.ts';
import { checkDns1123Label, checkDns1123Subdomain } from '../../names.ts';
import { isNegativeQuantity, isZeroQuantity, quantityToNumber, validatedAmount } from '../../quantity.ts';
import { setAbsent, strategy, mapMember } from '../../strategy.ts';
import { membersDiff, structValue } from '../../struct-text.ts';
import { accessModeErrors } from './claim-validation.ts';
import { backstepErrors } from './container-validation.ts';
import { driverErrors } from './driver-name.ts';
import { nodeLabelSuccessor, nodeTermWarnings } from './node-label-warnings.ts';
import { classAdvice, classAnnotation, shortAccessModes, storageClassOf } from './persistent-volume-claim.ts';
import { nodeSelectorErrors } from './scheduling-validation.ts';
import {
  requireAll,
  portalProblem,
  sharedSourceRules,
  textMember,
  type SourceRule,
  type VolumeJson,
} from './volume-sources.ts';
import { retiredSourceWarnings } from './volume-warnings.ts';
import { sameTyped } from '../../../base/same-json.ts';

function defaults(object: JsonObject): JsonObject {
  const withSpec = mapMember(object, 'spec', (spec) =>
    mapMember(
      setAbsent(spec, { persistentVolumeReclaimPolicy: 'Retain', volumeMode: 'Filesystem' }),
      'hostPath',
      (path) => setAbsent(path, { type: '' }),
    ),
  );
  return { ...withSpec, status: setAbsent(withSpec['status'] as JsonObject | undefined, { phase: 'Pending' }) };
}

const secretErrors = (source: VolumeJson, field: string): readonly FieldError[] =>
  ['controllerPublishSecretRef', 'controllerExpandSecretRef', 'nodePublishSecretRef', 'nodeExpandSecretRef'].flatMap(
    (key): readonly FieldError[] => {
      const ref = source[key] as VolumeJson | undefined;
      if (ref === undefined) return [];
      const part = (name: string, check: (value: string) => readonly string[]): readonly FieldError[] => {
        const value = textMember(ref, name);
        return value === ''
          ? [required(`${field}.${key}.${name}`)]
          : invalidAll(`${field}.${key}.${name}`, value, check(value));
      };
      return [...part('name', checkDns1123Subdomain), ...part('namespace', checkDns1123Label)];
    },
  );

const shared = sharedSourceRules(true);

/** In upstream's order of validation. */
const sourceRules: Readonly<Record<string, SourceRule>> = {
  ...Object.fromEntries(
    [
      'hostPath',
      'gcePersistentDisk',
      'awsElasticBlockStore',
      'glusterfs',
      'flocker',
      'nfs',
      'rbd',
      'quobyte',
      'cephfs',
      'iscsi',
      'cinder',
      'fc',
      'flexVolume',
      'azureFile',
      'vsphereVolume',
      'photonPersistentDisk',
      'portworxVolume',
      'azureDisk',
      'scaleIO',
    ].map((name) => [name, shared[name] ?? ((): readonly FieldError[] => [])]),
  ),
  glusterfs: (source, field) => {
    const namespace = source['endpointsNamespace'];
    const path = `${field}.endpointsNamespace`;
    const named =
      namespace === ''
        ? [invalid(path, '', 'if the endpointnamespace is set, it must be a valid namespace name')]
        : invalidAll(path, namespace, checkDns1123Label(String(namespace)));
    return [...requireAll('endpoints', 'path')(source, field), ...(namespace === undefined ? [] : named)];
  },
  azureFile: (source, field) => [
    ...requireAll('secretName', 'shareName')(source, field),
    ...(source['secretNamespace'] === '' ? [required(`${field}.secretNamespace`)] : []),
  ],
  local: (source, field) =>
    textMember(source, 'path') === ''
      ? [required(`${field}.path`)]
      : backstepErrors(textMember(source, 'path'), `${field}.path`),
  storageos: shared['storageos'] ?? ((): readonly FieldError[] => []),
  csi: (source, field) => [
    ...driverErrors(textMember(source, 'driver'), `${field}.driver`),
    ...requireAll('volumeHandle')(source, field),
    ...secretErrors(source, field),
  ],
};

function sourceErrors(spec: PersistentVolumeSpec, path: string, name: string): readonly FieldError[] {
  const sources = spec as VolumeJson;
  const errors: FieldError[] = [];
  let found = 0;
  for (const [kind, rule] of Object.entries(sourceRules)) {
    const source = Object.hasOwn(sources, kind) ? sources[kind] : undefined;
    if (source === undefined) continue;
    if (found++ > 0 && kind !== 'flexVolume')
      errors.push(
        forbidden(`${path}.${kind === 'cephfs' ? 'cephFS' : kind}`, 'may not specify more than 1 volume type'),
      );
    else {
      errors.push(...rule(source as VolumeJson, `${path}.${kind}`));
      if (kind === 'iscsi') errors.push(...portalErrors(spec, path, name));
      if (kind === 'local' && spec.nodeAffinity === undefined)
        errors.push(required(`${path}.nodeAffinity`, 'Local volume requires node affinity'));
    }
  }
  if (found === 0) errors.push(required(path, 'must specify a volume type'));
  return errors;
}

function portalErrors({ iscsi }: PersistentVolumeSpec, path: string, name: string): readonly FieldError[] {
  const problem = portalProblem(name, iscsi);
  return problem === undefined ? [] : [invalid(`${path}.iscsi.targetportal`, iscsi?.targetPortal, problem)];
}

function capacityErrors(capacity: Readonly<Record<string, string>> | undefined): readonly FieldError[] {
  const errors: FieldError[] = [];
  const names = Object.keys(capacity ?? {});
  if (names.length === 0) errors.push(required('spec.capacity'));
  if (names.length !== 1 || names[0] !== 'storage')
    errors.push(notSupported('spec.capacity', capacity ?? null, ['storage']));
  for (const name of names) {
    const value = capacity?.[name] ?? '0';
    if (validatedAmount(value, 0) < 0)
      errors.push(
        invalid(`spec.capacity[${name}]`, Math.ceil(quantityToNumber(value)), 'must be a valid resource quantity'),
      );
    if (isZeroQuantity(value) || isNegativeQuantity(value))
      errors.push(invalid(`spec.capacity[${name}]`, value, 'must be greater than zero'));
  }
  return errors;
}

function modeErrors(spec: PersistentVolumeSpec, path: string): readonly FieldError[] {
  const modes: readonly string[] = spec.accessModes ?? [];
  return modes.length === 0 ? [required(`${path}.accessModes`)] : accessModeErrors(modes, `${path}.accessModes`);
}

function classErrors(spec: PersistentVolumeSpec, path: string): readonly FieldError[] {
  const name = spec.volumeAttributesClassName;
  if (name === undefined) return [];
  const field = `${path}.volumeAttributesClassName`;
  return [
    ...(name === ''
      ? [required(field, 'an empty string is disallowed')]
      : invalidAll(field, name, checkDns1123Subdomain(name))),
    ...(spec.csi === undefined
      ? [required(`${path}.csi`, 'has to be specified when using volumeAttributesClassName')]
      : []),
  ];
}

/**
 * Validates the inline volume of a VolumeAttachment: it must be of CSI and must not have fields that bind a volume to a
 * claim.
 */
export function inlineVolumeErrors(spec: PersistentVolumeSpec, path: string): readonly FieldError[] {
  const context = 'in the context of inline volumes';
  const unwanted = (name: 'claimRef' | 'capacity' | 'nodeAffinity' | 'storageClassName'): readonly FieldError[] => {
    const value = spec[name];
    const empty =
      value === undefined ||
      value === '' ||
      (typeof value === 'object' && Object.keys(value).length === 0 && name === 'capacity');
    return empty ? [] : [forbidden(`${path}.${name}`, `may not be specified ${context}`)];
  };
  const { persistentVolumeReclaimPolicy: policy, volumeMode } = spec;
  return [
    ...unwanted('claimRef'),
    ...unwanted('capacity'),
    ...(spec.csi === undefined ? [required(`${path}.csi`, `has to be specified ${context}`)] : []),
    ...modeErrors(spec, path),
    ...(policy !== undefined && policy !== 'Retain'
      ? [forbidden(`${path}.persistentVolumeReclaimPolicy`, `may only be Retain ${context}`)]
      : []),
    ...unwanted('nodeAffinity'),
    ...sourceErrors(spec, path, ''),
    ...unwanted('storageClassName'),
    ...(volumeMode !== undefined && volumeMode !== 'Filesystem'
      ? [forbidden(`${path}.volumeMode`, `may not specify volumeMode other than Filesystem ${context}`)]
      : []),
  ];
}

/** Reports whether a path refers to the root directory, for example `/a/..`. */
function isRoot(path: string): boolean {
  const steps = path.split('/').filter((step) => step !== '' && step !== '.');
  return path.startsWith('/') && steps.reduce((depth, step) => Math.max(0, depth + (step === '..' ? -1 : 1)), 0) === 0;
}

function validate(object: PersistentVolume): readonly FieldError[] {
  const { spec } = object;
  const policy: string | undefined = spec.persistentVolumeReclaimPolicy;
  const errors: FieldError[] = [
    ...modeErrors(spec, 'spec'),
    ...capacityErrors(spec.capacity as Readonly<Record<string, string>> | undefined),
  ];
  errors.push(...optionalOneOf('spec.persistentVolumeReclaimPolicy', policy, ['Delete', 'Recycle', 'Retain']));
  if (spec.nodeAffinity !== undefined) {
    errors.push(
      ...(spec.nodeAffinity.required === undefined
        ? [required('spec.nodeAffinity.required', 'must specify required node constraints')]
        : nodeSelectorErrors(spec.nodeAffinity.required, 'spec.nodeAffinity.required')),
    );
  }
  errors.push(...sourceErrors(spec, 'spec', nameOf(object)));
  if (isRoot(spec.hostPath?.path ?? '') && policy === 'Recycle')
    errors.push(forbidden('spec.persistentVolumeReclaimPolicy', "may not be 'recycle' for a hostPath mount of '/'"));
  if ((spec.storageClassName ?? '') !== '')
    errors.push(
      ...invalidAll('spec.storageClassName', spec.storageClassName, checkDns1123Subdomain(spec.storageClassName ?? '')),
    );
  return [
    ...errors,
    ...optionalOneOf('spec.volumeMode', spec.volumeMode, ['Block', 'Filesystem']),
    ...classErrors(spec, 'spec'),
  ];
}

const optionsAnnotation = 'volume.beta.kubernetes.io/mount-options';
const withOptions = [
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'glusterfs',
  'nfs',
  'rbd',
  'quobyte',
  'iscsi',
  'cinder',
  'cephfs',
  'azureFile',
  'vsphereVolume',
  'azureDisk',
  'photonPersistentDisk',
];

/** Only some volume types support the deprecated annotation. */
function optionErrors(object: PersistentVolume): readonly FieldError[] {
  const { metadata, spec } = object;
  return metadata.annotations?.[optionsAnnotation] === undefined || withOptions.some((name) => name in spec)
    ? []
    : [forbidden(`metadata.annotations.${optionsAnnotation}`, 'may not specify mount options for this volume type')];
}

/** The volume sources, in the order of upstream's Go type. */
const sourceMembers = [
  'gcePersistentDisk',
  'awsElasticBlockStore',
  'hostPath',
  'glusterfs',
  'nfs',
  'rbd',
  'quobyte',
  'iscsi',
  'flexVolume',
  'cinder',
  'cephfs',
  'fc',
  'flocker',
  'azureFile',
  'vsphereVolume',
  'azureDisk',
  'photonPersistentDisk',
  'portworxVolume',
  'scaleIO',
  'local',
  'storageos',
  'csi',
];

/** Returns the old affinity with deprecated labels renamed where the new affinity has their replacement. */
function withNewLabels(before: VolumeNodeAffinity, next: VolumeNodeAffinity | undefined): unknown {
  const nodeSelectorTerms = before.required?.nodeSelectorTerms?.map((term, index) => ({
    ...term,
    matchExpressions: term.matchExpressions?.map((expression, place) => {
      const key = next?.required?.nodeSelectorTerms?.[index]?.matchExpressions?.[place]?.key;
      return key !== undefined && key === nodeLabelSuccessor(expression.key) ? { ...expression, key } : expression;
    }),
  }));
  return { required: { nodeSelectorTerms } };
}

function validateUpdate(object: PersistentVolume, old: PersistentVolume): readonly FieldError[] {
  const next = object.spec;
  const before = old.spec;
  // An update may add a secret for expansion.
  const addsSecret =
    before.csi !== undefined && before.csi.controllerExpandSecretRef === undefined && next.csi !== undefined;
  const compared = addsSecret ? { ...next, csi: { ...next.csi, controllerExpandSecretRef: undefined } } : next;
  const difference = membersDiff('io.k8s.api.core.v1.PersistentVolumeSpec', sourceMembers, before, compared);
  return [
    // Upstream validates an updated volume twice.
    ...validate(object),
    ...optionErrors(object),
    ...validate(object),
    ...(difference === ''
      ? []
      : [
          forbidden(
            'spec.persistentvolumesource',
            `spec.persistentvolumesource is immutable after creation\n${difference}`,
          ),
        ]),
    ...immutable('volumeMode', next.volumeMode, before.volumeMode),
    ...(before.nodeAffinity === undefined ||
    sameTyped(next.nodeAffinity, withNewLabels(before.nodeAffinity, next.nodeAffinity))
      ? []
      : [
          invalid(
            'nodeAffinity',
            next.nodeAffinity === undefined
              ? null
              : structValue('io.k8s.api.core.v1.VolumeNodeAffinity', next.nodeAffinity),
            'field is immutable, except for updating from beta label to GA',
          ),
        ]),
    ...(before.volumeAttributesClassName !== undefined && next.volumeAttributesClassName === undefined
      ? [forbidden('spec.volumeAttributesClassName', 'update from non-nil value to nil is forbidden')]
      : []),
  ];
}

const oldAnnotations: Readonly<Record<string, string>> = {
  [classAnnotation]: classAdvice,
  [optionsAnnotation]: 'deprecated since v1.31; use "mountOptions" attribute instead',
};

function warnings(object: PersistentVolume): readonly string[] {
  const { metadata, spec } = object;
  return [
    ...Object.entries(oldAnnotations).flatMap(([key, advice]) =>
      metadata.annotations?.[key] === undefined ? [] : [`metadata.annotations[${key}]: ${advice}`],
    ),
    ...(spec.persistentVolumeReclaimPolicy === 'Recycle'
      ? [
          'spec.persistentVolumeReclaimPolicy: The Recycle reclaim policy is deprecated. Instead, the recommended approach is to use dynamic provisioning.',
        ]
      : []),
    ...(spec.nodeAffinity?.required?.nodeSelectorTerms ?? []).flatMap((term, index) =>
      nodeTermWarnings(term, `spec.nodeAffinity.required.nodeSelectorTerms[${String(index)}]`),
    ),
    ...retiredSourceWarnings(spec, 'spec', true),
  ];
}

export const persistentVolume = behaviorFor<PersistentVolume>({
  ...strategy({ status: true, initialStatus: { phase: 'Pending' } }),
  allowUnconditionalUpdate: true,
  defaults,
  validate: (object) => [...validate(object), ...optionErrors(object)],
  validateUpdate: toleratingOld(validateUpdate, /^spec\.nodeAffinity\.required\..*\.values\[\d+\]$/),
  warnings,
  columns: columnsOf(
    'Name',
    'Capacity',
    'Access Modes',
    'Reclaim Policy',
    'Status',
    'Claim',
    'StorageClass',
    'VolumeAttributesClass',
    'Reason',
    'Age',
    '*VolumeMode',
  ),
  row: (object, nowMs) => {
    const { metadata, spec, status } = object;
    const claim = spec.claimRef === undefined ? '' : `${spec.claimRef.namespace ?? ''}/${spec.claimRef.name ?? ''}`;
    return {
      cells: [
        nameOf(object),
        spec.capacity?.['storage'] ?? '0',
        shortAccessModes(spec.accessModes),
        spec.persistentVolumeReclaimPolicy ?? '',
        metadata.deletionTimestamp === undefined ? (status?.phase ?? '') : 'Terminating',
        claim,
        storageClassOf(object),
        spec.volumeAttributesClassName ?? '<unset>',
        stringAt(object, 'status', 'reason'),
        age(object, nowMs),
        spec.volumeMode ?? '<unset>',
      ],
    };
  },
  selectableFields: (object) => ({ name: nameOf(object) }),
});
