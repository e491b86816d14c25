import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import { OptionError } from '../../../base/option-error.ts';
import { withSource } from './spec-values.ts';

/** Typed access to a mapping of a config file. Errors name the field. */
export class Fields {
  readonly #values: JsonObject;
  readonly #path: string;

  /** Throws when the mapping has a field that is not `known`. */
  constructor(value: JsonValue | undefined, known: readonly string[] | 'any', path = '') {
    const values = value ?? {};
    if (!isJsonObject(values)) throw new OptionError(`${path === '' ? 'the document' : path}: must be a mapping`);
    this.#values = values;
    this.#path = path;
    const unknown = known === 'any' ? undefined : this.names.find((name) => !known.includes(name));
    if (unknown !== undefined && known !== 'any')
      throw new OptionError(`${this.pathOf(unknown)}: unknown field; valid fields are ${known.join(', ')}`);
  }

  /** The fields that have a value. */
  get names(): readonly string[] {
    return Object.keys(this.#values).filter((name) => this.#values[name] !== null);
  }

  pathOf(name: string): string {
    return this.#path === '' ? name : `${this.#path}.${name}`;
  }

  value(name: string): JsonValue | undefined {
    return this.#values[name] ?? undefined;
  }

  #typed<T extends JsonValue>(name: string, type: string, wanted: string): T | undefined {
    const value = this.value(name);
    if (value !== undefined && typeof value !== type) throw new OptionError(`${this.pathOf(name)}: must be ${wanted}`);
    return value as T | undefined;
  }

  string(name: string): string | undefined {
    return this.#typed<string>(name, 'string', 'a string');
  }

  required(name: string): string {
    const value = this.string(name);
    if (value === undefined) throw new OptionError(`${this.pathOf(name)}: is required`);
    return value;
  }

  /** A string, converted by `parse`. */
  parsed<T>(name: string, parse: (text: string) => T): T | undefined {
    const text = this.string(name);
    return text === undefined ? undefined : withSource(this.pathOf(name), () => parse(text));
  }

  number(name: string): number | undefined {
    return this.#typed<number>(name, 'number', 'a number');
  }

  boolean(name: string): boolean | undefined {
    return this.#typed<boolean>(name, 'boolean', 'true or false');
  }

  /** A string, number or boolean, as the value of a flag or a label. */
  scalar(name: string): string {
    const value = this.value(name) ?? '';
    if (typeof value === 'object') throw new OptionError(`${this.pathOf(name)}: must be a string, number or boolean`);
    return String(value);
  }

  mapping(name: string, known: readonly string[] | 'any' = 'any'): Fields {
    return new Fields(this.value(name), known, this.pathOf(name));
  }

  /** A mapping of names to booleans. */
  switches(name: string): Readonly<Record<string, boolean>> | undefined {
    const gates = this.mapping(name);
    if (gates.names.length === 0) return undefined;
    return Object.fromEntries(gates.names.map((gate) => [gate, gates.boolean(gate) === true]));
  }

  list<T>(name: string, parse: (item: JsonValue, path: string) => T): readonly T[] | undefined {
    const value = this.value(name);
    if (value === undefined) return undefined;
    if (!Array.isArray(value)) throw new OptionError(`${this.pathOf(name)}: must be a list`);
    return (value as readonly JsonValue[]).map((item, index) => parse(item, `${this.pathOf(name)}[${index}]`));
  }

  /** A list of strings, each converted by `parse`. */
  strings<T>(name: string, parse: (text: string, path: string) => T): readonly T[] | undefined {
    return this.list(name, (item, path) => {
      if (typeof item !== 'string') throw new OptionError(`${path}: must be a string`);
      return withSource(path, () => parse(item, path));
    });
  }
}
