import { isJsonNumber, isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { ReverseWriter } from '../../base/reverse-writer.ts';
import type { Sliced } from '../../base/work.ts';

/**
 * Encodes OpenAPI documents in the protobuf format of the gnostic project, driven by tables of its messages. A key that
 * the table does not have is a bug and throws.
 */
export type FieldSpec =
  | { readonly kind: 'text' | 'texts' | 'flag' | 'integer' | 'double' | 'value' | 'values'; readonly number: number }
  /** A message, nested in one-of wrappers with these field numbers. */
  | {
      readonly kind: 'message' | 'messages';
      readonly number: number;
      readonly message: string;
      readonly wrappers?: readonly number[];
    }
  /** A single text that the protobuf stores as a list, like `type`. */
  | { readonly kind: 'text-list'; readonly number: number };

export interface MessageSpec {
  readonly fields: Readonly<Record<string, FieldSpec>>;
  /** The field number of vendor_extension. */
  readonly extensions?: number;
  /** For messages whose keys are names: repeated Named{name, value} with this field number. */
  readonly entries?: { readonly number: number; readonly message: string; readonly wrappers?: readonly number[] };
  /** Chooses one of several messages by the value, with the field numbers of its wrappers. */
  readonly choose?: (value: JsonValue) => { readonly message: string; readonly wrappers: readonly number[] };
}

export type Messages = Readonly<Record<string, MessageSpec>>;

export const textField = (number: number): FieldSpec => ({ kind: 'text', number });
export const textsField = (number: number): FieldSpec => ({ kind: 'texts', number });
export const flagField = (number: number): FieldSpec => ({ kind: 'flag', number });
export const integerField = (number: number): FieldSpec => ({ kind: 'integer', number });
export const doubleField = (number: number): FieldSpec => ({ kind: 'double', number });
export const messageField = (number: number, name: string, ...wrappers: readonly number[]): FieldSpec => ({
  kind: 'message',
  number,
  message: name,
  wrappers,
});

/**
 * Encodes a document whose message is `name`, and yields after each path and each definition. Throws TypeError when it
 * has parts that `messages` does not describe.
 */
export function* encodeDocument(messages: Messages, name: string, document: JsonObject): Sliced<Buffer> {
  const writer = new ReverseWriter();
  yield* writeSection(messages, writer, name, document);
  return writer.finish();
}

function* writeSection(messages: Messages, writer: ReverseWriter, name: string, section: JsonObject): Sliced<void> {
  for (const key of Object.keys(section).reverse()) {
    const field = messages[name]?.fields[key];
    const value = section[key];
    if (field?.kind === 'message' && isJsonObject(value)) {
      const before = writer.length;
      yield* writeSection(messages, writer, field.message, value);
      close(writer, before, field.number);
    } else {
      writeMessage(messages, writer, name, { [key]: value });
      yield;
    }
  }
}

/** Ends a length-delimited field whose body began at `before`. */
function close(writer: ReverseWriter, before: number, number: number): void {
  writer.varint(writer.length - before);
  writer.varint(number * 8 + 2);
}

function writeText(writer: ReverseWriter, number: number, value: string): void {
  const before = writer.length;
  writer.text(value);
  close(writer, before, number);
}

/** Writes Any{yaml}. JSON is valid YAML. */
function writeAny(writer: ReverseWriter, number: number, value: JsonValue): void {
  const before = writer.length;
  writeText(writer, 2, `${jsonText(value)}\n`);
  close(writer, before, number);
}

function writeWrapped(
  messages: Messages,
  writer: ReverseWriter,
  number: number,
  name: string,
  wrappers: readonly number[],
  value: JsonValue,
): void {
  const choice = messages[name]?.choose?.(value);
  if (choice !== undefined) {
    writeWrapped(messages, writer, number, choice.message, [...wrappers, ...choice.wrappers], value);
    return;
  }
  const before = writer.length;
  if (name === 'StringArray')
    for (const item of [...(value as readonly string[])].reverse()) writeText(writer, 1, item);
  else if (name === 'Scalar') writeScalar(writer, value);
  else if (isJsonObject(value)) writeMessage(messages, writer, name, value);
  else throw new TypeError(`${name} is not an object`);
  for (let i = wrappers.length - 1; i >= 0; i--) close(writer, before, wrappers[i] as number);
  close(writer, before, number);
}

function writeMessage(messages: Messages, writer: ReverseWriter, name: string, object: JsonObject): void {
  const spec = messages[name];
  if (!spec) throw new TypeError(`unknown message ${name}`);
  const keys = Object.keys(object).reverse();
  if (spec.entries) {
    const { number, message: valueMessage, wrappers } = spec.entries;
    for (const key of keys) {
      const before = writer.length;
      writeWrapped(messages, writer, 2, valueMessage, wrappers ?? [], object[key] ?? null);
      writeText(writer, 1, key);
      close(writer, before, number);
    }
    return;
  }
  for (const key of keys) {
    const value = object[key];
    if (value === undefined) continue;
    const field = spec.fields[key];
    if (field) writeField(messages, writer, field, value);
    else if (key.startsWith('x-') && spec.extensions !== undefined) {
      const before = writer.length;
      writeAny(writer, 2, value);
      writeText(writer, 1, key);
      close(writer, before, spec.extensions);
    } else throw new TypeError(`${name} has no field for ${key}`);
  }
}

function writeField(messages: Messages, writer: ReverseWriter, field: FieldSpec, value: JsonValue): void {
  switch (field.kind) {
    case 'text':
      writeText(writer, field.number, String(value));
      return;
    case 'flag':
      writer.varint(value === true ? 1 : 0);
      writer.varint(field.number * 8);
      return;
    case 'integer':
      writer.varint(Number(value));
      writer.varint(field.number * 8);
      return;
    case 'double':
      writer.double(Number(value));
      writer.varint(field.number * 8 + 1);
      return;
    case 'texts':
      for (const item of [...(value as readonly string[])].reverse()) writeText(writer, field.number, item);
      return;
    case 'value':
      writeAny(writer, field.number, value);
      return;
    case 'values':
      for (const item of [...(value as readonly JsonValue[])].reverse()) writeAny(writer, field.number, item);
      return;
    case 'text-list': {
      const before = writer.length;
      writeText(writer, 1, String(value));
      close(writer, before, field.number);
      return;
    }
    case 'message':
      writeWrapped(messages, writer, field.number, field.message, field.wrappers ?? [], value);
      return;
    case 'messages':
      for (const item of [...(value as readonly JsonValue[])].reverse())
        writeWrapped(messages, writer, field.number, field.message, field.wrappers ?? [], item);
      return;
  }
}

/** Writes a number, boolean or text with field number 1, 2 or 3. Other values give an empty message. */
function writeScalar(writer: ReverseWriter, value: JsonValue): void {
  if (typeof value === 'string') writeText(writer, 3, value);
  else if (typeof value === 'boolean') writeField({}, writer, flagField(2), value);
  else if (isJsonNumber(value)) writeField({}, writer, doubleField(1), value);
}
