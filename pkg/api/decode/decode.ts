/**
 * Turns a parsed body into the object that upstream would hold: unknown fields pruned, types checked, quantities and
 * times in canonical form, schema defaults set, fields in output order, and present or absent as upstream has them (an
 * empty list without `omit` is left out, a struct that is no pointer is always there). An absent field is undefined;
 * canonicalObject writes the nulls that upstream writes for some of them.
 *
 *   decodeTyped('io.k8s.api.core.v1.Pod', parseJson('{"spec":{"foo":1,"hostNetwork":false}}'))
 *     -> object {metadata: {}, spec: {}, status: {}}, strict ['unknown field "spec.foo"']
 *   canonicalObject('io.k8s.api.core.v1.Pod', object) -> {metadata: {}, spec: {containers: null}, status: {}}
 */
import type { Features } from '../features/features.ts';
import { isSwitchable } from '../features/switchable-gates.ts';
import { existsIn } from '../../generated/versioned-schema.ts';
import { isJsonNumber, isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { keepText } from '../../base/json-text.ts';
import { roundUpToMilli } from '../quantity.ts';
import { sortedKeys, wellFormed } from '../text.ts';
import { DecodeError } from './errors.ts';
import { type ParsedJson, plainValue, strictMessagesMax } from './json-text.ts';
import { memberText } from './member-text.ts';
import { RawNumber } from './raw-number.ts';
import { jsonKind, numberText, readBase64, readInteger, readQuantity, readTime, readByteList } from './scalars.ts';
import { isAtomicListType, type JsonFieldPlan, type JsonPlan, type Scalar, jsonPlanOf } from './json-plan.ts';
import { spend } from '../../base/work.ts';
import { mapOfKeys, setMember } from '../map-of.ts';
import { isAtLeast } from '../../base/kubernetes-version.ts';
import { emptyFieldsMax, keptEmptyMember, type EmptyField } from './empty-fields.ts';
import { emit, hasNoItems, zeroItem, type Nulls, type StructMembers } from './output-fields.ts';

export interface Decoded {
  readonly object: JsonObject;
  /**
   * The errors of strict field validation, in document order, at most 100: `unknown field "spec.foo"`, `duplicate field
   * "metadata.name"`.
   */
  readonly strict: readonly string[];
  readonly emptyFields?: readonly EmptyField[];
}

export interface DecodeOptions {
  /** Truncates what overflows an int32, as upstream does in protobuf, an apply or a strategic merge patch. */
  readonly wrapsIntegers?: boolean | undefined;
  /** A custom resource keeps its nulls and unknown fields until it is read, as after an apply or a webhook's patch. */
  readonly isUnpruned?: boolean | undefined;
}

const none: ReadonlySet<string> = new Set();

/**
 * Decodes a body. Throws DecodeError when a field has the wrong type or an unreadable value. With `features`, fields of
 * other Kubernetes versions are unknown, and newer fields whose gate is off are dropped. Without, all fields are kept.
 */
export function decodeTyped(
  typeName: string,
  parsed: ParsedJson,
  features?: Features,
  options?: DecodeOptions,
): Decoded {
  const decoder = new Decoder(parsed, 'omit', features, options?.wrapsIntegers);
  const object = decoder.root(jsonPlanOf(typeName));
  const { emptyFields } = decoder;
  return { object, strict: [...decoder.strict], ...(emptyFields.length > 0 && { emptyFields }) };
}

/**
 * Returns a value built by code in the form that upstream would write, which is the form to store and to send. Unknown
 * fields are dropped.
 */
export function canonicalObject(typeName: string, value: JsonObject, features?: Features): JsonObject {
  return new Decoder({ value, duplicates: undefined, hasRawNumbers: false }, 'write', features).root(
    jsonPlanOf(typeName),
  );
}

/**
 * Finding the text of a raw extension scans the body from its beginning, so the number of scans is limited. No valid
 * object has more raw extensions.
 */
const keptTextsMax = 100;
const scannedCharactersMax = 8 * 1024 * 1024;
const rawExtension = 'io.k8s.apimachinery.pkg.runtime.RawExtension';

function inKeyOrder(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map(inKeyOrder);
  if (!isJsonObject(value)) return value;
  return mapOfKeys(sortedKeys(value), (key) => (value[key] === undefined ? undefined : inKeyOrder(value[key])));
}

class Decoder {
  readonly strict = new Set<string>();
  readonly emptyFields: EmptyField[] = [];
  private readonly wrapsIntegers: boolean;
  private readonly parsed: ParsedJson;
  private readonly nulls: Nulls;
  private readonly features: Features | undefined;
  /**
   * The first type error. Decoding continues after it, as upstream does, because an unreadable value found later takes
   * precedence.
   */
  private typeError: DecodeError | undefined;
  /**
   * The current path: fields and map keys as text, list positions as numbers. Used in messages and to find raw
   * extensions.
   */
  private readonly path: (string | number)[] = [];
  /** The current path without map keys and list positions, for type errors. */
  private readonly fieldStack: string[] = [];
  private readonly structs: string[] = [];
  private rawTextLookups = 0;
  private isInAtomicList = false;

  constructor(parsed: ParsedJson, nulls: Nulls, features: Features | undefined, wrapsIntegers = false) {
    this.wrapsIntegers = wrapsIntegers;
    this.parsed = parsed;
    this.features = features;
    this.nulls = nulls;
  }

  root(plan: JsonPlan): JsonObject {
    const { value } = this.parsed;
    let object: JsonObject;
    if (isObject(value)) object = this.struct(plan, value);
    else if (value === null || value === undefined) object = this.struct(plan, {});
    else
      throw new DecodeError(
        'type',
        `json: cannot unmarshal ${jsonKind(value)} into Go value of type ${goNameOf(plan)}`,
      );
    if (this.typeError !== undefined) throw this.typeError;
    return object;
  }

  private struct(plan: JsonPlan, source: Readonly<Record<string, unknown>>): JsonObject {
    const found: StructMembers = {
      kind: undefined,
      apiVersion: undefined,
      members: new Array<JsonValue | undefined>(plan.fields.length),
    };
    const repeated = this.parsed.duplicates?.get(source) ?? none;
    spend(3 + plan.fields.length / 6);
    this.structs.push(plan.structName);
    for (const key of Object.keys(source)) {
      let field = plan.byName.get(key);
      if (field?.isVersioned && !this.isKnown(field)) field = undefined;
      const value = source[key];
      if (field === undefined && (!plan.typeMeta || (key !== 'kind' && key !== 'apiVersion'))) {
        this.addStrictError('unknown', key);
        continue;
      }
      if (repeated.has(key)) this.addStrictError('duplicate', key);
      if (value === null || value === undefined) continue;
      this.path.push(key);
      this.fieldStack.push(key);
      if (field === undefined) found[key as 'kind' | 'apiVersion'] = this.scalar('string', value, 'string');
      else {
        const member = this.member(field, value);
        if (!field.isVersioned || !this.isDropped(field)) found.members[field.position] = member;
      }
      this.path.pop();
      this.fieldStack.pop();
    }
    this.structs.pop();
    if (this.isInAtomicList && this.nulls === 'omit')
      for (const field of plan.fields)
        if (field.shape === 'single' && field.row.pointer !== true) this.noteIfUnset(field, source, field.name);
    return emit(plan, found, this.nulls, keptEmptyMember(plan.structName, this.structs));
  }

  private isKnown({ row }: JsonFieldPlan): boolean {
    return this.features === undefined || existsIn(row, this.features.version);
  }

  /** Gated fields up to 1.36 are dropped by their kinds instead, which keep values that are in use. */
  private isDropped({ row }: JsonFieldPlan): boolean {
    const { features } = this;
    if (row.since === undefined || !isAtLeast(row.since, '1.37') || features === undefined) return false;
    return (row.gate ?? []).some((gate) => !isSwitchable(gate) || !features.enabled(gate));
  }

  private pathOf(key: string): string {
    return [...this.path, key]
      .map((part, depth) => (typeof part === 'number' ? `[${String(part)}]` : depth === 0 ? part : `.${part}`))
      .join('');
  }

  private addStrictError(what: 'unknown' | 'duplicate', key: string): void {
    if (this.strict.size >= strictMessagesMax) return;
    const path = this.pathOf(key);
    spend(path.length / 4);
    this.strict.add(`${what} field "${path}"`);
  }

  private member(field: JsonFieldPlan, value: unknown): JsonValue | undefined {
    if (field.scalar !== undefined && field.shape === 'single')
      return this.scalar(field.scalar, value, field.itemGoType);
    const { isInAtomicList } = this;
    this.isInAtomicList ||= field.shape === 'list' && isAtomicListType(field.row);
    const read =
      field.shape === 'single'
        ? this.item(field, value)
        : field.shape === 'list'
          ? this.list(field, value)
          : this.map(field, value);
    this.isInAtomicList = isInAtomicList;
    if (this.nulls === 'omit') this.noteIfEmpty(field, read);
    return read;
  }

  private noteIfEmpty({ shape, row }: JsonFieldPlan, read: JsonValue | undefined): void {
    if (shape !== 'single' && hasNoItems(read)) this.note(read ?? null, row.omit === 'never');
  }

  /** Go's unset quantity differs from the zero that is read back from storage, as another spelling does. */
  private noteIfUnset({ form }: JsonFieldPlan, source: Readonly<Record<string, unknown>>, key: string): void {
    if (form === 'quantity' && (source[key] ?? null) === null) this.note('0.0', false, key);
  }

  private note(value: JsonValue, isShown: boolean, ...below: readonly string[]): void {
    const isTracked = isShown || this.isInAtomicList;
    if (this.emptyFields.length < emptyFieldsMax)
      this.emptyFields.push({ path: [...this.path, ...below], value, isShown, isTracked });
  }

  private list(field: JsonFieldPlan, value: unknown): JsonValue | undefined {
    if (!Array.isArray(value)) return this.mismatch(value, field.goType);
    spend(value.length);
    return value.map((item: unknown, index) => {
      this.path.push(index);
      const read = item === null ? zeroItem(field, this.nulls) : this.item(field, item);
      this.path.pop();
      return read ?? zeroItem(field, this.nulls);
    });
  }

  private map(field: JsonFieldPlan, value: unknown): JsonValue | undefined {
    if (!isObject(value)) return this.mismatch(value, field.goType);
    const keys = sortedKeys(value);
    spend(2 * keys.length);
    const map: Record<string, JsonValue> = {};
    for (const key of keys) {
      if (this.isInAtomicList) this.noteIfUnset(field, value, key);
      this.path.push(key);
      const item = value[key];
      if (item === null && field.scalar === 'bytes') this.note(null, true);
      const read = item === null || item === undefined ? zeroItem(field, this.nulls) : this.item(field, item);
      this.path.pop();
      setMember(map, wellFormed(key), read ?? zeroItem(field, this.nulls));
    }
    for (const key of this.parsed.duplicates?.get(value) ?? none) this.addStrictError('duplicate', key);
    return map;
  }

  private item(field: JsonFieldPlan, value: unknown): JsonValue | undefined {
    if (field.scalar !== undefined) return this.scalar(field.scalar, value, field.itemGoType);
    if (field.form !== undefined) return this.special(field, value);
    if (!isObject(value)) return this.mismatch(value, field.itemGoType);
    return this.struct(jsonPlanOf(field.row.type), value);
  }

  private scalar(scalar: Scalar, value: unknown, goType: string): JsonValue | undefined {
    switch (scalar) {
      case 'string':
        return typeof value === 'string' ? wellFormed(value) : this.mismatch(value, goType);
      case 'bool':
        return typeof value === 'boolean' ? value : this.mismatch(value, goType);
      case 'double':
        return value instanceof RawNumber
          ? value.toNumber()
          : isJsonNumber(value)
            ? Number(value)
            : this.mismatch(value, goType);
      case 'bytes':
        return typeof value === 'string' ? readBase64(value) : (readByteList(value) ?? this.mismatch(value, goType));
      case 'int32':
      case 'int64': {
        const read = readInteger(value, scalar === 'int32' ? 32 : 64);
        if (read !== undefined) return read;
        const wide = this.wrapsIntegers ? readInteger(value, 64) : undefined;
        if (wide !== undefined) return Number(BigInt.asIntN(32, BigInt(wide)));
        return this.mismatch(value, goType, jsonKind(value) === 'number' ? `number ${numberText(value)}` : undefined);
      }
    }
  }

  private special(field: JsonFieldPlan, value: unknown): JsonValue | undefined {
    switch (field.form) {
      case 'quantity': {
        const read = field.isRounded ? roundUpToMilli(readQuantity(value)) : readQuantity(value);
        if (this.isInAtomicList && numberText(value) !== read) this.note(numberText(value), false);
        return read;
      }
      case 'date-time':
      case 'date-time-micro': {
        if (typeof value !== 'string') return this.fatalMismatch(value, 'string');
        const time = readTime(value, field.form === 'date-time-micro');
        if (this.isInAtomicList && field.form === 'date-time' && /\.0*[1-9]/.test(value)) this.note(value, false);
        // Go cannot tell its zero time from an absent one.
        return time === '0001-01-01T00:00:00Z' || time === '0001-01-01T00:00:00.000000Z' ? undefined : time;
      }
      case 'int-or-string':
        if (typeof value === 'string') return wellFormed(value);
        return (
          readInteger(value, 32) ??
          this.fatalMismatch(value, 'int32', jsonKind(value) === 'number' ? `number ${numberText(value)}` : undefined)
        );
      case 'array':
        return Array.isArray(value)
          ? value.map((item: unknown) => this.scalar('string', item ?? '', 'string') ?? '')
          : this.mismatch(value, field.itemGoType);
      case 'schema-or-bool':
        if (typeof value === 'boolean') return value;
        if (!isObject(value)) throw new DecodeError('type', 'boolean or JSON schema expected');
        return this.schemas(field, value);
      case 'schema-or-array':
      case 'schema-or-string-array':
        return this.schemas(field, value);
      case 'duration':
        return typeof value === 'string' ? value : this.fatalMismatch(value, 'string');
      case 'any':
        return this.untyped(field, value);
      case 'object':
      case undefined:
        return this.plain(value);
    }
  }

  /**
   * Raw extensions keep the client's exact text. Upstream parses and formats any other value without a schema, which
   * sorts its keys.
   */
  private plain(value: unknown): JsonValue {
    return this.parsed.hasRawNumbers ? plainValue(value) : (value as JsonValue);
  }
  private untyped(field: JsonFieldPlan, value: unknown): JsonValue {
    const plain = this.plain(value);
    if (typeof plain !== 'object' || plain === null) return plain;
    if (field.row.type !== rawExtension) return inKeyOrder(plain);
    const text =
      this.parsed.text === undefined ||
      ++this.rawTextLookups > Math.min(keptTextsMax, scannedCharactersMax / this.parsed.text.length)
        ? undefined
        : memberText(this.parsed.text, this.path);
    return text === undefined ? plain : keepText(plain, text);
  }

  /** Reads the schema types of CustomResourceDefinitions: one schema, a list of schemas or names, or nothing. */
  private schemas(field: JsonFieldPlan, value: unknown): JsonValue | undefined {
    const plan = jsonPlanOf(`${field.row.type.slice(0, field.row.type.lastIndexOf('.'))}.JSONSchemaProps`);
    if (Array.isArray(value) && value.length > 0) {
      return value.map((item: unknown, index) => {
        this.path.push(index);
        const read = isObject(item) ? this.struct(plan, item) : plainValue(item);
        this.path.pop();
        return read;
      });
    }
    return isObject(value) ? this.struct(plan, value) : undefined;
  }

  private mismatch(value: unknown, goType: string, described?: string): undefined {
    this.typeError ??= this.typeErrorOf(value, goType, described);
    return undefined;
  }

  /** Types with their own UnmarshalJSON abort the whole decoding in upstream. */
  private fatalMismatch(value: unknown, goType: string, described?: string): never {
    throw this.typeErrorOf(value, goType, described);
  }

  private typeErrorOf(value: unknown, goType: string, described = jsonKind(value)): DecodeError {
    return new DecodeError(
      'type',
      `json: cannot unmarshal ${described} into Go struct field ${this.structs.at(-1) ?? ''}.${this.fieldStack.join('.')} of type ${goType}`,
    );
  }
}

function goNameOf(plan: JsonPlan): string {
  return plan.typeName.split('.').slice(-2).join('.');
}

function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof RawNumber);
}
