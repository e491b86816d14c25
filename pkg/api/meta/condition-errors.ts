/** Validation of status conditions in the standard form (metav1.Condition). */
import { isJsonNumber, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { FieldError } from '../behavior.ts';
import { stringAt } from '../columns.ts';
import { duplicate, invalid, invalidAll, nonNegative, notSupported, required, tooLong } from '../field-errors.ts';
import { checkLabelKey, regexMessage } from '../names.ts';
import { byteLength } from '../text.ts';
import { firstIndex } from '../list-search.ts';

const reasonText = '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?';
const reasonMessage = regexMessage(
  "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_'",
  reasonText,
  'my_name',
  'MY_NAME',
  'MyName',
  'ReasonA,ReasonB',
  'ReasonA:ReasonB',
);
const reasonMax = 1024;
const messageMax = 32_768;

export function conditionListErrors(list: JsonValue | undefined, field: string): readonly FieldError[] {
  const conditions = Array.isArray(list) ? (list as readonly JsonObject[]) : [];
  const types = conditions.map((condition) => stringAt(condition, 'type'));
  return conditions.flatMap((condition, index) => [
    ...conditionErrors(condition, `${field}[${String(index)}]`),
    ...(firstIndex(types, types[index] ?? '') < index
      ? [duplicate(`${field}[${String(index)}].type`, types[index])]
      : []),
  ]);
}

function conditionErrors(condition: JsonObject, field: string): readonly FieldError[] {
  const [type, status, reason, message] = ['type', 'status', 'reason', 'message'].map((name) =>
    stringAt(condition, name),
  );
  const generation = condition['observedGeneration'];
  const errors: FieldError[] = [...invalidAll(`${field}.type`, type, checkLabelKey(type ?? ''))];
  if (!['True', 'False', 'Unknown'].includes(status ?? ''))
    errors.push(notSupported(`${field}.status`, status, ['False', 'True', 'Unknown']));
  errors.push(...nonNegative(`${field}.observedGeneration`, isJsonNumber(generation) ? Number(generation) : undefined));
  if (stringAt(condition, 'lastTransitionTime') === '')
    errors.push(required(`${field}.lastTransitionTime`, 'must be set'));
  if (reason === '') errors.push(required(`${field}.reason`, 'must be set'));
  else {
    if (!new RegExp(`^(?:${reasonText})$`).test(reason ?? ''))
      errors.push(invalid(`${field}.reason`, reason, reasonMessage));
    if (byteLength(reason ?? '') > reasonMax) errors.push(tooLong(`${field}.reason`, reasonMax));
  }
  if (byteLength(message ?? '') > messageMax) errors.push(tooLong(`${field}.message`, messageMax));
  return errors;
}
