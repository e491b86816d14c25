import type { JsonObject } from '../../../base/json.ts';
import type { PersistentVolumeClaim } from '../../../generated/types/core-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, columnsOf, nameOf, stringAt } from '../../columns.ts';
import { forbidden, immutable, invalid, toleratingOld } from '../../field-errors.ts';
import { compareQuantities } from '../../quantity.ts';
import { setAbsent, strategy, withMembers, mapMember } from '../../strategy.ts';
import { structDiff } from '../../struct-text.ts';
import { validateClaimSpec, volumeClaimStatusErrors } from './claim-validation.ts';
import { claimSpecWarnings } from './volume-warnings.ts';
import { searched } from '../../list-search.ts';

/** dataSource allows only claims and snapshots; other sources need dataSourceRef. */
const isOldSource = (source: JsonObject): boolean =>
  source['kind'] === 'PersistentVolumeClaim'
    ? (source['apiGroup'] ?? '') === ''
    : source['kind'] === 'VolumeSnapshot' && source['apiGroup'] === 'snapshot.storage.k8s.io';

/**
 * Drops sources that dataSource does not allow, and those of other namespaces, whose feature is off by default. A claim
 * that has a source keeps it.
 */
function dropSources(spec: JsonObject, before: JsonObject): JsonObject {
  const ref = spec['dataSourceRef'] as JsonObject | undefined;
  const [hadRef, had] = [before['dataSourceRef'] !== undefined, before['dataSource'] !== undefined];
  const kept = !hadRef && (ref?.['namespace'] ?? '') !== '' ? withMembers(spec, { dataSourceRef: undefined }) : spec;
  const source = kept['dataSource'] as JsonObject | undefined;
  return had || hadRef || kept['dataSourceRef'] !== undefined || source === undefined || isOldSource(source)
    ? kept
    : withMembers(kept, { dataSource: undefined });
}

/** Copies dataSource and dataSourceRef to each other, unless the source is in another namespace. */
function mirrorSources(spec: JsonObject): JsonObject {
  const source = spec['dataSource'];
  const ref = spec['dataSourceRef'] as JsonObject | undefined;
  if (source !== undefined && ref === undefined) return { ...spec, dataSourceRef: source };
  if (ref !== undefined && source === undefined && (ref['namespace'] ?? '') === '')
    return { ...spec, dataSource: { apiGroup: ref['apiGroup'] ?? null, kind: ref['kind'], name: ref['name'] } };
  return spec;
}

const withSources = (object: JsonObject, old?: JsonObject): JsonObject =>
  mapMember(object, 'spec', (spec) => mirrorSources(dropSources(spec, (old?.['spec'] ?? {}) as JsonObject)));

function defaults(object: JsonObject): JsonObject {
  const withSpec = mapMember(object, 'spec', (spec) => setAbsent(spec, { volumeMode: 'Filesystem' }));
  return { ...withSpec, status: setAbsent(withSpec['status'] as JsonObject | undefined, { phase: 'Pending' }) };
}

/**
 * Reports whether a claim without a storage class gets one. This is allowed once, unless the old annotation names
 * another class.
 */
function classUpgraded(next: PersistentVolumeClaim, before: PersistentVolumeClaim): boolean {
  const annotated = before.metadata.annotations?.[classAnnotation];
  return (
    before.spec.storageClassName === undefined &&
    next.spec.storageClassName !== undefined &&
    (annotated === undefined || annotated === next.spec.storageClassName)
  );
}

function validateUpdate(claim: PersistentVolumeClaim, oldClaim: PersistentVolumeClaim): readonly FieldError[] {
  const [next, before] = [claim.spec, oldClaim.spec];
  const hadSource = before.dataSource !== undefined || before.dataSourceRef !== undefined;
  const errors: FieldError[] = validateClaimSpec(next, 'spec').filter(
    ({ field, reason }) => !hadSource || reason !== 'FieldValueInvalid' || !field.endsWith('.apiGroup'),
  );
  const [annotated, annotatedBefore] = [claim, oldClaim].map(
    ({ metadata }) => metadata.annotations?.[classAnnotation] ?? '',
  );
  if (annotated !== annotatedBefore && !(annotated === '' && classUpgraded(claim, oldClaim)))
    errors.push(invalid(`metadata.annotations.${classAnnotation}`, annotated, 'field is immutable'));
  const [size, oldSize] = [
    next.resources?.requests?.['storage'] ?? '0',
    before.resources?.requests?.['storage'] ?? '0',
  ];
  // Excludes from the comparison the fields that a bound claim may change, and volumeName while it is not set.
  const bound = stringAt(claim, 'status', 'phase') === 'Bound';
  const grows = bound && next.resources?.requests !== undefined;
  const compared = {
    ...next,
    ...(bound ? { volumeAttributesClassName: before.volumeAttributesClassName } : {}),
    ...(classUpgraded(claim, oldClaim) ? { storageClassName: before.storageClassName } : {}),
    ...(grows ? { resources: { ...next.resources, requests: { ...next.resources?.requests, storage: oldSize } } } : {}),
  };
  const basis = (before.volumeName ?? '') === '' ? { ...before, volumeName: next.volumeName } : before;
  const difference = structDiff('io.k8s.api.core.v1.PersistentVolumeClaimSpec', basis, compared);
  if (difference !== '')
    errors.push(
      forbidden(
        'spec',
        `spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims\n${difference}`,
      ),
    );
  const held = oldClaim.status?.capacity?.['storage'] ?? '0';
  if (compareQuantities(size, oldSize) < 0 && compareQuantities(size, held) <= 0)
    errors.push(forbidden('spec.resources.requests.storage', 'field can not be less than status.capacity'));
  errors.push(...immutable('volumeMode', next.volumeMode, before.volumeMode));
  const attributes = next.volumeAttributesClassName;
  if (
    oldClaim.status?.currentVolumeAttributesClassName !== undefined &&
    attributes !== before.volumeAttributesClassName &&
    (attributes ?? '') === ''
  ) {
    errors.push(
      forbidden(
        'spec.volumeAttributesClassName',
        `update to ${attributes === undefined ? 'nil' : 'empty string'} is forbidden when status.currentVolumeAttributesClassName is not nil`,
      ),
    );
  }
  return errors;
}

const shortModes: Readonly<Record<string, string>> = {
  ReadWriteOnce: 'RWO',
  ReadOnlyMany: 'ROX',
  ReadWriteMany: 'RWX',
  ReadWriteOncePod: 'RWOP',
};

export function shortAccessModes(modes: readonly string[] | undefined): string {
  const order = ['ReadWriteOnce', 'ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOncePod'];
  return order
    .filter((mode) => searched(modes)?.includes(mode) === true)
    .map((mode) => shortModes[mode] ?? '')
    .join(',');
}

const base = strategy({ status: true, initialStatus: { phase: 'Pending' } });

export const persistentVolumeClaim = behaviorFor<PersistentVolumeClaim>({
  ...base,
  prepareForCreate: (object) => withSources(base.prepareForCreate?.(object) ?? object),
  prepareForUpdate: (object, old) => withSources(base.prepareForUpdate?.(object, old) ?? object, old),
  allowUnconditionalUpdate: true,
  defaults,
  validate: (object) => validateClaimSpec(object.spec, 'spec'),
  validateUpdate: toleratingOld(validateUpdate, /^spec\.selector\..*\.values\[\d+\]$/),
  validateStatusUpdate: (object) => volumeClaimStatusErrors(object.status),
  warnings: (object) => {
    const { metadata, spec } = object;
    const old =
      metadata.annotations?.[classAnnotation] === undefined
        ? []
        : [`metadata.annotations[${classAnnotation}]: ${classAdvice}`];
    return [...old, ...claimSpecWarnings(spec, 'spec')];
  },
  columns: columnsOf(
    'Name',
    'Status',
    'Volume',
    'Capacity',
    'Access Modes',
    'StorageClass',
    'VolumeAttributesClass',
    'Age',
    '*VolumeMode',
  ),
  row: (object, nowMs) => {
    const { metadata, spec, status } = object;
    const bound = (spec.volumeName ?? '') !== '';
    const phase = metadata.deletionTimestamp === undefined ? (status?.phase ?? '') : 'Terminating';
    return {
      cells: [
        nameOf(object),
        phase,
        spec.volumeName ?? '',
        bound ? (status?.capacity?.['storage'] ?? '0') : '',
        bound ? shortAccessModes(status?.accessModes) : '',
        storageClassOf(object),
        spec.volumeAttributesClassName ?? '<unset>',
        age(object, nowMs),
        spec.volumeMode ?? '<unset>',
      ],
    };
  },
});

export const classAnnotation = 'volume.beta.kubernetes.io/storage-class';
export const classAdvice = 'deprecated since v1.8; use "storageClassName" attribute instead';

/** The deprecated annotation has priority. */
export function storageClassOf(object: Pick<PersistentVolumeClaim, 'metadata'>): string {
  const annotated = object.metadata.annotations?.[classAnnotation];
  return annotated ?? stringAt(object, 'spec', 'storageClassName');
}
