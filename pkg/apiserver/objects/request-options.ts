import type { FieldError } from '../../api/behavior.ts';
import { quoteAsGo } from '../../api/text.ts';
import { badRequest, invalidOptions } from '../contracts/api-error.ts';
import { isInt64 } from '../../api/selectors/label-selector.ts';

export type FieldValidation = 'Ignore' | 'Warn' | 'Strict';

/** CreateOptions, UpdateOptions or PatchOptions, read from the query. */
export interface WriteOptions {
  readonly kind: 'CreateOptions' | 'UpdateOptions' | 'PatchOptions';
  readonly dryRun: boolean;
  readonly fieldManager: string;
  readonly fieldValidation: FieldValidation;
  readonly force: boolean | undefined;
}

const fieldManagerBytesMax = 128;

/** Reads an integer query parameter, as a bigint only beyond 2^53. Throws 400 with the message of Go's parser. */
export function queryInt64(query: URLSearchParams, name: string): number | bigint | undefined {
  const text = query.get(name);
  if (text === null) return undefined;
  const problem = !/^[+-]?\d+$/.test(text) ? 'invalid syntax' : isInt64(text) ? undefined : 'value out of range';
  if (problem !== undefined) throw badRequest(`strconv.ParseInt: parsing ${JSON.stringify(text)}: ${problem}`);
  return Number.isSafeInteger(Number(text)) ? Number(text) : BigInt(text);
}

/** Like `queryInt64`, for a limit that need not be exact beyond 2^53. */
export function queryInt(query: URLSearchParams, name: string): number | undefined {
  const value = queryInt64(query, name);
  return value === undefined ? undefined : Number(value);
}

export function dryRunErrors(values: readonly string[]): readonly FieldError[] {
  if (values.every((value) => value === 'All')) return [];
  return [
    {
      reason: 'FieldValueNotSupported',
      field: 'dryRun',
      message: `Unsupported value: [${values.map((value) => JSON.stringify(value)).join(',')}]: supported values: "All"`,
    },
  ];
}

/** Reports whether the name of a field manager is short and printable ASCII, as nearly all are. */
export function isPlainManager(manager: string): boolean {
  return manager.length <= fieldManagerBytesMax && /^[ -~]*$/.test(manager);
}

/** Validates the name of a field manager: at most 128 bytes, all of them printable. */
export function fieldManagerErrors(manager: string, field = 'fieldManager'): readonly FieldError[] {
  if (isPlainManager(manager)) return [];
  const errors: FieldError[] = [];
  if (Buffer.byteLength(manager) > fieldManagerBytesMax)
    errors.push({
      reason: 'FieldValueTooLong',
      field,
      message: `Too long: may not be more than ${fieldManagerBytesMax} bytes`,
    });
  const position = [...manager].findIndex((char) => /(?! )[\p{C}\p{Z}]/u.test(char));
  if (position >= 0) {
    const code = ([...manager][position] as string).codePointAt(0) ?? 0;
    errors.push({
      reason: 'FieldValueInvalid',
      field,
      message: `Invalid value: ${quoteAsGo(manager)}: invalid character U+${code.toString(16).toUpperCase().padStart(4, '0')} (at position ${position})`,
    });
  }
  return errors;
}

/** Throws 422 for invalid options. `apply`: the patch is a server-side apply. */
export function parseWriteOptions(query: URLSearchParams, kind: WriteOptions['kind'], apply = false): WriteOptions {
  const dryRun = query.getAll('dryRun');
  const validation = query.get('fieldValidation') ?? '';
  const fieldManager = query.get('fieldManager') ?? '';
  const forceText = query.get('force');
  const force = forceText === null ? undefined : forceText.toLowerCase() !== 'false' && forceText !== '0';
  const errors: FieldError[] = [];
  if (kind === 'PatchOptions') {
    if (!apply && force !== undefined)
      errors.push({
        reason: 'FieldValueForbidden',
        field: 'force',
        message: 'Forbidden: may not be specified for non-apply patch',
      });
    if (apply && fieldManager === '')
      errors.push({
        reason: 'FieldValueRequired',
        field: 'fieldManager',
        message: 'Required value: is required for apply patch',
      });
  }
  errors.push(...fieldManagerErrors(fieldManager), ...dryRunErrors(dryRun));
  if (!['', 'Ignore', 'Warn', 'Strict'].includes(validation)) {
    errors.push({
      reason: 'FieldValueNotSupported',
      field: 'fieldValidation',
      message: `Unsupported value: ${JSON.stringify(validation)}: supported values: "", "Ignore", "Strict", "Warn"`,
    });
  }
  if (errors.length > 0) throw invalidOptions(kind, errors);
  return {
    kind,
    dryRun: dryRun.length > 0,
    fieldManager,
    fieldValidation: validation === '' ? 'Warn' : (validation as FieldValidation),
    force,
  };
}
