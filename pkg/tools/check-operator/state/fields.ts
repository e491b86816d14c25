import { attempt } from '../../../base/errors.ts';
import { isJsonObject, type JsonValue } from '../../../base/json.ts';
import { CheckError } from '../check-options.ts';
import type { Manifest } from '../setup/manifests.ts';

/** An object's values by field path. The items of a list without keys share one path, and are sorted. */
export type Fields = ReadonlyMap<string, readonly string[]>;

/** Returns true for a field that the user has excluded. The path '' stands for the whole object. */
export type IgnoreRules = (object: Manifest, path: string) => boolean;

const glob = (text: string): string => text.replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', '.*');

/** Returns a test for KIND[/NAME], in which `*` matches any text. */
export function objectPattern(text: string): (object: Manifest) => boolean {
  const pattern = new RegExp(`^${glob(text.includes('/') ? text : `${text}/*`)}$`, 'i');
  return ({ kind, metadata }) => pattern.test(`${kind}/${metadata.name}`);
}

/** Parses rules of the form KIND[/NAME][:PATH]. A path includes the fields below it, and `*` matches any text. */
export function parseIgnoreRules(texts: readonly string[]): IgnoreRules {
  const rules = texts.map((text) => {
    const [, kind, name = '*', path] = /^([\w*]+)(?:\/([^:]+))?(?::\.?(.+))?$/.exec(text) ?? [];
    if (kind === undefined)
      throw new CheckError(`--ignore: "${text}" must be KIND[/NAME][:PATH], such as App:status.took`);
    return {
      matches: objectPattern(`${kind}/${name}`),
      path: new RegExp(path === undefined ? '' : `^${glob(path)}(?:$|[.[])`),
    };
  });
  return (object, path) => rules.some((rule) => rule.matches(object) && rule.path.test(path));
}

/** Returns `Kind namespace/name`, with `*` for the random part of a generated name. */
export function objectId({ kind, metadata }: Manifest): string {
  const { namespace, name = '', generateName, labels } = metadata;
  const prefix = generateName?.slice(0, 58);
  const isGenerated = prefix !== undefined && name.length === prefix.length + 5 && name.startsWith(prefix);
  const stable = isGenerated ? `${prefix.replace(`${labels?.['pod-template-hash']}-`, '')}*` : name;
  return `${kind} ${namespace === undefined ? '' : `${namespace}/`}${stable}`;
}

function keyField(items: readonly JsonValue[]): string | undefined {
  return ['name', 'type', 'kind'].find((field) => {
    const keys = items.map((item) => (isJsonObject(item) ? item[field] : undefined));
    return keys.every((key) => typeof key === 'string') && new Set(keys).size === keys.length;
  });
}

const frameworkFields = new RegExp(
  [
    /^metadata\.annotations\.(?:[^/]*\/)?last-(?:applied|handled)(?:-configuration|-config|-spec)?(?:$|[.[])/,
    /^metadata\.annotations\.(?:kopf\.zalando\.org\/|kopf\.dev\/|[^/]*\/(?:kopf-managed|touch-dummy)$)/,
    /^status\.kopf\./,
  ]
    .map(({ source }) => source)
    .join('|'),
);
const handlerProgress =
  /^metadata\.annotations\.([^/]*)\/.*\.(?:started|stopped|delayed|purpose|retries|success|failure|message|subrefs\[\])$/;

/** Returns true for a field in which a client or framework keeps its own records, such as a last-applied annotation. */
export function isBookkeeping({ metadata }: Manifest, path: string): boolean {
  // kopf marks the custom prefixes under which it stores the progress of handlers.
  const prefix = handlerProgress.exec(path)?.[1];
  return (
    frameworkFields.test(path) || (prefix !== undefined && `${prefix}/kopf-managed` in (metadata.annotations ?? {}))
  );
}

/** Returns the object or list that an annotation holds as JSON, or else its text. */
function parseAnnotation(text: string): JsonValue {
  return /^\s*[[{]\s*[^\s\]}]/.test(text) ? (attempt(() => JSON.parse(text) as JsonValue) ?? text) : text;
}

const changesWithEveryWrite = /^metadata\.(?:resourceVersion|managedFields|generation|creationTimestamp)$/;

/**
 * Flattens an object and the JSON in its annotations, without the metadata that changes with every write. Empty lists
 * and maps count as absent.
 */
export function flatten(object: JsonValue): Fields {
  const fields = new Map<string, string[]>();
  const visit = (path: string, value: JsonValue | undefined): void => {
    if (value === null || value === undefined || changesWithEveryWrite.test(path)) return;
    if (isJsonObject(value))
      for (const [key, item] of Object.entries(value))
        visit(
          path === '' ? key : `${path}.${key}`,
          path === 'metadata.annotations' && typeof item === 'string' ? parseAnnotation(item) : item,
        );
    else if (typeof value === 'object') {
      const key = path === 'metadata.ownerReferences' ? 'kind' : keyField(value);
      for (const item of value)
        visit(`${path}[${key !== undefined && isJsonObject(item) ? String(item[key]) : ''}]`, item);
    } else if (fields.get(path)?.push(String(value)) === undefined) fields.set(path, [String(value)]);
  };
  visit('', object);
  for (const values of fields.values()) values.sort();
  return fields;
}

export const sameValues = (a: readonly string[] = [], b: readonly string[] = []): boolean =>
  a.length === b.length && a.every((value, index) => value === b[index]);

export const changedPaths = (a: Fields, b: Fields): readonly string[] =>
  [...new Set([...a.keys(), ...b.keys()])].filter((path) => !sameValues(a.get(path), b.get(path)));

type Values = readonly string[] | undefined;

const shownLength = 100;
/** The number of equal characters that are shown before the first difference. */
const contextLength = 30;

/** Formats two versions of a field for a report. Long values are shown from just before their first difference. */
export function formatPair(a: Values, b: Values): readonly [string, string] {
  const textOf = (values: Values): string => values?.map((value) => JSON.stringify(value)).join(', ') ?? 'absent';
  const [left, right] = [textOf(a), textOf(b)];
  let common = 0;
  while (common < left.length && left[common] === right[common]) common++;
  const start = Math.max(left.length, right.length) > shownLength ? Math.max(0, common - contextLength) : 0;
  const excerpt = (text: string): string =>
    `${start > 0 ? '...' : ''}${text.slice(start, start + shownLength)}${text.length > start + shownLength ? '...' : ''}`;
  return [excerpt(left), excerpt(right)];
}

/** Formats the change of a field as `old -> new`. */
export const formatChange = (before: Fields, after: Fields, path: string): string =>
  formatPair(before.get(path), after.get(path)).join(' -> ');
