/**
 * Constructors for the causes of a 422, with upstream's wording. Field paths are as the client sees them:
 * `spec.containers[0].name`, `metadata.labels`, `spec.hard[pods]`.
 */
import type { JsonObject } from '../base/json.ts';
import { jsonText } from '../base/json-text.ts';
import type { FieldError } from './behavior.ts';
import { checkDomainPath } from './names.ts';
import { quoteAsGo } from './text.ts';
import { spend } from '../base/work.ts';
import { sameMeaning } from './same-meaning.ts';

/** The first errors of the validation that `noteErrors` runs. */
let noted: FieldError[] | undefined;
/** Maximum number of causes in a response. */
export const fieldErrorsMax = 1000;

/** Counts an error as work: a small body can have millions of errors, or errors that repeat a long name. */
export function countedError(error: FieldError): FieldError {
  if (noted !== undefined && noted.length < fieldErrorsMax) noted.push(error);
  spend(errorSteps + (error.field.length + error.message.length) / 8);
  return error;
}
const errorSteps = 20;

/** Runs a validation and appends its first errors to `errors` as they are created, in case it is cut short. */
export function noteErrors<T>(errors: FieldError[], validate: () => T): T {
  noted = errors;
  try {
    return validate();
  } finally {
    noted = undefined;
  }
}

export function invalid(field: string, value: unknown, detail: string): FieldError {
  return countedError({
    reason: 'FieldValueInvalid',
    field,
    message: `Invalid value: ${valueText(value)}${detail === '' ? '' : `: ${detail}`}`,
  });
}

/** Makes one error of each message of a name check. */
export function invalidAll(field: string, value: unknown, details: readonly string[]): readonly FieldError[] {
  return details.map((detail) => invalid(field, value, detail));
}

/** Makes an error for an invalid value that the message does not repeat. */
export function invalidHidden(field: string, detail: string): FieldError {
  return countedError({ reason: 'FieldValueInvalid', field, message: `Invalid value: ${detail}` });
}

export function required(field: string, detail = ''): FieldError {
  return countedError({
    reason: 'FieldValueRequired',
    field,
    message: detail === '' ? 'Required value' : `Required value: ${detail}`,
  });
}

export function forbidden(field: string, detail: string): FieldError {
  return countedError({ reason: 'FieldValueForbidden', field, message: `Forbidden: ${detail}` });
}

export function duplicate(field: string, value: unknown): FieldError {
  return countedError({ reason: 'FieldValueDuplicate', field, message: `Duplicate value: ${valueText(value)}` });
}

export function valueNotFound(field: string, value: unknown): FieldError {
  return countedError({ reason: 'FieldValueNotFound', field, message: `Not found: ${valueText(value)}` });
}

export function notSupported(field: string, value: unknown, supported: readonly string[]): FieldError {
  const list =
    supported.length === 0 ? '' : `: supported values: ${supported.map((item) => quoteAsGo(item)).join(', ')}`;
  return countedError({
    reason: 'FieldValueNotSupported',
    field,
    message: `Unsupported value: ${valueText(value)}${list}`,
  });
}

export function tooLong(field: string, maxBytes: number): FieldError {
  return countedError({
    reason: 'FieldValueTooLong',
    field,
    message:
      maxBytes < 0
        ? 'Too long: value is too long'
        : `Too long: may not be more than ${String(maxBytes)} byte${maxBytes === 1 ? '' : 's'}`,
  });
}

export function tooMany(field: string, actual: number, max: number): FieldError {
  return countedError({
    reason: 'FieldValueTooMany',
    field,
    message: `Too many: ${String(actual)}: must have at most ${String(max)} item${max === 1 ? '' : 's'}`,
  });
}

export function tooShort(field: string, min: number): FieldError {
  return countedError({
    reason: 'FieldValueTooShort',
    field,
    message: `Too short: must be at least ${String(min)} character${min === 1 ? '' : 's'}`,
  });
}

export function tooFew(field: string, actual: number, min: number): FieldError {
  return countedError({
    reason: 'FieldValueTooFew',
    field,
    message: `Too few: ${String(actual)}: must have at least ${String(min)} item${min === 1 ? '' : 's'}`,
  });
}

export function internalFieldError(field: string, detail: string): FieldError {
  return countedError({ reason: 'InternalError', field, message: `Internal error: ${detail}` });
}

/** Formats a value for a message: strings quoted, everything else as JSON. */
function valueText(value: unknown): string {
  if (typeof value === 'string') return quoteAsGo(value);
  return value === undefined ? 'null' : jsonText(value);
}

/** Returns an error when the value is below zero. An absent value is valid. */
export function nonNegative(field: string, value: number | undefined): readonly FieldError[] {
  return value !== undefined && value < 0 ? [invalid(field, value, 'must be greater than or equal to 0')] : [];
}

export function positive(field: string, value: number | undefined): readonly FieldError[] {
  return value !== undefined && value <= 0 ? [invalid(field, value, 'must be greater than 0')] : [];
}

/** Returns an error when the value is empty or not in the list. */
export function oneOf(
  field: string,
  value: string | undefined,
  supported: readonly string[],
  detail = '',
): readonly FieldError[] {
  if (value === undefined || value === '') return [required(field, detail)];
  return supported.includes(value) ? [] : [notSupported(field, value, supported)];
}

/** Checks a domain-prefixed path such as `acme.io/foo`. */
export function domainPath(field: string, value: string): readonly FieldError[] {
  return value === ''
    ? [required(field)]
    : checkDomainPath(value).map((found) => invalid(field, found.value, found.message));
}

/** Returns an error when the value is set and not in the list. */
export function optionalOneOf(
  field: string,
  value: string | undefined,
  supported: readonly string[],
): readonly FieldError[] {
  return value === undefined || supported.includes(value) ? [] : [notSupported(field, value, supported)];
}

/** Formats an error as part of a longer message: `metadata.name: Invalid value: ...`. */
export function formatFieldError(error: FieldError): string {
  return `${error.field}: ${error.message}`;
}

/** Formats the text after "is invalid: ": one error as it is, several in brackets, without duplicates. */
export function formatFieldErrors(errors: readonly FieldError[]): string {
  const texts = [...new Set(errors.map(formatFieldError))];
  return texts.length === 1 ? (texts[0] ?? '') : `[${texts.join(', ')}]`;
}

/**
 * Wraps a validator to ignore errors in matching fields for values that the old object also has. They were valid once,
 * and otherwise the object could not be updated at all.
 */
export function toleratingOld<T extends JsonObject>(
  validate: (object: T, old: T) => readonly FieldError[],
  fields: RegExp,
): (object: T, old: T) => readonly FieldError[] {
  return (object, old) => {
    const errors = validate(object, old);
    if (!errors.some(({ field }) => fields.test(field))) return errors;
    const known = new Set(validate(old, old).map(({ message }) => message));
    return errors.filter(({ field, message }) => !fields.test(field) || !known.has(message));
  };
}

export const immutableMessage = 'field is immutable';

/** Returns an error, which shows the new value, when the two values differ. Both are canonical JSON. */
export function immutable(field: string, value: unknown, old: unknown): readonly FieldError[] {
  return sameMeaning(value, old) ? [] : [invalid(field, value, immutableMessage)];
}
