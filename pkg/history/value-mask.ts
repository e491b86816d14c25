import { isJsonObject, type JsonValue, parseJsonObject } from '../base/json.ts';

/** The lists of a pod whose entries have a `value` that is often a credential. */
const listsOfValues = ['env', 'httpHeaders'];

const credentialName = '(?:pass|passwd|password|secret|token|(?:api|access|secret|private)[-_]?key)';
/** `--password=VALUE` or `PGPASSWORD='VALUE'`. */
const assignment = new RegExp(`(${credentialName}=)("[^"]*"|'[^']*'|[^\\s&;"']+)`, 'gi');
/** `--password VALUE` in a script. */
const flagWithValue = new RegExp(
  `((?:^|\\s)--[\\w-]{0,40}?${credentialName} +)("[^"]*"|'[^']*'|[^\\s&;"'-][^\\s&;]*)`,
  'gi',
);
/** `--password`, whose value is the next argument. */
const flagAlone = new RegExp(`^-[\\w-]*${credentialName}$`, 'i');
/** `postgres://user:VALUE@host`. */
const passwordInUrl = /(:\/\/[^\s:/@]*:)([^\s/@]+)(?=@)/g;

/** Reports whether a text contains a placeholder, so that its real value is unknown. */
export const isMasked = (text: string): boolean => /\*\*\*\d/.test(text);

/**
 * Hides the values in objects that can be credentials. Equal values get the same number, so a diff still shows which
 * ones changed.
 */
export class ValueMask {
  readonly #numbers = new Map<string, number>();
  /** Successive versions of an object share their unchanged parts. */
  readonly #masked = new WeakMap<object, object>();

  apply<T extends object>(object: T): T {
    let masked = this.#masked.get(object);
    if (masked === undefined) {
      masked = Object.fromEntries(Object.entries(object).map(([key, value]) => [key, this.#field(key, value)]));
      this.#masked.set(object, masked);
    }
    return masked as T;
  }

  #field(key: string, value: JsonValue): JsonValue {
    if (typeof value === 'string') return this.#text(value);
    if (isJsonObject(value)) return this.apply(value);
    if (!Array.isArray(value)) return value;
    return value.map((item: JsonValue, index) => this.#item(key, item, value[index - 1]));
  }

  #item(listName: string, item: JsonValue, previous: unknown): JsonValue {
    if (listsOfValues.includes(listName) && isJsonObject(item) && typeof item['value'] === 'string') {
      return { ...item, value: this.#placeholder(item['value']) };
    }
    const followsFlag = typeof previous === 'string' && flagAlone.test(previous);
    if (followsFlag && typeof item === 'string' && !item.startsWith('--')) return this.#placeholder(item);
    return this.#field('', item);
  }

  #text(text: string): string {
    // kubectl, kapp and operators keep a copy of the manifest in an annotation.
    const manifest = text.startsWith('{') ? parseJsonObject(text) : undefined;
    if (manifest !== undefined) return JSON.stringify(this.apply(manifest));
    const hide = (_: string, prefix: string, value: string): string => prefix + this.#placeholder(value);
    return text.replace(assignment, hide).replace(flagWithValue, hide).replace(passwordInUrl, hide);
  }

  #placeholder(value: string): string {
    if (value === '') return value;
    const number = this.#numbers.get(value) ?? this.#numbers.size + 1;
    this.#numbers.set(value, number);
    return `***${number}`;
  }
}
