import { assertWithinLimit, LimitError } from '../../limits.ts';
import { compileRegExp, translateRegExp } from '../patterns.ts';
import { InputText, awkText, uninitialized, type AwkValue } from './values.ts';

/** Programs run synchronously, so the loop iterations per record are limited. */
const iterationsMax = 1_000_000;
const fieldsMax = 100_000;

/** The variables and the current record of a running awk program. */
export class Runtime {
  readonly variables = new Map<string, AwkValue>(
    Object.entries({ FS: ' ', OFS: ' ', ORS: '\n', NR: 0, FNR: 0, NF: 0 }),
  );
  readonly arrays = new Map<string, Map<string, AwkValue>>();
  readonly out: (text: string) => void;
  exitCode = 0;
  #record = '';
  #fields: string[] = [];
  #iterations = 0;

  constructor(out: (text: string) => void) {
    this.out = out;
  }

  get(name: string): AwkValue {
    return this.variables.get(name) ?? uninitialized;
  }

  set(name: string, value: AwkValue): void {
    if (name === 'NF') this.#setFields(this.#fields, Number(awkText(value)));
    else this.variables.set(name, value);
  }

  array(name: string): Map<string, AwkValue> {
    const array = this.arrays.get(name) ?? new Map<string, AwkValue>();
    this.arrays.set(name, array);
    return array;
  }

  field(index: number): AwkValue {
    return new InputText(index === 0 ? this.#record : (this.#fields[index - 1] ?? ''));
  }

  setField(index: number, text: string): void {
    if (index === 0) {
      this.#record = text;
      this.#fields = this.split(text);
      this.variables.set('NF', this.#fields.length);
      return;
    }
    this.#fields[index - 1] = text;
    this.#setFields(this.#fields, this.#fields.length);
  }

  #setFields(fields: readonly string[], length: number): void {
    if (length > fieldsMax) throw new LimitError('too many fields');
    this.#fields = Array.from({ length }, (_, index) => fields[index] ?? '');
    this.#record = assertWithinLimit(this.#fields.join(awkText(this.get('OFS'))));
    this.variables.set('NF', length);
  }

  split(text: string, separator: string | RegExp = awkText(this.get('FS'))): string[] {
    if (separator === ' ') return text.match(/\S+/g) ?? [];
    if (text === '') return [];
    const isLiteral = typeof separator !== 'string' || separator.length <= 1;
    return text.split(isLiteral ? separator : compileRegExp(translateRegExp(separator, true)));
  }

  startRecord(line: string): void {
    this.#iterations = 0;
    for (const name of ['NR', 'FNR']) this.variables.set(name, Number(awkText(this.get(name))) + 1);
    this.setField(0, line);
  }

  countIteration(): void {
    if (++this.#iterations > iterationsMax) throw new LimitError(`loops are limited to ${iterationsMax} iterations`);
  }
}
