import { quoteAsGo, wellFormed } from '../text.ts';
import { DecodeError } from './errors.ts';
import { RawNumber } from './raw-number.ts';
import { setMember } from '../map-of.ts';

/**
 * A strict JSON reader that keeps repeated keys and the text of unusual numbers. Linear in time. Throws DecodeError.
 */
export class JsonReader {
  duplicates: WeakMap<object, ReadonlySet<string>> | undefined;
  private readonly text: string;
  private readonly depthMax: number;
  private position = 0;
  private depth = 0;

  constructor(text: string, depthMax: number) {
    this.text = text;
    this.depthMax = depthMax;
  }

  read(): unknown {
    const value = this.value();
    this.skipBlanks();
    if (this.position < this.text.length) throw this.unexpected('after top-level value');
    return value;
  }

  private value(): unknown {
    this.skipBlanks();
    const character = this.text[this.position];
    switch (character) {
      case '{':
        return this.nested(() => this.object());
      case '[':
        return this.nested(() => this.array());
      case '"':
        return this.string();
      case 't':
        return this.literal('true', true);
      case 'f':
        return this.literal('false', false);
      case 'n':
        return this.literal('null', null);
      default:
        break;
    }
    if (character === '-' || this.atDigit()) return this.number();
    throw this.unexpected('looking for beginning of value');
  }

  private nested(read: () => unknown): unknown {
    if (++this.depth > this.depthMax) throw new DecodeError('depth', 'exceeded max depth');
    const value = read();
    this.depth--;
    return value;
  }

  private object(): object {
    const members: Record<string, unknown> = {};
    let repeated: Set<string> | undefined;
    this.position++;
    this.skipBlanks();
    if (this.text[this.position] === '}') {
      this.position++;
      return members;
    }
    for (;;) {
      this.skipBlanks();
      if (this.text[this.position] !== '"') throw this.unexpected('looking for beginning of object key string');
      const key = this.string();
      this.skipBlanks();
      if (this.text[this.position] !== ':') throw this.unexpected('after object key');
      this.position++;
      if (Object.hasOwn(members, key)) {
        // A repeated field has the position of its last value.
        (repeated ??= new Set()).add(key);
        Reflect.deleteProperty(members, key);
      }
      setMember(members, key, this.value());
      this.skipBlanks();
      const next = this.text[this.position];
      if (next !== ',' && next !== '}') throw this.unexpected('after object key:value pair');
      this.position++;
      if (next === '}') break;
    }
    if (repeated !== undefined) {
      this.duplicates ??= new WeakMap();
      this.duplicates.set(members, repeated);
    }
    return members;
  }

  private array(): readonly unknown[] {
    const items: unknown[] = [];
    this.position++;
    this.skipBlanks();
    if (this.text[this.position] === ']') {
      this.position++;
      return items;
    }
    for (;;) {
      items.push(this.value());
      this.skipBlanks();
      const next = this.text[this.position];
      if (next !== ',' && next !== ']') throw this.unexpected('after array element');
      this.position++;
      if (next === ']') return items;
    }
  }

  private string(): string {
    const start = this.position++;
    for (;;) {
      const code = this.text.charCodeAt(this.position);
      if (Number.isNaN(code)) throw this.unexpected('in string literal');
      if (code === 0x22) break;
      if (code < 0x20) throw this.unexpected('in string literal');
      if (code !== 0x5c) {
        this.position++;
        continue;
      }
      this.position++;
      const escaped = this.text[this.position];
      if (escaped === undefined || !'"\\/bfnrtu'.includes(escaped)) throw this.unexpected('in string escape code');
      this.position++;
      if (escaped !== 'u') continue;
      for (let digit = 0; digit < 4; digit++) {
        if (!/[0-9a-fA-F]/.test(this.text[this.position] ?? ''))
          throw this.unexpected('in \\u hexadecimal character escape');
        this.position++;
      }
    }
    this.position++;
    return wellFormed(JSON.parse(this.text.slice(start, this.position)) as string);
  }

  private number(): number | RawNumber {
    const start = this.position;
    if (this.text[this.position] === '-') this.position++;
    if (this.text[this.position] === '0') this.position++;
    else this.digits('in numeric literal');
    let plain = true;
    if (this.text[this.position] === '.') {
      plain = false;
      this.position++;
      this.digits('after decimal point in numeric literal');
    }
    if (this.text[this.position] === 'e' || this.text[this.position] === 'E') {
      plain = false;
      this.position++;
      if (this.text[this.position] === '+' || this.text[this.position] === '-') this.position++;
      this.digits('in exponent of numeric literal');
    }
    const literal = this.text.slice(start, this.position);
    return plain && literal.length <= 15 ? Number(literal) : new RawNumber(literal);
  }

  private atDigit(): boolean {
    const code = this.text.charCodeAt(this.position);
    return code >= 0x30 && code <= 0x39;
  }

  private digits(where: string): void {
    if (!this.atDigit()) throw this.unexpected(where);
    while (this.atDigit()) this.position++;
  }

  private literal<V>(word: string, value: V): V {
    for (let index = 1; index < word.length; index++) {
      this.position++;
      if (this.text[this.position] !== word[index])
        throw this.unexpected(`in literal ${word} (expecting '${word[index] ?? ''}')`);
    }
    this.position++;
    return value;
  }

  private skipBlanks(): void {
    for (; ; this.position++) {
      const code = this.text.charCodeAt(this.position);
      if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return;
    }
  }

  private unexpected(where: string): DecodeError {
    const code = this.text.codePointAt(this.position);
    if (code === undefined) return new DecodeError('syntax', 'unexpected end of JSON input');
    return new DecodeError('syntax', `invalid character ${quoteCharacter(String.fromCodePoint(code))} ${where}`);
  }
}

function quoteCharacter(character: string): string {
  if (character === "'") return "'\\''";
  if (character === '"') return "'\"'";
  return `'${quoteAsGo(character).slice(1, -1)}'`;
}
