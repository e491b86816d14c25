/**
 * FieldsV1, the JSON in which a field set is stored:
 *
 *   {"f:spec":{"f:replicas":{},"f:template":{".":{},"f:metadata":{}}}}   ".": the element is a member too
 */
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { newDraft, type FieldSet, type FieldSetDraft } from './field-set.ts';
import { canonicalElement, compareElements, unescapedElement } from './path-element.ts';

/** Parses a field set; undefined if the JSON is not one. Element types that a later version may add are skipped. */
export function parseFields(fields: JsonObject): FieldSet | undefined {
  const set = newDraft();
  return read(set, fields) ? set : undefined;
}

const laterKind = /^[^fikv]:/;

function read(draft: FieldSetDraft, fields: JsonObject): boolean {
  for (const text of Object.keys(fields)) {
    if (text === '.' || laterKind.test(text)) continue;
    const below = fields[text];
    const element = canonicalElement(text);
    if (element === undefined || !isJsonObject(below)) return false;
    const keys = Object.keys(below);
    if (keys.length === 0 || Object.hasOwn(below, '.')) draft.members.add(element);
    if (keys.length === 0) continue;
    const child = newDraft();
    if (!read(child, below)) return false;
    if (child.members.size > 0 || child.children.size > 0) draft.children.set(element, child);
  }
  return true;
}

export interface FieldsFormat {
  /** Writes the keys of list items without escapes for HTML, as from 1.38. Both forms are read. */
  readonly hasUnescapedKeys?: boolean;
}

export function formatFields(set: FieldSet, format: FieldsFormat = {}): JsonObject {
  const fields: Record<string, JsonObject> = {};
  write(fields, set, format);
  return fields;
}

function write(fields: Record<string, JsonObject>, { members, children }: FieldSet, format: FieldsFormat): void {
  const elements = [...members];
  for (const element of children.keys()) if (!members.has(element)) elements.push(element);
  for (const element of elements.sort(compareElements)) {
    const below: Record<string, JsonObject> = {};
    const child = children.get(element);
    if (child !== undefined) {
      if (members.has(element)) below['.'] = {};
      write(below, child, format);
    }
    fields[format.hasUnescapedKeys === true ? unescapedElement(element) : element] = below;
  }
}
