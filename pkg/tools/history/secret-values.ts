import { hiddenCharsMin, secretForms } from './secret-forms.ts';

export interface SecretData {
  readonly type?: string | undefined;
  /** The values are in base64. */
  readonly data?: Readonly<Record<string, string>> | undefined;
}

/** The other keys of these types are public, and have values such as `default`. */
const secretKeyByType: ReadonlyMap<string, string> = new Map([
  ['kubernetes.io/service-account-token', 'token'],
  ['bootstrap.kubernetes.io/token', 'token-secret'],
]);

const hashBits = 16;

/** Hashes the characters that even the shortest value has. */
function hashAt(text: string, start: number): number {
  let hash = 0;
  for (let index = start; index < start + hiddenCharsMin; index++) {
    hash = (hash * 67 + text.charCodeAt(index)) & (2 ** hashBits - 1);
  }
  return hash;
}

/** A value such as `postgres` or `5432` is also part of ordinary words and numbers. */
function isPartOfWord(text: string, start: number, value: string): boolean {
  const alphabet = [/^[a-z]{1,12}$/, /^\d{1,8}$/].find((pattern) => pattern.test(value));
  if (alphabet === undefined) return false;
  // MySQL's flag and an escaped line break end with a letter.
  const followsPrefix = /^(-p|\\[nt])$/.test(text.slice(Math.max(start - 2, 0), start));
  const continuesWord = alphabet.test(text.charAt(start - 1)) && !followsPrefix;
  return continuesWord || alphabet.test(text.charAt(start + value.length));
}

/** Finds the values of Secrets in text. One pass over the text finds all of them. */
export class SecretValues {
  readonly #formsByHash = new Map<number, Set<string>>();
  /** Says which hashes have forms. It is much faster than the map, which most characters therefore skip. */
  readonly #hasForms = new Uint8Array(2 ** hashBits);

  addSecret({ type = '', data = {} }: SecretData): void {
    const secretKey = secretKeyByType.get(type);
    for (const [key, encoded] of Object.entries(data)) {
      if (secretKey !== undefined && key !== secretKey) continue;
      this.add(new TextDecoder().decode(Uint8Array.from(atob(encoded), (byte) => byte.charCodeAt(0))));
    }
  }

  add(value: string): void {
    for (const form of secretForms(value)) {
      const hash = hashAt(form, 0);
      this.#hasForms[hash] = 1;
      this.#formsByHash.set(hash, (this.#formsByHash.get(hash) ?? new Set<string>()).add(form));
    }
  }

  /** Replaces each value in a text. Values that overlap are replaced as one, so that no part of either stays. */
  redact(text: string, replacement: (value: string) => string = () => '[redacted]'): string {
    let result = '';
    let copiedEnd = 0;
    for (const { start, end } of this.#ranges(text)) {
      result += text.slice(copiedEnd, start) + replacement(text.slice(start, end));
      copiedEnd = end;
    }
    return result + text.slice(copiedEnd);
  }

  #ranges(text: string): readonly { readonly start: number; readonly end: number }[] {
    const ranges: { readonly start: number; end: number }[] = [];
    for (let start = 0; start + hiddenCharsMin <= text.length; start++) {
      const hash = hashAt(text, start);
      if (this.#hasForms[hash] === 0) continue;
      for (const form of this.#formsByHash.get(hash) ?? []) {
        if (!text.startsWith(form, start) || isPartOfWord(text, start, form)) continue;
        const end = start + form.length;
        const last = ranges.at(-1);
        if (last !== undefined && start < last.end) last.end = Math.max(last.end, end);
        else ranges.push({ start, end });
      }
    }
    return ranges;
  }
}

/** The values that the Secrets of a cluster have had since a revision. */
export interface KnownSecrets {
  readonly values: SecretValues;
  readonly sinceRevision: number;
}
