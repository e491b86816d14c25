import { endOfString } from '../../base/json-text.ts';

/**
 * Returns the text of one value in a JSON document, by its path of field names and list positions; undefined when there
 * is no such value. The JSON must be valid.
 */
export function memberText(json: string, path: readonly (string | number)[]): string | undefined {
  let start: number | undefined = afterBlanks(json, 0);
  for (const part of path) {
    start = typeof part === 'number' ? itemStart(json, start, part) : memberStart(json, start, part);
    if (start === undefined) return undefined;
  }
  return json.slice(start, endOfValue(json, start));
}

/** The last one of repeated fields counts. */
function memberStart(json: string, object: number, name: string): number | undefined {
  let found: number | undefined;
  let at = afterBlanks(json, object + 1);
  while (json[at] === '"') {
    const end = endOfString(json, at) + 1;
    const value = afterBlanks(json, json.indexOf(':', end) + 1);
    if (JSON.parse(json.slice(at, end)) === name) found = value;
    at = afterBlanks(json, endOfValue(json, value));
    if (json[at] !== ',') break;
    at = afterBlanks(json, at + 1);
  }
  return found;
}

function itemStart(json: string, list: number, index: number): number | undefined {
  let at = afterBlanks(json, list + 1);
  for (let place = 0; place < index; place++) {
    at = afterBlanks(json, endOfValue(json, at));
    if (json[at] !== ',') return undefined;
    at = afterBlanks(json, at + 1);
  }
  return at;
}

function afterBlanks(json: string, start: number): number {
  let at = start;
  while (json[at] === ' ' || json[at] === '\n' || json[at] === '\t' || json[at] === '\r') at++;
  return at;
}

function endOfValue(json: string, start: number): number {
  let depth = 0;
  for (let at = start; at < json.length; at++) {
    switch (json[at]) {
      case '"':
        at = endOfString(json, at);
        if (depth === 0) return at + 1;
        break;
      case '{':
      case '[':
        depth++;
        break;
      case '}':
      case ']':
        // The end of the enclosing object or list also ends a number or a word.
        if (depth === 0) return at;
        if (--depth === 0) return at + 1;
        break;
      case ',':
      case ' ':
      case '\n':
      case '\t':
      case '\r':
        if (depth === 0) return at;
        break;
      default:
        break;
    }
  }
  return json.length;
}
