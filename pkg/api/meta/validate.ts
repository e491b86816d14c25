/** Validation of ObjectMeta for every kind. The registry calls it before the kind's own `validate`. */
import type { JsonObject } from '../../base/json.ts';
import type { FieldError } from '../behavior.ts';
import { forbidden, immutable, invalid, invalidAll, required, tooLong } from '../field-errors.ts';
import {
  type NameCheck,
  checkConfigKey,
  checkDns1123Label,
  checkDns1123Subdomain,
  checkLabelKey,
  checkLabelValue,
  checkPathSegment,
  checkQualifiedName,
} from '../names.ts';
import { byteLength, quoteAsGo } from '../text.ts';
import type { ObjectMeta, OwnerReference } from '../../generated/types/meta-v1.ts';
import { metadataOf, splitApiVersion } from './accessors.ts';
import { checkIpStrict } from '../addresses.ts';

export const annotationsBytesMax = 262_144;

/** Name checks of the kinds whose names are not DNS subdomains. */
const nameChecks: Readonly<Record<string, NameCheck>> = {
  '/Namespace': checkDns1123Label,
  '/Service': checkDns1123Label,
  'apps/StatefulSet': checkDns1123Label,
  // Upstream has no rule for names of these two; they only have to fit into a URL path.
  '/Event': checkPathSegment,
  'policy/PodDisruptionBudget': checkPathSegment,
  'rbac.authorization.k8s.io/Role': checkPathSegment,
  'rbac.authorization.k8s.io/RoleBinding': checkPathSegment,
  'rbac.authorization.k8s.io/ClusterRole': checkPathSegment,
  'rbac.authorization.k8s.io/ClusterRoleBinding': checkPathSegment,
  'certificates.k8s.io/CertificateSigningRequest': checkPathSegment,
  'apiregistration.k8s.io/APIService': checkPathSegment,
  'networking.k8s.io/IPAddress': checkIpStrict,
  'coordination.k8s.io/LeaseCandidate': checkConfigKey,
  'flowcontrol.apiserver.k8s.io/FlowSchema': checkDns1123Subdomain,
  'certificates.k8s.io/ClusterTrustBundle': () => [],
};

export function nameCheckOf(group: string, kind: string): NameCheck {
  const key = `${group}/${kind}`;
  return Object.hasOwn(nameChecks, key) ? (nameChecks[key] ?? checkDns1123Subdomain) : checkDns1123Subdomain;
}

export interface MetaScope {
  readonly group: string;
  readonly kind: string;
  readonly namespaced: boolean;
  /** Replaces the check of the kind. */
  readonly checkName?: NameCheck | undefined;
}

/** Validates the metadata of a new object, after a generated name was set. */
export function validateObjectMeta(object: JsonObject, scope: MetaScope): readonly FieldError[] {
  const metadata = metadataOf(object) as ObjectMeta;
  const generation = metadata.generation ?? 0;
  return [
    ...nameErrors(metadata, scope),
    ...(generation < 0 ? [invalid('metadata.generation', generation, 'must be greater than or equal to 0')] : []),
    ...bodyErrors(metadata),
    ...finalizerErrors(metadata.finalizers ?? []),
  ];
}

function nameErrors(metadata: ObjectMeta, scope: MetaScope): readonly FieldError[] {
  const check = scope.checkName ?? nameCheckOf(scope.group, scope.kind);
  const { name = '', generateName = '', namespace = '' } = metadata;
  const errors: FieldError[] = [];
  // A prefix of a path segment can be a dot, except in RBAC.
  const isSegment = check === checkPathSegment && scope.group !== 'rbac.authorization.k8s.io';
  const sample = isSegment ? `${generateName}a` : maskTrailingDash(generateName);
  if (generateName !== '') errors.push(...invalidAll('metadata.generateName', generateName, check(sample)));
  if (name === '') errors.push(required('metadata.name', 'name or generateName is required'));
  else errors.push(...invalidAll('metadata.name', name, check(name)));
  if (scope.namespaced) {
    if (namespace === '') errors.push(required('metadata.namespace'));
    else errors.push(...invalidAll('metadata.namespace', namespace, checkDns1123Label(namespace)));
  } else if (namespace !== '') errors.push(forbidden('metadata.namespace', 'not allowed on this type'));
  return errors;
}

/**
 * Makes a prefix that ends with a dash a complete name, because the generated suffix follows the dash. The result is one
 * character shorter, as upstream: a prefix may exceed the longest name by its dash.
 */
export function maskTrailingDash(prefix: string): string {
  return prefix.length > 1 && prefix.endsWith('-') ? `${prefix.slice(0, -2)}a` : prefix;
}

function bodyErrors(metadata: ObjectMeta): readonly FieldError[] {
  return [
    ...validateLabels('metadata.labels', metadata.labels),
    ...validateAnnotations('metadata.annotations', metadata.annotations),
    ...ownerReferenceErrors(metadata.ownerReferences ?? []),
  ];
}

export function validateLabels(
  field: string,
  labels: Readonly<Record<string, string>> | undefined,
): readonly FieldError[] {
  return Object.entries(labels ?? {}).flatMap(([key, value]) => [
    ...invalidAll(field, key, checkLabelKey(key)),
    ...invalidAll(field, value, checkLabelValue(value)),
  ]);
}

export function validateAnnotations(
  field: string,
  annotations: Readonly<Record<string, string>> | undefined,
): readonly FieldError[] {
  let size = 0;
  const errors: FieldError[] = [];
  for (const [key, value] of Object.entries(annotations ?? {})) {
    // Keys may have upper-case letters, also in the prefix.
    errors.push(...invalidAll(field, key, checkQualifiedName(key.toLowerCase())));
    size += byteLength(key) + byteLength(value);
  }
  if (size > annotationsBytesMax) errors.push(tooLong(field, annotationsBytesMax));
  return errors;
}

function ownerReferenceErrors(references: readonly OwnerReference[]): readonly FieldError[] {
  const field = 'metadata.ownerReferences';
  const errors: FieldError[] = [];
  let controller: OwnerReference | undefined;
  for (const reference of references) {
    const { group, version } = splitApiVersion(reference.apiVersion);
    if (version === '' || version.includes('/'))
      errors.push(invalid(`${field}.apiVersion`, reference.apiVersion, 'version must not be empty'));
    if (reference.kind === '') errors.push(invalid(`${field}.kind`, reference.kind, 'must not be empty'));
    if (reference.name === '') errors.push(invalid(`${field}.name`, reference.name, 'must not be empty'));
    if (reference.uid === '') errors.push(invalid(`${field}.uid`, reference.uid, 'must not be empty'));
    if (group === '' && version === 'v1' && reference.kind === 'Event') {
      errors.push(invalid(field, reference, '/v1, Kind=Event is disallowed from being an owner'));
    }
    if (reference.controller === true) {
      if (controller !== undefined) {
        errors.push(
          invalid(
            field,
            references,
            `Only one reference can have Controller set to true. Found "true" in references for ${controller.kind}/${controller.name} and ${reference.kind}/${reference.name}`,
          ),
        );
      }
      controller = reference;
    }
  }
  return errors;
}

function finalizerErrors(finalizers: readonly string[]): readonly FieldError[] {
  const field = 'metadata.finalizers';
  const both = finalizers.includes('orphan') && finalizers.includes('foregroundDeletion');
  return [
    ...finalizers.flatMap((finalizer) => invalidAll(field, finalizer, checkQualifiedName(finalizer))),
    ...(both ? [invalid(field, finalizers, 'finalizer orphan and foregroundDeletion cannot be both set')] : []),
  ];
}

const standardFinalizers = new Set(['kubernetes', 'orphan', 'foregroundDeletion']);

/**
 * Returns an error for every finalizer without a domain prefix. Most built-in kinds have this rule; custom resources do
 * not.
 */
export function unqualifiedFinalizerErrors(object: JsonObject): readonly FieldError[] {
  return ((metadataOf(object) as ObjectMeta).finalizers ?? []).flatMap((finalizer, index) =>
    finalizer.includes('/') || standardFinalizers.has(finalizer)
      ? []
      : [
          invalid(
            `metadata.finalizers[${String(index)}]`,
            finalizer,
            'name is neither a standard finalizer name nor is it fully qualified',
          ),
        ],
  );
}

const frozenFields = [
  'name',
  'namespace',
  'uid',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
] as const;

/** The values that messages show for an absent field. */
const emptyValues: ReadonlyMap<string, string> = new Map([['name', '']]);

/** Returns changes that an update may not make, and the errors of labels, annotations and owner references. */
export function validateObjectMetaUpdate(object: JsonObject, old: JsonObject): readonly FieldError[] {
  const metadata = metadataOf(object);
  const before = metadataOf(old);
  const errors: FieldError[] = [];
  if (before['deletionTimestamp'] !== undefined) errors.push(...newFinalizerErrors(metadata, before));
  if ((metadata['generation'] ?? 0) < (before['generation'] ?? 0))
    errors.push(invalid('metadata.generation', metadata['generation'], 'must not be decremented'));
  const version = metadata['resourceVersion'];
  if (version === undefined || version === '')
    errors.push(invalid('metadata.resourceVersion', 0, 'must be specified for an update'));
  for (const name of frozenFields)
    errors.push(...immutable(`metadata.${name}`, metadata[name] ?? emptyValues.get(name), before[name]));
  errors.push(...bodyErrors(metadata as ObjectMeta));
  return errors;
}

function newFinalizerErrors(metadata: JsonObject, before: JsonObject): readonly FieldError[] {
  const old = new Set((before['finalizers'] as readonly string[] | undefined) ?? []);
  const added = ((metadata['finalizers'] as readonly string[] | undefined) ?? []).filter(
    (finalizer) => !old.has(finalizer),
  );
  if (added.length === 0) return [];
  const shown = `[]string{${added.map((finalizer) => quoteAsGo(finalizer)).join(', ')}}`;
  return [
    forbidden(
      'metadata.finalizers',
      `no new finalizers can be added if the object is being deleted, found new finalizers ${shown}`,
    ),
  ];
}
