import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import type { Variables } from './variables.ts';

const uuid = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}/g;
const microTime = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{6}Z/g;
const time = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)/g;
/** The alphabet of generated names. */
export const nameLetter = '[bcdfghjklmnpqrstvwxz2456789]';
/** The server truncates a longer prefix, so that the generated name has 63 characters. */
const prefixLengthMax = 58;
/** A shorter number could occur in a scenario by coincidence. */
const sentVersionLengthMin = 4;

export function escapeRegExp(text: string): string {
  return text.replace(/[.+^${}()|[\]\\?*]/g, '\\$&');
}

/**
 * Replaces values that differ between runs, such as times, UIDs and generated names, with placeholders. It runs both
 * when recording and when comparing. Values that the scenario sends are never replaced.
 */
export class Placeholders {
  readonly #variables: Variables;
  /** The recording as text, without the expected responses. */
  readonly #sentText: string;
  readonly #prefixes: readonly string[];
  /** The placeholders of random values in earlier responses, which may occur in later messages. */
  readonly #learned = new Map<string, string>();
  readonly #numbers = { uid: new Map<string, number>(), rv: new Map<string, number>() };

  constructor(recording: unknown, variables: Variables) {
    this.#variables = variables;
    const prefixes = new Set<string>();
    this.#sentText = JSON.stringify(recording, (key, value: unknown) => {
      if (key === 'generateName' && typeof value === 'string' && value !== '') prefixes.add(value);
      return key === 'expect' ? undefined : value;
    });
    this.#prefixes = [...prefixes].map((prefix) => prefix.slice(0, prefixLengthMax));
  }

  isSent(text: string): boolean {
    return this.#sentText.includes(text);
  }

  /** Returns the placeholder, unless the scenario sends the value. */
  unlessSent(value: string, placeholder: string): string {
    return this.isSent(value) ? value : placeholder;
  }

  /** Returns `<uid:1>` for the first uid, `<uid:2>` for the next, and the same one for the same value. */
  numbered(kind: 'uid' | 'rv', value: string): string {
    const numbers = this.#numbers[kind];
    const number = numbers.get(value) ?? numbers.size + 1;
    numbers.set(value, number);
    return `<${kind}:${number}>`;
  }

  learn(value: string, placeholder: string): void {
    this.#learned.set(value, placeholder);
  }

  /** Learns the random names, hashes and addresses of all objects in a response. */
  learnFrom(value: JsonValue | undefined): void {
    if (Array.isArray(value)) for (const element of value as readonly JsonValue[]) this.learnFrom(element);
    if (!isJsonObject(value)) return;
    if (isJsonObject(value['metadata'])) this.#learnNames(value, value['metadata']);
    const address = isJsonObject(value['spec']) ? value['spec']['clusterIP'] : undefined;
    if (value['kind'] === 'Service' && typeof address === 'string' && /^\d/.test(address) && !this.isSent(address))
      this.learn(address, '<ip>');
    for (const field of Object.values(value)) this.learnFrom(field);
  }

  #learnNames({ kind }: JsonObject, { name, generateName, labels, ownerReferences }: JsonObject): void {
    const [owner] = jsonObjects(ownerReferences);
    if (typeof name === 'string') {
      if (typeof generateName === 'string' && name !== generateName && name.startsWith(generateName)) {
        if (!this.isSent(name) && !this.#learned.has(name)) this.learn(name, `${this.text(generateName)}<gen>`);
      }
      if (kind === 'Job' && owner?.['kind'] === 'CronJob') this.learn(name, name.replace(/-\d+$/, '-<sched>'));
      if (kind === 'ControllerRevision' && owner !== undefined) this.learn(name, `${String(owner['name'])}-<hash>`);
    }
    for (const label of ['pod-template-hash', 'controller-revision-hash']) {
      const hash = isJsonObject(labels) ? labels[label] : undefined;
      if (typeof hash === 'string' && hash !== '' && !this.isSent(hash)) this.learn(hash, '<hash>');
    }
  }

  text(original: string): string {
    return this.#withoutVersions(this.#withoutNames(original))
      .replace(/in scheme "[^"]*"/g, 'in scheme "<scheme>"')
      .replace(/\bkube-api-access-[a-z0-9]{5}\b/g, 'kube-api-access-<gen>');
  }

  #withoutNames(original: string): string {
    let text = original;
    // The namespace's name ends in the random suffix, and so it comes first.
    for (const name of ['ns', 'rand']) {
      const value = this.#variables.get(name);
      if (value !== undefined) text = text.replaceAll(value, () => `\${${name}}`);
    }
    const longestFirst = [...this.#learned].sort(([a], [b]) => b.length - a.length);
    for (const [value, placeholder] of longestFirst) text = text.replaceAll(value, () => placeholder);
    for (const prefix of this.#prefixes) {
      if (!text.includes(prefix)) continue;
      const generated = new RegExp(`${escapeRegExp(prefix)}${nameLetter}{5}(?![a-z0-9])`, 'g');
      text = text.replace(generated, () => `${prefix}<gen>`);
    }
    return text
      .replace(uuid, (value) => (this.isSent(value) ? value : this.numbered('uid', value)))
      .replace(microTime, (value) => this.unlessSent(value, '<microtime>'))
      .replace(time, (value) => this.unlessSent(value, '<time>'));
  }

  /** Messages name resourceVersions in several ways. */
  #withoutVersions(text: string): string {
    return text
      .replace(
        /(resource ?versions?(?: is)?:? "?)(\d+)\b( \(\d+\))?/gi,
        (all, before: string, version: string, current?: string) =>
          version.length >= sentVersionLengthMin && this.isSent(version)
            ? all
            : `${before}<rv>${current === undefined ? '' : ' (<rv>)'}`,
      )
      .replace(/(current: )\d+/g, '$1<rv>')
      .replace(/(\\*"resourceVersion\\*":\\*")\d+/g, '$1<rv>')
      .replace(
        /(ResourceVersion in (?:the )?(?:precondition|record) \()(\d+)\)/g,
        (all, before: string, version: string) => (version === '1' ? all : `${before}<rv>)`),
      );
  }
}
