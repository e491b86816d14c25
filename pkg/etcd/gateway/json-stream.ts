import { ByteCollector } from '../../base/memory/byte-collector.ts';

/** Limit for a single value of a stream. */
const valueBytesMax = 2 * 1024 * 1024;

/** Splits a stream of JSON objects, with or without whitespace between them, into the text of each. */
export class JsonSplitter {
  readonly #begun = new ByteCollector();
  #depth = 0;
  #quoted = false;
  #escaped = false;

  /** Returns the objects that are now complete. Throws RangeError when one is too long. */
  push(chunk: string): string[] {
    const whole: string[] = [];
    let start = 0;
    for (let at = 0; at < chunk.length; at++) {
      if (!this.#endsAt(chunk.charAt(at))) continue;
      whole.push(this.#begun.take().toString() + chunk.slice(start, at + 1));
      start = at + 1;
    }
    this.#begun.push(Buffer.from(chunk.slice(start)));
    if (this.#begun.length > valueBytesMax) throw new RangeError(`a request of more than ${valueBytesMax} bytes`);
    return whole;
  }
  /** The remaining text: '' or the beginning of an object. */
  get rest(): string {
    const bytes = this.#begun.take();
    this.#begun.push(bytes);
    return bytes.toString().trim();
  }
  #endsAt(char: string): boolean {
    if (this.#quoted) {
      if (this.#escaped) this.#escaped = false;
      else if (char === '\\') this.#escaped = true;
      else if (char === '"') this.#quoted = false;
      return false;
    }
    if (char === '"') this.#quoted = true;
    if (char === '{' || char === '[') this.#depth++;
    if (char === '}' || char === ']') this.#depth--;
    return this.#depth === 0 && char === '}';
  }
}
