import { parseCidr } from '../../../api/addresses.ts';
import { parseFlag } from '../../../api/ingress-annotations.ts';
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { checkDns1123Subdomain } from '../../../api/names.ts';
import { parseIp } from '../../../base/ip-address.ts';
import type { Template } from '../model.ts';

/** Closes an Ingress, because serving it without the annotation would give wrong responses. */
export class InvalidAnnotation extends Error {
  constructor(name: string, problem: string) {
    super(`annotation ${annotationPrefix}${name}: ${problem}`);
  }
}

/** Takes the result of a parser in templates.ts. */
export function validTemplate(name: string, parsed: Template | string): Template {
  if (typeof parsed === 'string') throw new InvalidAnnotation(name, parsed);
  return parsed;
}

export const isRange = (text: string): boolean => parseCidr(text) !== undefined || parseIp(text) !== undefined;

/** Reads `NAME` or `NAMESPACE/NAME`. As in ingress-nginx by default, another namespace cannot be used. */
export function localName(reference: string, namespace: string): string | undefined {
  const name = reference.startsWith(`${namespace}/`) ? reference.slice(namespace.length + 1) : reference;
  return checkDns1123Subdomain(name).length === 0 ? name : undefined;
}

const sizeUnits: Readonly<Record<string, number>> = { k: 1024, m: 1024 ** 2, g: 1024 ** 3 };

/** Typed access to annotations. As in ingress-nginx, a malformed value counts as unset. It also causes a warning. */
export class AnnotationValues {
  readonly warnings: string[] = [];
  readonly #values: ReadonlyMap<string, string>;
  constructor(values: ReadonlyMap<string, string>) {
    this.#values = values;
  }

  warn(name: string, problem: string): void {
    this.warnings.push(`annotation ${annotationPrefix}${name} is ignored: ${problem}`);
  }

  text(name: string): string | undefined {
    return this.#values.get(name);
  }

  matching(name: string, pattern: RegExp, expected: string): string | undefined {
    const text = this.text(name);
    if (text === undefined || pattern.test(text)) return text;
    this.warn(name, `"${text}" is not ${expected}`);
    return undefined;
  }

  flag(name: string): boolean | undefined {
    return parseFlag(this.matching(name, /^(?:[01tf]|true|false)$/i, 'true or false'));
  }

  number(name: string): number | undefined {
    const text = this.matching(name, /^\d{1,9}$/, 'a number');
    return text === undefined ? undefined : Number(text);
  }

  /** ingress-nginx accepts no unit. */
  durationMs(name: string, isNginx: boolean): number | undefined {
    const text = this.matching(name, isNginx ? /^\d+$/ : /^\d+s?$/, 'a number of seconds');
    return text === undefined ? undefined : Number.parseInt(text, 10) * 1000;
  }

  bytes(name: string): number | undefined {
    const text = this.matching(name, /^\d+[kmg]?$/i, 'a size such as 8m');
    return text === undefined ? undefined : Number.parseInt(text, 10) * (sizeUnits[text.slice(-1).toLowerCase()] ?? 1);
  }

  list(name: string): readonly string[] {
    return this.text(name)?.match(/[^,\s]+/g) ?? [];
  }

  /** Reads the first of the annotations that is set. */
  ranges(...names: readonly string[]): readonly string[] {
    const name = names.find((candidate) => this.#values.has(candidate));
    if (name === undefined) return [];
    const ranges = this.list(name);
    const wrong = ranges.length === 0 ? this.text(name) : ranges.find((text) => !isRange(text));
    if (wrong !== undefined) throw new InvalidAnnotation(name, `"${wrong}" is not an address range`);
    return ranges;
  }
}
