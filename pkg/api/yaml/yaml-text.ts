/**
 * Formats JSON values as YAML, byte for byte like the library that upstream's servers and kubectl use:
 *
 *   metadata:                      maps are sorted in natural order: a9 before a10
 *     creationTimestamp: "2026-…"  quoted where the plain text would have another type
 *   spec:
 *     args:                        lists are not indented below their key
 *     - --a=b
 *     script: |                    texts with line breaks are blocks
 *       echo
 *     text: long texts are wrapped at the first blank after column 80
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { formatDouble } from '../../cel/value/text.ts';
import { byteLength } from '../text.ts';
import { naturalOrder } from './natural-order.ts';
import { scalarText, yamlKey } from './yaml-scalar.ts';
import { runSliced, spend, type Sliced } from '../../base/work.ts';

/** Returns the text with a line break at the end. */
export function yamlText(value: JsonValue): string {
  return runSliced(yamlTextSteps(value));
}

/** As `yamlText`, but yields every few milliseconds. */
export function* yamlTextSteps(value: JsonValue): Sliced<string> {
  const writer = new YamlWriter();
  yield* writer.node(value, 0);
  writer.line(0);
  return writer.text;
}

const charactersPerStep = 64 * 1024;

/** A longer key is written as `? key`, with the value on the next line. */
const simpleKeyBytesMax = 128;

class YamlWriter {
  text = '';
  #lineStart = 0;
  #endsLine = false;
  #pauseAt = charactersPerStep;

  /** Writes a value at the current position; `indent` is the indentation of its fields. */
  *node(value: JsonValue | undefined, indent: number): Sliced<void> {
    if (Array.isArray(value) && value.length > 0) yield* this.#list(value as readonly JsonValue[], indent);
    else if (isJsonObject(value) && !isEmpty(value)) yield* this.#map(value, indent);
    else this.#scalar(value, indent);
  }

  #write(text: string): void {
    this.text += text;
    // Looking at the end of `text` itself would copy all of it, for every line.
    if (text !== '') this.#endsLine = text.endsWith('\n');
  }

  #isDue(): boolean {
    if (this.text.length < this.#pauseAt) return false;
    spend(charactersPerStep);
    this.#pauseAt = this.text.length + charactersPerStep;
    return true;
  }

  line(indent: number): void {
    // A block text may already have ended the line.
    if (!this.#endsLine) this.#write('\n');
    this.#lineStart = this.text.length;
    this.#write(' '.repeat(indent));
  }

  *#map(map: JsonObject, indent: number): Sliced<void> {
    let first = true;
    for (const key of naturalOrder(Object.keys(map))) {
      const value = map[key];
      if (value === undefined) continue;
      if (this.#isDue()) yield;
      if (!first) this.line(indent);
      first = false;
      if (byteLength(key) > simpleKeyBytesMax || key.includes('\n')) {
        this.#write('? ');
        this.#scalar(key, indent);
        this.line(indent);
        this.#write(': ');
        yield* this.node(value, indent + 2);
      } else {
        this.#write(`${yamlKey(key)}:`);
        yield* this.#member(value, indent);
      }
    }
  }

  *#member(value: JsonValue, indent: number): Sliced<void> {
    const isList = Array.isArray(value) && value.length > 0;
    if (isList || (isJsonObject(value) && !isEmpty(value))) {
      const below = isList ? indent : indent + 2;
      this.line(below);
      yield* this.node(value, below);
    } else {
      this.#write(' ');
      this.#scalar(value, indent);
    }
  }

  *#list(list: readonly JsonValue[], indent: number): Sliced<void> {
    for (const [index, item] of list.entries()) {
      if (this.#isDue()) yield;
      if (index > 0) this.line(indent);
      this.#write('- ');
      yield* this.node(item, Array.isArray(item) || isJsonObject(item) ? indent + 2 : indent);
    }
  }

  /** Continuation lines are indented by two columns more than the parent. */
  #scalar(value: JsonValue | undefined, indent: number): void {
    if (typeof value === 'string') this.#write(scalarText(value, indent + 2, this.text.length - this.#lineStart));
    else if (Array.isArray(value)) this.#write('[]');
    else if (isJsonObject(value)) this.#write('{}');
    else if (typeof value === 'number') this.#write(numberText(value));
    else this.#write(String(value ?? null));
  }
}

function isEmpty(map: JsonObject): boolean {
  for (const key in map) if (map[key] !== undefined) return false;
  return true;
}

/** Whole numbers that fit into 64 bits are written as integers. */
function numberText(value: number): string {
  return Number.isInteger(value) && value >= -(2 ** 63) && value < 2 ** 64 ? String(value) : formatDouble(value);
}
