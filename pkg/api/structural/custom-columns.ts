/** The table of a custom kind: Name, then the columns of its CRD, or Age when it defines none. */
import { isJsonNumber, type JsonObject, type JsonValue, textOrEmpty } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { formatDouble } from '../../cel/value/text.ts';
import type { Cell, KindBehavior, TableColumn } from '../behavior.ts';
import { columnsOf, nameOf } from '../columns.ts';
import { humanDuration, parseTime } from '../meta/time.ts';
import { parseJsonPath, pathStepsMax, type JsonPath } from '../jsonpath/json-path.ts';
import { JsonPathSyntaxError } from '../jsonpath/parse.ts';

interface CustomColumn extends TableColumn {
  readonly path: JsonPath;
}

const age: JsonObject = {
  name: 'Age',
  type: 'date',
  jsonPath: '.metadata.creationTimestamp',
  description: 'How long ago the object was created.',
};

export function customTable(definitions: readonly JsonObject[]): Required<Pick<KindBehavior, 'columns' | 'row'>> {
  const own = readable(definitions.length === 0 ? [age] : definitions);
  return {
    columns: [
      ...columnsOf('Name'),
      ...own.map(({ name, type, format, description, priority }) => ({ name, type, format, description, priority })),
    ],
    row: (object, nowMs) => {
      const budget = { left: pathStepsMax };
      return {
        cells: [nameOf(object), ...own.map(({ type, path }) => cellOf(type, path.find(object, budget)[0], nowMs))],
      };
    },
  };
}

/** Drops all columns from the first one whose path cannot be parsed, as upstream does. */
function readable(definitions: readonly JsonObject[]): readonly CustomColumn[] {
  const columns = definitions.map(columnOf);
  const end = columns.indexOf(undefined);
  return columns.slice(0, end < 0 ? undefined : end).filter((column) => column !== undefined);
}

function columnOf(definition: JsonObject): CustomColumn | undefined {
  const path = pathOf(textOrEmpty(definition['jsonPath']));
  if (path === undefined) return undefined;
  const priority = definition['priority'];
  return {
    name: textOrEmpty(definition['name']),
    type: textOrEmpty(definition['type']),
    format: textOrEmpty(definition['format']),
    description: textOrEmpty(definition['description']) || `${textOrEmpty(definition['name'])} of the object.`,
    priority: typeof priority === 'number' ? priority : 0,
    path,
  };
}

function pathOf(text: string): JsonPath | undefined {
  try {
    return parseJsonPath(text);
  } catch (err) {
    if (err instanceof JsonPathSyntaxError) return undefined;
    throw err;
  }
}

function cellOf(type: string, value: JsonValue | undefined, nowMs: number): Cell {
  if (value === undefined) return null;
  if (value === null) return type === 'string' ? '<no value>' : null;
  switch (type) {
    case 'string':
      return textCell(value);
    case 'integer':
      return typeof value === 'bigint' ? value : typeof value === 'number' ? Math.trunc(value) : null;
    case 'number':
      return isJsonNumber(value) ? Number(value) : null;
    case 'boolean':
      return typeof value === 'boolean' ? value : null;
    case 'date':
      return typeof value === 'string' ? dateCell(value, nowMs) : null;
    default:
      return null;
  }
}

function textCell(value: JsonValue): string {
  if (typeof value === 'number' && !Number.isSafeInteger(value)) return formatDouble(value);
  return typeof value === 'object' ? jsonText(value) : String(value);
}

function dateCell(text: string, nowMs: number): string {
  if (text === '') return '<unknown>';
  const then = parseTime(text);
  return then === undefined ? '<invalid>' : humanDuration(nowMs - then);
}
