import type { VolumeAttributesClass } from '../../../generated/types/storage-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { stringAt, tableOf } from '../../columns.ts';
import { forbidden, required } from '../../field-errors.ts';
import { classParameterErrors, provisionerErrors } from './storage-class.ts';
import { sameTyped } from '../../../base/same-json.ts';

function validate(object: VolumeAttributesClass): readonly FieldError[] {
  const { driverName = '', parameters = {} } = object;
  return [
    ...provisionerErrors(driverName, 'driverName'),
    ...classParameterErrors(parameters),
    ...(Object.keys(parameters).length === 0
      ? [required('parameters', 'must contain at least one key/value pair')]
      : []),
  ];
}

export const volumeAttributesClass = behaviorFor<VolumeAttributesClass>({
  allowUnconditionalUpdate: true,
  validate,
  validateUpdate: (object, old) => [
    ...(object['driverName'] === old['driverName']
      ? []
      : [forbidden('driverName', 'updates to driverName are forbidden.')]),
    ...(sameTyped(object['parameters'], old['parameters'])
      ? []
      : [forbidden('parameters', 'updates to parameters are forbidden.')]),
    ...validate(object),
  ],
  ...tableOf(['DriverName'], (object) => [stringAt(object, 'driverName')]),
});
