import { isJsonNumber, type JsonObject, textOrEmpty } from '../base/json.ts';
import { type Cell, type TableColumn, type KindBehavior, type TableRow, at } from './behavior.ts';
import { ageOf, formatTime, parseTime } from './meta/time.ts';

/** Descriptions of columns that have the same meaning in every table. */
const descriptions: Readonly<Record<string, string>> = {
  Name: 'The name of the object, unique among its kind in its namespace.',
  Age: 'How long ago the object was created.',
  'Created At': 'The time at which the object was created.',
  Status: 'The state of the object.',
  Ready: 'The number of ready parts, and of all parts.',
  Restarts: 'The number of container restarts, and the time since the last one.',
  IP: 'The IP address of the pod.',
  Node: 'The node that the object is assigned to.',
  Selector: 'The label selector for the objects that it manages.',
  Containers: 'Names of the containers of its pods.',
  Images: 'Images of the containers of its pods.',
  Type: 'The type of the object.',
  'Cluster-IP': 'The virtual IP address inside the cluster.',
  'External-IP': 'The addresses that are reachable from outside the cluster.',
  'Port(s)': 'The ports that it exposes.',
  Desired: 'The desired number.',
  Current: 'The current number.',
  'Up-to-date': 'The number that match the latest template.',
  Available: 'The number that have been ready for at least minReadySeconds.',
};

/**
 * Creates one column per argument: `Name`, `Ready`, `Desired:integer`, `When:date`. A leading `*` shows the column only
 * with -o wide. The column `Name` has the format `name`.
 */
export function columnsOf(...words: readonly string[]): readonly TableColumn[] {
  return words.map((word) => {
    const wide = word.startsWith('*');
    const [name = '', type = 'string'] = (wide ? word.slice(1) : word).split(':');
    const description = Object.hasOwn(descriptions, name) ? (descriptions[name] ?? '') : `${name} of the object.`;
    return { name, type, format: name === 'Name' && !wide ? 'name' : '', description, priority: wide ? 1 : 0 };
  });
}

export function nameOf(object: JsonObject): string {
  return stringAt(object, 'metadata', 'name');
}

export function age(object: JsonObject, nowMs: number): string {
  return ageOf(at(object, 'metadata', 'creationTimestamp'), nowMs);
}

export function stringAt(object: JsonObject, ...path: readonly (string | number)[]): string {
  return textOrEmpty(at(object, ...path));
}

export function numberAt(object: JsonObject, ...path: readonly (string | number)[]): number {
  const value = at(object, ...path);
  return isJsonNumber(value) ? Number(value) : 0;
}

/** Joins up to `max` items and counts the rest: "a,b,c + 2 more...". */
export function listWithMore(items: readonly string[], max = 3, empty = '<none>'): string {
  if (items.length === 0) return empty;
  const shown = items.slice(0, max).join(',');
  return items.length > max ? `${shown} + ${String(items.length - max)} more...` : shown;
}

export function cells(...values: readonly Cell[]): TableRow {
  return { cells: values };
}

/** Makes a table of Name, the given columns and Age. */
export function tableOf(
  words: readonly string[],
  values: (object: JsonObject, nowMs: number) => readonly Cell[],
): Pick<KindBehavior, 'columns' | 'row'> {
  return {
    columns: columnsOf('Name', ...words, 'Age'),
    row: (object, nowMs) => ({ cells: [nameOf(object), ...values(object, nowMs), age(object, nowMs)] }),
  };
}

/** Columns of kinds that define none. */
export const defaultColumns: readonly TableColumn[] = [
  { name: 'Name', type: 'string', format: 'name', description: descriptions['Name'] ?? '', priority: 0 },
  { name: 'Created At', type: 'date', format: '', description: descriptions['Created At'] ?? '', priority: 0 },
];

export function defaultRow(object: JsonObject): TableRow {
  const created = parseTime(stringAt(object, 'metadata', 'creationTimestamp'));
  return cells(nameOf(object), created === undefined ? null : formatTime(created));
}

interface PodTemplateLike {
  readonly spec?: { readonly containers?: readonly { readonly name?: string; readonly image?: string }[] | null };
}

/** Returns the Containers and Images cells of a workload. */
export function containerCells(template: unknown): readonly [string, string] {
  const containers = (template as PodTemplateLike | undefined)?.spec?.containers ?? [];
  return [
    containers.map((container) => container.name ?? '').join(','),
    containers.map((container) => container.image ?? '').join(','),
  ];
}
