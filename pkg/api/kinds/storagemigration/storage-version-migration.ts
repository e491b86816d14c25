import type { JsonObject } from '../../../base/json.ts';
import { type FieldError, type KindBehavior, at } from '../../behavior.ts';
import { columnsOf, nameOf, stringAt } from '../../columns.ts';
import { type Features, perFeatures } from '../../features/features.ts';
import { invalid, required } from '../../field-errors.ts';
import { conditionListErrors } from '../../meta/condition-errors.ts';
import { checkDns1035Label, checkDns1123Subdomain } from '../../names.ts';
import { strategy } from '../../strategy.ts';
import { structValue } from '../../struct-text.ts';
import { sameTyped } from '../../../base/same-json.ts';

function state(object: JsonObject): string {
  return ['Succeeded', 'Failed', 'Running'].find((type) => isTrue(object, type)) ?? 'Unknown';
}

function validate(object: JsonObject): readonly FieldError[] {
  const [resource, group] = [
    stringAt(object, 'spec', 'resource', 'resource'),
    stringAt(object, 'spec', 'resource', 'group'),
  ];
  const joined = (field: string, value: string, messages: readonly string[]): readonly FieldError[] =>
    messages.length === 0 ? [] : [invalid(field, value, messages.join(','))];
  return [
    ...(resource === ''
      ? [required('spec.resource.resource', 'resource is required to be set')]
      : joined('spec.resource.resource', resource, checkDns1035Label(resource))),
    ...(group === '' ? [] : joined('spec.resource.group', group, checkDns1123Subdomain(group))),
  ];
}

const isTrue = (object: JsonObject, type: string): boolean =>
  ((at(object, 'status', 'conditions') ?? []) as readonly JsonObject[]).some(
    (condition) => condition['type'] === type && condition['status'] === 'True',
  );

/** Validates the status of a migration, which ends with success or failure and stays so. */
function statusErrors(object: JsonObject, old: JsonObject, features: Features): readonly FieldError[] {
  const conditions = at(object, 'status', 'conditions') ?? null;
  const field = 'status.conditions';
  const [version, before] = [stringAt(object, 'status', 'resourceVersion'), stringAt(old, 'status', 'resourceVersion')];
  const [succeeded, failed, running] = [
    isTrue(object, 'Succeeded'),
    isTrue(object, 'Failed'),
    // From 1.37 on, a migration may still be running after it has ended, until its CRD is updated.
    isTrue(object, 'Running') && !features.atLeast('1.37'),
  ];
  const rows: readonly (readonly [boolean, string])[] = [
    [succeeded && failed, 'Both success and failed conditions cannot be true at the same time'],
    [succeeded && running, 'Running condition cannot be true when success condition is true'],
    [failed && running, 'Running condition cannot be true when failed condition is true'],
    [isTrue(old, 'Succeeded') && !succeeded, 'Success condition cannot be set to false once it is true'],
    [isTrue(old, 'Failed') && !failed, 'Failed condition cannot be set to false once it is true'],
  ];
  return [
    ...(version === '' || /^[1-9][0-9]*$/.test(version)
      ? []
      : [invalid('status.resourceVersion', version, `resource version is not well formed: ${version}`)]),
    ...conditionListErrors(conditions, field),
    ...(before !== '' && before !== version ? [invalid('status.resourceVersion', version, 'field is immutable')] : []),
    ...rows.flatMap(([holds, message]) => (holds ? [invalid(field, conditions, message)] : [])),
  ];
}

export const storageVersionMigration = perFeatures(
  (features): KindBehavior => ({
    ...strategy({ status: true, initialStatus: {} }),
    allowUnconditionalUpdate: false,
    validate,
    validateUpdate: (object, old) => [
      ...validate(object),
      ...(sameTyped(object['spec'], old['spec'])
        ? []
        : [
            invalid(
              'spec',
              structValue('io.k8s.api.storagemigration.v1beta1.StorageVersionMigrationSpec', object['spec']),
              'field is immutable',
            ),
          ]),
    ],
    validateStatusUpdate: (object, old) => statusErrors(object, old, features),
    columns: columnsOf('Name', 'Resource', 'Status').map((column) => ({ ...column, format: '' })),
    row: (object) => {
      const group = stringAt(object, 'spec', 'resource', 'group');
      return {
        cells: [
          nameOf(object),
          `${stringAt(object, 'spec', 'resource', 'resource')}${group === '' ? '' : `.${group}`}`,
          state(object),
        ],
      };
    },
  }),
);
