import type { JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { parseTemplate, type PathNode, JsonPathSyntaxError } from './parse.ts';
import { evaluate, type EvaluationOptions, JsonPathError } from './evaluate.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

const rangeDepthMax = 100;

type Results = readonly (readonly JsonValue[])[];

/** A template for kubectl's -o jsonpath, such as `{range .items[*]}{.metadata.name}{"\n"}{end}`. */
export class JsonPathTemplate {
  readonly #actions: readonly (readonly PathNode[])[];
  readonly #options: EvaluationOptions;
  /** Throws JsonPathSyntaxError. */
  constructor(text: string, { allowsMissing = true } = {}) {
    this.#options = { allowsMissing, budget: { left: Number.POSITIVE_INFINITY } };
    this.#actions = parseTemplate(text);
  }

  /** Returns the values of each action. Throws JsonPathError. */
  find(value: JsonValue): Results {
    const found: (readonly JsonValue[])[] = [];
    this.#run(0, value, found, 0);
    return found;
  }

  text(value: JsonValue): string {
    return this.find(value)
      .map((results) => results.map(valueText).join(' '))
      .join('');
  }

  /** Runs to the end of the template or of the current range, and returns the index of that end. */
  #run(from: number, value: JsonValue | undefined, found: (readonly JsonValue[])[], depth: number): number {
    if (depth > rangeDepthMax) throw new JsonPathError(`ranges are nested more than ${rangeDepthMax} levels deep`);
    for (let at = from; at < this.#actions.length; at++) {
      const [first, ...path] = this.#actions[at] ?? [];
      if (first?.kind === 'end') {
        if (depth === 0) throw new JsonPathError('not in range, nothing to end');
        return at;
      }
      if (first?.kind === 'range') {
        const items = value === undefined ? [] : evaluate([value], path, this.#options);
        let end = this.#actions.length;
        if (items.length === 0) end = this.#run(at + 1, undefined, [], depth + 1);
        for (const item of items) end = this.#run(at + 1, item, found, depth + 1);
        at = end;
      } else if (value !== undefined) found.push(evaluate([value], this.#actions[at] ?? [], this.#options));
    }
    return this.#actions.length;
  }
}

function valueText(value: JsonValue): string {
  if (value === null) return '<nil>';
  return typeof value === 'object' ? jsonText(withSortedKeys(value)) : String(value);
}

/** Parses a path for custom columns or sorting, where the braces and the leading dot are optional. */
export function relaxedPath(text: string): JsonPathTemplate {
  const [, inBraces, plain] = /^\{\.?([^{}]+)\}$|^\.?([^{}]+)$/.exec(text) ?? [];
  const path = inBraces ?? plain;
  if (path === undefined)
    throw new JsonPathSyntaxError(
      "unexpected path string, expected a 'name1.name2' or '.name1.name2' or '{name1.name2}' or '{.name1.name2}'",
    );
  return new JsonPathTemplate(`{.${path}}`);
}
