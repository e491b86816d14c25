import type { JsonObject } from '../../../base/json.ts';
import type { PersistentVolumeClaimSpec, PersistentVolumeClaimStatus } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, invalid, invalidAll, notSupported, required } from '../../field-errors.ts';
import { validateAnnotations, validateLabels } from '../../meta/validate.ts';
import { checkDns1123Label, checkDns1123Subdomain, checkQualifiedName } from '../../names.ts';
import { isNegativeQuantity, isZeroQuantity, quantityToNumber, validatedAmount } from '../../quantity.ts';
import { validateLabelSelector } from '../../selectors/validate-selector.ts';
import { isNativeResource } from './resource-names.ts';
import { sameTyped } from '../../../base/same-json.ts';

export const accessModes = ['ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOnce', 'ReadWriteOncePod'];

export function accessModeErrors(modes: readonly string[], field: string): readonly FieldError[] {
  const errors = modes
    .filter((mode) => !accessModes.includes(mode))
    .map((mode) => notSupported(field, mode, accessModes));
  if (
    modes.includes('ReadWriteOncePod') &&
    modes.some((mode) => mode !== 'ReadWriteOncePod' && accessModes.includes(mode))
  )
    return [...errors, forbidden(field, 'may not use ReadWriteOncePod with other access modes')];
  return errors;
}

/** Validates the metadata of an embedded template, which may have only labels and annotations. */
export function templateMetaErrors(metadata: JsonObject | undefined, field: string): readonly FieldError[] {
  const { annotations, labels, ...rest } = metadata ?? {};
  return [
    ...validateAnnotations(`${field}.annotations`, annotations as Readonly<Record<string, string>> | undefined),
    ...validateLabels(`${field}.labels`, labels as Readonly<Record<string, string>> | undefined),
    ...Object.keys(rest)
      .filter((key) => rest[key] !== undefined && rest[key] !== null)
      .map((key) => forbidden(`${field}.${key === 'uid' ? 'uID' : key}`, 'cannot be set')),
  ];
}

/** Validates the spec of a claim, of a StatefulSet's claim template or of an ephemeral volume. */
export function validateClaimSpec(spec: PersistentVolumeClaimSpec, field: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  const modes: readonly string[] = spec.accessModes ?? [];
  if (modes.length === 0) errors.push(required(`${field}.accessModes`, 'at least 1 access mode is required'));
  errors.push(
    ...validateLabelSelector(spec.selector, `${field}.selector`),
    ...accessModeErrors(modes, `${field}.accessModes`),
  );
  const requests = (spec.resources?.requests ?? {}) as Readonly<Record<string, string>>;
  const storage = Object.hasOwn(requests, 'storage') ? requests['storage'] : undefined;
  const path = `${field}.resources[storage]`;
  if (storage === undefined) errors.push(required(path));
  else if (isZeroQuantity(storage) || isNegativeQuantity(storage))
    errors.push(invalid(path, storage, 'must be greater than zero'));
  const className = spec.storageClassName;
  if (className !== undefined && className !== '')
    errors.push(...invalidAll(`${field}.storageClassName`, className, checkDns1123Subdomain(className)));
  if (spec.volumeMode !== undefined && !['Block', 'Filesystem'].includes(spec.volumeMode))
    errors.push(notSupported(`${field}.volumeMode`, spec.volumeMode, ['Block', 'Filesystem']));
  if (spec.dataSource !== undefined) errors.push(...dataSourceErrors(spec.dataSource, `${field}.dataSource`));
  const ref = spec.dataSourceRef;
  const namespace = ref?.namespace ?? '';
  if (ref !== undefined)
    errors.push(
      ...dataSourceErrors(ref, `${field}.dataSourceRef`),
      ...(namespace === ''
        ? []
        : invalidAll(`${field}.dataSourceRef.namespace`, namespace, checkDns1123Label(namespace))),
    );
  // Upstream passes a path as the value here, which is printed as {}.
  if (spec.dataSource !== undefined && namespace !== '')
    errors.push(invalid(field, {}, 'may not be specified when dataSourceRef.namespace is specified'));
  else if (
    spec.dataSource !== undefined &&
    ref !== undefined &&
    !sameTyped(spec.dataSource, { apiGroup: ref.apiGroup, kind: ref.kind, name: ref.name })
  )
    errors.push(invalid(field, {}, 'must match dataSourceRef'));
  if ((spec.volumeAttributesClassName ?? '') !== '')
    errors.push(
      ...invalidAll(
        `${field}.volumeAttributesClassName`,
        spec.volumeAttributesClassName,
        checkDns1123Subdomain(spec.volumeAttributesClassName ?? ''),
      ),
    );
  return errors;
}

function dataSourceErrors(
  source: { readonly name: string; readonly kind: string; readonly apiGroup?: string | undefined },
  field: string,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (source.name === '') errors.push(required(`${field}.name`));
  if (source.kind === '') errors.push(required(`${field}.kind`));
  const group = source.apiGroup ?? '';
  if (group === '' && source.kind !== 'PersistentVolumeClaim')
    errors.push(invalid(field, source.kind, "must be 'PersistentVolumeClaim' when referencing the default apiGroup"));
  if (group !== '') errors.push(...invalidAll(`${field}.apiGroup`, group, checkDns1123Subdomain(group)));
  return errors;
}

const resizeStates = [
  'ControllerResizeInProgress',
  'ControllerResizeInfeasible',
  'NodeResizeInProgress',
  'NodeResizeInfeasible',
  'NodeResizePending',
];

/** Validates the name of a resized resource: `storage`, or one with a domain. */
function resizedNameErrors(name: string, field: string): readonly FieldError[] {
  const messages = checkQualifiedName(name);
  if (messages.length > 0) return invalidAll(field, name, messages);
  return isNativeResource(name) && name !== 'storage' ? [notSupported(field, name, ['storage'])] : [];
}

const amountErrors = (value: string, field: string): readonly FieldError[] =>
  validatedAmount(value, 0) < 0
    ? [invalid(field, Math.ceil(quantityToNumber(value)), 'must be a valid resource quantity')]
    : [];

export function volumeClaimStatusErrors(status: PersistentVolumeClaimStatus | undefined): readonly FieldError[] {
  const entries = (list: unknown): readonly (readonly [string, string])[] =>
    Object.entries((list ?? {}) as Readonly<Record<string, string>>);
  const allocated = 'status.allocatedResources';
  return [
    ...entries(status?.capacity).flatMap(([name, value]) => amountErrors(value, `status.capacity[${name}]`)),
    ...entries(status?.allocatedResourceStatuses).flatMap(([name, state]) => [
      ...resizedNameErrors(name, 'status.allocatedResourceStatuses'),
      ...(resizeStates.includes(state) ? [] : [notSupported('status.allocatedResourceStatuses', name, resizeStates)]),
    ]),
    ...entries(status?.allocatedResources).flatMap(([name, value]) => {
      const wrong = resizedNameErrors(name, allocated);
      return wrong.length > 0 ? wrong : amountErrors(value, `${allocated}[${name}]`);
    }),
  ];
}
