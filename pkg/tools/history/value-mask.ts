import { isJsonObject, type JsonObject, type JsonValue, parseJsonObject } from '../../base/json.ts';
import { hideCredentials, precedesCredential } from './credential-patterns.ts';
import { outputStart } from './program-output.ts';
import { SecretValues } from './secret-values.ts';

/** The lists of a pod whose entries have a `value` that is often a credential. */
const listsOfValues = ['env', 'httpHeaders'];

/** The fields with free text. The others have names, numbers and constants, which the dashboard needs intact. */
const freeTextFields = new Set(['message', 'annotations', 'command', 'args']);

/** A shorter value, such as `postgres` or `5432`, is in those other fields by coincidence. */
const distinctiveCharsMin = 12;

/** Reports whether a text contains a placeholder, so that its real value is unknown. */
export const isMasked = (text: string): boolean => /\*\*\*\d/.test(text);

export interface MaskOptions {
  readonly secrets?: SecretValues | undefined;
  /** Set it only if `secrets` has every value that a program may have printed. Otherwise, all output is hidden. */
  readonly keepsOutput?: boolean;
  /** The names of the objects. A Secret often has one, as the host of a database. */
  readonly names?: Iterable<string>;
}

/** Where a value is in an object. */
interface Place {
  readonly key: string;
  readonly parent: JsonObject;
  readonly isFreeText: boolean;
}

/**
 * Hides the values in objects that can be credentials. Equal values get the same number, so a diff still shows which
 * ones changed.
 */
export class ValueMask {
  readonly #numbers = new Map<string, number>();
  /** Successive versions of an object share their unchanged parts. */
  readonly #masked = new WeakMap<object, object>();
  readonly #secrets: SecretValues;
  readonly #keepsOutput: boolean;
  /** The values of Secrets that are part of a name. */
  readonly #publicValues = new Set<string>();
  /** The values that have a placeholder so far. A program may have printed its variables and arguments. */
  readonly #hiddenValues = new SecretValues();

  constructor({ secrets = new SecretValues(), keepsOutput = false, names = [] }: MaskOptions = {}) {
    this.#secrets = secrets;
    this.#keepsOutput = keepsOutput;
    for (const name of names) {
      secrets.redact(name, (value) => {
        this.#publicValues.add(value);
        return value;
      });
    }
  }

  apply<T extends object>(object: T): T {
    return this.#object(object as JsonObject, false) as T;
  }

  #object(parent: JsonObject, isInFreeText: boolean): object {
    let masked = this.#masked.get(parent);
    if (masked === undefined) {
      const entries = Object.entries(parent).map(([key, value]) => {
        const isFreeText = isInFreeText || freeTextFields.has(key);
        return [key, this.#field(value, { key, parent, isFreeText })];
      });
      masked = Object.fromEntries(entries) as object;
      this.#masked.set(parent, masked);
    }
    return masked;
  }

  #field(value: JsonValue | undefined, place: Place, programs = ''): unknown {
    if (typeof value === 'string') return this.#text(value, place, programs);
    if (isJsonObject(value)) return this.#object(value, place.isFreeText);
    return Array.isArray(value) ? this.#list(value, place) : value;
  }

  #list(items: readonly JsonValue[], place: Place): readonly unknown[] {
    const { image, command, args } = place.parent;
    const programs = ['command', 'args'].includes(place.key) ? JSON.stringify([image, command, args]) : '';
    return items.map((item, index) => {
      if (listsOfValues.includes(place.key) && isJsonObject(item) && typeof item['value'] === 'string') {
        return { ...item, value: this.#placeholder(item['value']) };
      }
      const previous = items[index - 1];
      const followsFlag = typeof previous === 'string' && precedesCredential(previous, programs);
      if (followsFlag && typeof item === 'string' && !item.startsWith('--')) return this.#placeholder(item);
      return this.#field(item, place, programs);
    });
  }

  #text(text: string, { key, parent, isFreeText }: Place, programs: string): string {
    const start = key === 'message' ? outputStart(text, parent) : undefined;
    if (start !== undefined) return text.slice(0, start) + this.#output(text.slice(start));
    // kubectl, kapp and operators keep a copy of the manifest in an annotation.
    const manifest = text.startsWith('{') ? parseJsonObject(text) : undefined;
    if (manifest !== undefined) return this.#hideSecrets(JSON.stringify(this.apply(manifest)), isFreeText);
    return this.#hideCredentials(this.#hideSecrets(text, isFreeText), programs);
  }

  #output(text: string): string {
    if (!this.#keepsOutput) return this.#placeholder(text);
    const withoutSecrets = this.#hideSecrets(text, true);
    return this.#hideCredentials(
      this.#hiddenValues.redact(withoutSecrets, (value) => this.#placeholder(value)),
      '',
    );
  }

  #hideSecrets(text: string, isFreeText: boolean): string {
    return this.#secrets.redact(text, (value) => {
      const isDistinctive = value.length >= distinctiveCharsMin && !this.#publicValues.has(value);
      return isFreeText || isDistinctive ? this.#placeholder(value) : value;
    });
  }

  #hideCredentials(text: string, programs: string): string {
    return hideCredentials(text, programs, (value) => (/^\*\*\*\d+$/.test(value) ? value : this.#placeholder(value)));
  }

  #placeholder(value: string): string {
    if (value === '') return value;
    let number = this.#numbers.get(value);
    if (number === undefined) {
      number = this.#numbers.size + 1;
      this.#numbers.set(value, number);
      if (this.#keepsOutput) this.#hiddenValues.add(value);
    }
    return `***${number}`;
  }
}
