/**
 * Returns the paths that an applied configuration sets: scalars, atomic lists and maps, list items, and maps that are
 * empty or have free keys.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { insert, newDraft, type FieldSet, type FieldSetDraft } from './field-set.ts';
import { fieldElement, itemElement } from './path-element.ts';
import { memberShape, shapeFor, type ListShape, type MapShape, type Shape } from './schema.ts';
import { asList, asMap, isEmptyMap, keysOf } from './values.ts';

export function fieldsOfObject(shape: Shape, object: JsonObject): FieldSet {
  const draft = newDraft();
  collect(draft, [], shape, object);
  return draft;
}

function collect(draft: FieldSetDraft, path: readonly string[], open: Shape, value: JsonValue): void {
  const shape = shapeFor(open, value);
  if (shape.map !== undefined) {
    const map = asMap(value);
    if (shape.map.atomic) insert(draft, path);
    else if (map !== undefined) collectMembers(draft, path, shape.map, map);
  } else if (shape.scalar !== undefined) insert(draft, path);
  else if (shape.list !== undefined) {
    const list = asList(value);
    if (shape.list.atomic) insert(draft, path);
    else if (list !== undefined) collectItems(draft, path, shape.list, list);
  }
}

function collectMembers(draft: FieldSetDraft, path: readonly string[], map: MapShape, value: JsonObject): void {
  for (const key of keysOf(value)) {
    const member = value[key] as JsonValue;
    const below = [...path, fieldElement(key)];
    collect(draft, below, memberShape(map, key), member);
    if (member === null || (isJsonObject(member) && isEmptyMap(member)) || map.field(key) === undefined)
      insert(draft, below);
  }
}

/** An element that occurs twice is owned as a whole. An item that pruning has emptied still keeps its list. */
function collectItems(
  draft: FieldSetDraft,
  path: readonly string[],
  list: ListShape,
  items: readonly JsonValue[],
): void {
  const counts = new Map<string, number>();
  const elements = items.map((item) => {
    const made = itemElement(list, item);
    const element = 'fault' in made ? '' : made.element;
    counts.set(element, (counts.get(element) ?? 0) + 1);
    return element;
  });
  for (const [index, element] of elements.entries()) {
    const below = [...path, element];
    if (counts.get(element) === 1) collect(draft, below, list.item(), items[index] as JsonValue);
    insert(draft, below);
  }
}
