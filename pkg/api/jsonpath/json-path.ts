import type { JsonValue } from '../../base/json.ts';
import { evaluate, JsonPathError, type StepBudget } from './evaluate.ts';
import { JsonPathSyntaxError, parseTemplate, type PathNode } from './parse.ts';

export const pathStepsMax = 200_000;
export const pathCharsMax = 4096;

/** A path from an API object, such as the printer column `.status.conditions[?(@.type=="Ready")].status` of a CRD. */
export class JsonPath {
  readonly #nodes: readonly PathNode[];
  constructor(nodes: readonly PathNode[]) {
    this.#nodes = nodes;
  }

  /** Returns every matching value, or none if the evaluation fails or exceeds the budget. */
  find(value: JsonValue, budget: StepBudget = { left: pathStepsMax }): readonly JsonValue[] {
    try {
      return evaluate([value], this.#nodes, { allowsMissing: true, budget });
    } catch (err) {
      if (err instanceof JsonPathError) return [];
      throw err;
    }
  }
}

/** Parses a path without braces. Throws JsonPathSyntaxError. */
export function parseJsonPath(text: string): JsonPath {
  if (text.length > pathCharsMax) throw new JsonPathSyntaxError('the path is too long');
  return new JsonPath(parseTemplate(`{${text}}`)[0] ?? []);
}
