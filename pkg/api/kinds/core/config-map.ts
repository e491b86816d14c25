import type { ConfigMap } from '../../../generated/types/core-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { forbidden, invalid, invalidAll, tooLong } from '../../field-errors.ts';
import { checkConfigKey } from '../../names.ts';
import { tableOf } from '../../columns.ts';
import { byteLength } from '../../text.ts';
import { sameTyped } from '../../../base/same-json.ts';

/** The limit includes values but not keys. */
export const dataBytesMax = 1_048_576;

const decodedLength = (base64: string): number => Buffer.byteLength(base64, 'base64');

function validate(object: ConfigMap): readonly FieldError[] {
  const { data = {}, binaryData = {} } = object;
  const errors: FieldError[] = [];
  let size = 0;
  for (const [key, value] of Object.entries(data)) {
    errors.push(...invalidAll(`data[${key}]`, key, checkConfigKey(key)));
    if (Object.hasOwn(binaryData, key))
      errors.push(invalid(`data[${key}]`, key, 'duplicate of key present in binaryData'));
    size += byteLength(value);
  }
  for (const [key, value] of Object.entries(binaryData)) {
    errors.push(...invalidAll(`binaryData[${key}]`, key, checkConfigKey(key)));
    size += decodedLength(value);
  }
  // Upstream prints an empty field path as [].
  if (size > dataBytesMax) errors.push(tooLong('[]', dataBytesMax));
  return errors;
}

function validateUpdate(object: ConfigMap, old: ConfigMap): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (old['immutable'] === true) {
    const message = 'field is immutable when `immutable` is set';
    if (object['immutable'] !== true) errors.push(forbidden('immutable', message));
    // Upstream defaults only `data` to an empty map.
    if (!sameTyped(object['data'] ?? {}, old['data'] ?? {})) errors.push(forbidden('data', message));
    if (!sameTyped(object['binaryData'], old['binaryData'])) errors.push(forbidden('binaryData', message));
  }
  return [...errors, ...validate(object)];
}

export const configMap = behaviorFor<ConfigMap>({
  allowUnconditionalUpdate: true,
  allowCreateOnUpdate: false,
  validate,
  validateUpdate,
  ...tableOf(['Data'], (object) => {
    const { data = {}, binaryData = {} } = object as ConfigMap;
    return [Object.keys(data).length + Object.keys(binaryData).length];
  }),
});
