/**
 * Validates a value against a JSONSchemaProps, with upstream's messages and order. A subtree that an update does not
 * change is not validated (ratcheting): `old` is the previous value, when it can be matched.
 */
import { compilePattern, spendOnMatch } from '../../cel/safe-pattern.ts';
import { codePointCount } from '../../cel/value/text.ts';
import {
  isJsonNumber,
  isJsonObject,
  jsonObjects,
  type JsonObject,
  type JsonValue,
  textOrEmpty,
  textsOf,
} from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import type { FieldError } from '../behavior.ts';
import { countedError, invalid, notSupported, required, tooFew, tooLong, tooMany, tooShort } from '../field-errors.ts';
import { hasFormat, isFormatKnown } from './formats.ts';
import { numberProblems } from './number-limits.ts';
import { membersOf } from './schema.ts';
import { sameJson } from '../../base/same-json.ts';
import { spend } from '../../base/work.ts';
import { correlatedItems, correlatedMember, isUnchanged, type Correlated } from './correlation.ts';

export interface ValueOptions {
  readonly old?: JsonValue | undefined;
  /** A prefix of the fields, but not of the messages. */
  readonly path?: string;
  /**
   * The value is a default in a CRD. For these, upstream takes any type where a number or a string is demanded, and
   * does not drop formats that do not fit the type.
   */
  readonly isDefault?: boolean;
  /** Reports a value below a minimum size as too short or too few, and not as invalid, as Kubernetes 1.38 does. */
  readonly hasSizeReasons?: boolean | undefined;
}

/** Returns the errors without duplicates. */
export function valueErrors(
  schema: JsonObject,
  value: JsonValue,
  { old, path = '', isDefault = false, hasSizeReasons = false }: ValueOptions = {},
): readonly FieldError[] {
  const seen = new Set<string>();
  const correlated = old === undefined ? undefined : { value: old, schema };
  return new ValueCheck(path, isDefault, hasSizeReasons)
    .node(schema, value, '', correlated)
    .errors.filter(({ field, message }) => {
      const text = `${field}: ${message}`;
      return !seen.has(text) && seen.add(text);
    });
}

/** Returns the name of a value's type in error messages. */
export function jsonTypeOf(value: JsonValue): string {
  if (value === null) return 'null';
  if (Array.isArray(value)) return 'array';
  if (typeof value === 'bigint') return 'integer';
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'integer' : 'number';
  return typeof value;
}

interface Outcome {
  readonly errors: readonly FieldError[];
  /**
   * The number of checks that ran on the value and below it. When all alternatives fail, the one with the most is
   * reported.
   */
  readonly matches: number;
}

const noErrors: Outcome = { errors: [], matches: 0 };

const valid: Outcome = { errors: [], matches: 1 };

/** Merges the outcomes of the checks of one value, and counts the value as one more check. */
function mergeOutcomes(outcomes: readonly Outcome[]): Outcome {
  let errors = noErrors.errors;
  let matches = 1;
  for (const outcome of outcomes) {
    matches += outcome.matches;
    if (outcome.errors.length === 0) continue;
    spend(outcome.errors.length / 4);
    if (errors === noErrors.errors) errors = [];
    for (const error of outcome.errors) (errors as FieldError[]).push(error);
  }
  return { errors, matches };
}

const failed = (...errors: readonly FieldError[]): Outcome => ({ errors, matches: 1 });

function matchesPattern(pattern: string, text: string): boolean {
  const program = compilePattern(pattern);
  if (program instanceof Error) return false;
  spendOnMatch(program, text);
  return program.matcher(text).find();
}

const propertyMaps = new WeakMap<JsonObject, ReadonlyMap<string, JsonObject>>();

/** Returns the properties of a schema. Cached, because every item of a list needs them. */
function propertiesOf(schema: JsonObject): ReadonlyMap<string, JsonObject> {
  const known = propertyMaps.get(schema);
  if (known !== undefined) return known;
  const made = new Map(membersOf(schema['properties']));
  propertyMaps.set(schema, made);
  return made;
}

/** Upstream converts a value to the type of each allowed one, which truncates a fraction. */
function inTypeOf(allowed: JsonValue, value: JsonValue): JsonValue {
  if (typeof allowed === 'string' && Number.isInteger(value) && allowed.codePointAt(0) === value)
    return String.fromCodePoint(value as number);
  return Number.isInteger(allowed) && typeof value === 'number' ? Math.trunc(value) : value;
}

function numberOf(value: JsonValue | undefined): number | undefined {
  return typeof value === 'number' || typeof value === 'bigint' ? Number(value) : undefined;
}

class ValueCheck {
  readonly #base: string;
  readonly #isDefault: boolean;
  readonly #hasSizeReasons: boolean;
  constructor(base: string, isDefault: boolean, hasSizeReasons: boolean) {
    this.#hasSizeReasons = hasSizeReasons;
    this.#base = base;
    this.#isDefault = isDefault;
  }

  #field(name: string): string {
    const own = name.replace(/^\./, '');
    if (this.#base === '') return own === '' ? '<nil>' : own;
    return own === '' ? this.#base : `${this.#base}.${own}`;
  }

  /** Returns the format; '' when it does not apply to values of the type. */
  #formatOf(schema: JsonObject): string {
    return this.#isDefault || isFormatKnown(schema) ? textOrEmpty(schema['format']) : '';
  }

  node(schema: JsonObject, value: JsonValue, name: string, old: Correlated | undefined): Outcome {
    if (isUnchanged(value, old)) return noErrors;
    spend(8 + (typeof value === 'string' ? value.length / 32 : 0));
    if (value === null) {
      const { errors, matches } = mergeOutcomes([this.#type(schema, value, name), this.#enum(schema, value, name)]);
      return { errors, matches: matches - 1 };
    }
    const own = [this.#type(schema, value, name), this.#composition(schema, value, name, old)];
    if (typeof value === 'string') own.push(this.#text(schema, value, name), this.#format(schema, value, name));
    else if (isJsonNumber(value)) own.push(this.#number(schema, value, name));
    else if (Array.isArray(value)) own.push(this.#list(schema, value as readonly JsonValue[], name, old));
    own.push(this.#enum(schema, value, name));
    if (isJsonObject(value)) own.push(this.#map(schema, value, name, old));
    return mergeOutcomes(own);
  }

  #typeError(name: string, shown: string, wanted: string): FieldError {
    return countedError({
      reason: 'FieldValueTypeInvalid',
      field: this.#field(name),
      message: `Invalid value: ${jsonText(shown)}: ${name} in body must be of type ${wanted}: ${jsonText(shown)}`,
    });
  }

  #type(schema: JsonObject, value: JsonValue, name: string): Outcome {
    const wanted =
      schema['x-kubernetes-int-or-string'] === true && !this.#isDefault
        ? ['integer', 'string']
        : textOrEmpty(schema['type']) === ''
          ? []
          : [textOrEmpty(schema['type'])];
    const format = this.#formatOf(schema);
    const found = jsonTypeOf(value);
    const fits =
      value === null
        ? schema['nullable'] === true || wanted.length === 0
        : wanted.includes(found) || (found === 'integer' && wanted.includes('number'));
    if (fits || (wanted.length === 0 && format === '')) return valid;
    if (value === null || format === '') return failed(this.#typeError(name, found, wanted.join(',')));
    // Upstream reports the format in place of the type. A value that is no text is reported with its own format, and a
    // list passes as text.
    if (typeof value !== 'string' && !Array.isArray(value)) {
      const own = found === 'integer' ? 'int64' : found === 'number' ? 'float64' : '';
      return failed(
        own === format ? this.#typeError(name, found, wanted.join(',')) : this.#typeError(name, own, format),
      );
    }
    return wanted.includes('integer') || wanted.includes('number')
      ? failed(this.#typeError(name, found, wanted.join(',')))
      : { errors: [], matches: 1 };
  }

  #enum(schema: JsonObject, value: JsonValue, name: string): Outcome {
    const allowed = schema['enum'];
    if (!Array.isArray(allowed) || allowed.length === 0) return noErrors;
    const values = allowed as readonly JsonValue[];
    spend(values.length / (typeof value === 'object' ? 1 : 3));
    if (value !== null && values.some((item) => sameJson(item, inTypeOf(item, value)))) return valid;
    return failed(
      notSupported(
        this.#field(name),
        value,
        values.map((item) => (typeof item === 'string' ? item : jsonText(item))),
      ),
    );
  }

  #text(schema: JsonObject, value: string, name: string): Outcome {
    // Only the first error of a string is reported, as upstream does.
    const [max, min, pattern] = [
      numberOf(schema['maxLength']),
      numberOf(schema['minLength']),
      textOrEmpty(schema['pattern']),
    ];
    const length = max === undefined && min === undefined ? 0 : codePointCount(value);
    if (max !== undefined && length > max) return failed(tooLong(this.#field(name), max));
    if (min !== undefined && length < min) {
      if (this.#hasSizeReasons) return failed(tooShort(this.#field(name), min));
      return failed(invalid(this.#field(name), value, `${name} in body should be at least ${String(min)} chars long`));
    }
    if (pattern !== '' && !matchesPattern(pattern, value))
      return failed(invalid(this.#field(name), value, `${name} in body should match '${pattern}'`));
    return valid;
  }

  #format(schema: JsonObject, value: string, name: string): Outcome {
    const format = this.#formatOf(schema);
    if (format !== '') spend(10 + value.length / 4);
    return format === '' || hasFormat(format, value) ? noErrors : failed(this.#typeError(name, value, format));
  }

  #number(schema: JsonObject, value: number | bigint, name: string): Outcome {
    const format = isFormatKnown(schema) ? textOrEmpty(schema['format']) : '';
    const { capacity, limits } = numberProblems(schema, format, value, name);
    const errors = [
      ...capacity.map(
        (text): FieldError => ({
          reason: 'FieldValueInvalid',
          field: this.#field(''),
          message: `Invalid value: "": ${text}`,
        }),
      ),
      ...limits.map((problem) => invalid(this.#field(name), problem.value, problem.text)),
    ];
    return { errors, matches: 1 };
  }

  #list(schema: JsonObject, items: readonly JsonValue[], name: string, old: Correlated | undefined): Outcome {
    const errors: FieldError[] = [];
    const below: Outcome[] = [];
    const itemSchema = schema['items'];
    if (isJsonObject(itemSchema)) {
      const before = correlatedItems(old);
      for (const [index, item] of items.entries())
        below.push(this.node(itemSchema, item, `${name}[${String(index)}]`, before(item)));
    }
    const [max, min] = [numberOf(schema['maxItems']), numberOf(schema['minItems'])];
    if (min !== undefined && items.length < min) errors.push(this.#tooFew(name, items.length, min, 'items'));
    if (max !== undefined && items.length > max) errors.push(tooMany(this.#field(name), items.length, max));
    return mergeOutcomes([{ errors, matches: 0 }, ...below]);
  }

  #tooFew(name: string, count: number, min: number, noun: string): FieldError {
    if (this.#hasSizeReasons) return tooFew(this.#field(name), count, min);
    return invalid(this.#field(name), count, `${name} in body should have at least ${String(min)} ${noun}`);
  }

  #map(schema: JsonObject, map: JsonObject, name: string, old: Correlated | undefined): Outcome {
    const errors: FieldError[] = [];
    const below: Outcome[] = [];
    const inner = (key: string): string => (name === '' ? key : `${name}.${key}`);
    // Upstream's messages have a dot before the first name if the schema does not declare it.
    const undeclared = (key: string): string => `${name}.${key}`;
    const keys = Object.keys(map).filter((key) => map[key] !== undefined);
    const [max, min] = [numberOf(schema['maxProperties']), numberOf(schema['minProperties'])];
    if (min !== undefined && keys.length < min) errors.push(this.#tooFew(name, keys.length, min, 'properties'));
    if (max !== undefined && keys.length > max) errors.push(tooMany(this.#field(name), keys.length, max));
    spend(keys.length);
    const properties = propertiesOf(schema);
    const additional = schema['additionalProperties'];
    for (const key of keys) {
      const own = properties.get(key);
      if (own !== undefined) below.push(this.node(own, map[key] as JsonValue, inner(key), correlatedMember(old, key)));
      else if (additional === false)
        errors.push(invalid(this.#field(name), key, `${undeclared(key)} in body is a forbidden property`));
      else if (isJsonObject(additional))
        below.push(this.node(additional, map[key] as JsonValue, undeclared(key), correlatedMember(old, key)));
    }
    const needed = textsOf(schema['required']);
    spend(needed.length / 2);
    for (const key of needed)
      if (!Object.hasOwn(map, key) || map[key] === undefined) errors.push(required(this.#field(inner(key))));
    return mergeOutcomes([{ errors, matches: 0 }, ...below]);
  }

  #composition(schema: JsonObject, value: JsonValue, name: string, old: Correlated | undefined): Outcome {
    if ((schema['anyOf'] ?? schema['oneOf'] ?? schema['allOf'] ?? schema['not']) === undefined) return valid;
    const outcomes: Outcome[] = [];
    const complain = (text: string): Outcome =>
      failed(
        countedError({
          reason: 'FieldValueInvalid',
          field: this.#field(''),
          message: `Invalid value: "": "${name}" ${text}`,
        }),
      );
    const tried = (members: readonly JsonObject[]): { readonly passed: number; readonly best: Outcome } => {
      const all = members.map((member) => this.node(member, value, name, old));
      const wrong = all.filter(({ errors }) => errors.length > 0);
      return {
        passed: all.length - wrong.length,
        best: wrong.reduce((best, one) => (best === noErrors || one.matches > best.matches ? one : best), noErrors),
      };
    };
    const [anyOf, oneOf, allOf, not] = [
      jsonObjects(schema['anyOf']),
      jsonObjects(schema['oneOf']),
      jsonObjects(schema['allOf']),
      schema['not'],
    ];
    if (anyOf.length > 0) {
      const { passed, best } = tried(anyOf);
      if (passed === 0) outcomes.push(complain('must validate at least one schema (anyOf)'), best);
    }
    if (oneOf.length > 0) {
      const { passed, best } = tried(oneOf);
      if (passed === 0)
        outcomes.push(complain('must validate one and only one schema (oneOf). Found none valid'), best);
      else if (passed > 1)
        outcomes.push(
          complain(`must validate one and only one schema (oneOf). Found ${String(passed)} valid alternatives`),
        );
    }
    if (allOf.length > 0) {
      const all = allOf.map((member) => this.node(member, value, name, old));
      const passed = all.filter(({ errors }) => errors.length === 0).length;
      for (const one of all) outcomes.push(one);
      if (passed < all.length)
        outcomes.push(complain(`must validate all the schemas (allOf)${passed === 0 ? '. None validated' : ''}`));
    }
    if (isJsonObject(not) && this.node(not, value, name, old).errors.length === 0)
      outcomes.push(complain('must not validate the schema (not)'));
    return mergeOutcomes(outcomes);
  }
}
