import { isJsonObject, type JsonValue } from '../../base/json.ts';
import { CheckError } from '../check-options.ts';
import type { Manifest } from '../setup/manifests.ts';

/** An object's values by field path. The items of a list without keys share one path, and are sorted. */
export type Fields = ReadonlyMap<string, readonly string[]>;

/** Returns true for a field that the user has excluded. The path '' stands for the whole object. */
export type IgnoreRules = (object: Manifest, path: string) => boolean;

const glob = (text: string): string => text.replaceAll(/[^\w*]/g, '\\$&').replaceAll('*', '.*');

/** Parses rules of the form KIND[/NAME][:PATH]. A path includes the fields below it, and `*` matches any text. */
export function parseIgnoreRules(texts: readonly string[]): IgnoreRules {
  const rules = texts.map((text) => {
    const [, kind, name = '*', path] = /^([\w*]+)(?:\/([^:]+))?(?::\.?(.+))?$/.exec(text) ?? [];
    if (kind === undefined)
      throw new CheckError(`--ignore: "${text}" must be KIND[/NAME][:PATH], such as App:status.took`);
    return {
      object: new RegExp(`^${glob(kind)}/${glob(name)}$`, 'i'),
      path: new RegExp(path === undefined ? '' : `^${glob(path)}(?:$|[.[])`),
    };
  });
  return ({ kind, metadata }, path) =>
    rules.some((rule) => rule.object.test(`${kind}/${metadata.name}`) && rule.path.test(path));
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

const bookkeeping = /^metadata\.(?:resourceVersion|managedFields|generation|creationTimestamp)$/;

/** Flattens an object, without the metadata that changes with every write. Empty lists and maps count as absent. */
export function flatten(object: JsonValue): Fields {
  const fields = new Map<string, string[]>();
  const visit = (path: string, value: JsonValue | undefined): void => {
    if (value === null || value === undefined || bookkeeping.test(path)) return;
    if (isJsonObject(value))
      for (const [key, item] of Object.entries(value)) visit(path === '' ? key : `${path}.${key}`, item);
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

/** Formats the values of a field for a report. */
export function formatValues(values: readonly string[] | undefined): string {
  if (values === undefined) return 'absent';
  const text = values.map((value) => JSON.stringify(value)).join(', ');
  return text.length > 100 ? `${text.slice(0, 60)}...${text.slice(-37)}` : text;
}
