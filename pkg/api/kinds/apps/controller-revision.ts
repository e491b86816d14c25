import { isJsonObject } from '../../../base/json.ts';
import type { ControllerRevision } from '../../../generated/types/apps-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { age, cells, columnsOf, nameOf } from '../../columns.ts';
import { immutable, nonNegative, required } from '../../field-errors.ts';
import { controllerOf } from '../../meta/accessors.ts';
import { sameTyped } from '../../../base/same-json.ts';

const revisionErrors = (object: ControllerRevision): readonly FieldError[] => nonNegative('revision', object.revision);

function validate(object: ControllerRevision): readonly FieldError[] {
  const { data } = object;
  const errors = revisionErrors(object);
  if (data === undefined || data === null) return [...errors, required('data', 'data is mandatory')];
  return isJsonObject(data) ? errors : [...errors, required('data', 'data must be a valid JSON object')];
}

export const controllerRevision = behaviorFor<ControllerRevision>({
  allowUnconditionalUpdate: true,
  // Controllers compare the bytes of `data`, so an update with equal JSON in another format keeps the old bytes.
  prepareForUpdate: (object, old) =>
    sameTyped(object['data'], old['data']) ? { ...object, data: old['data'] } : object,
  validate,
  validateUpdate: (object, old) => [...revisionErrors(object), ...immutable('data', object['data'], old['data'])],
  columns: columnsOf('Name', 'Controller', 'Revision', 'Age'),
  row: (revision, nowMs) => {
    const owner = controllerOf(revision);
    const group =
      owner?.apiVersion.includes('/') === true ? `.${owner.apiVersion.slice(0, owner.apiVersion.indexOf('/'))}` : '';
    return cells(
      nameOf(revision),
      owner === undefined ? '<none>' : `${owner.kind.toLowerCase()}${group}/${owner.name}`,
      revision.revision,
      age(revision, nowMs),
    );
  },
});
