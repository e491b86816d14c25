/** Paths of validation rules and selectable fields: `.spec.a`, `.spec['with.dot'].b`. */
import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import { membersOf } from '../../structural/schema.ts';

export interface FieldTarget {
  readonly schema: JsonObject;
  readonly steps: readonly string[];
  /** The path in the format of error fields: spec.a, spec.map[key]. */
  readonly text: string;
}

export interface PathProblem {
  readonly fault: string;
}

const tokenPattern = /'(?:[^'\\]|\\.)*'|[.[\]]|[^.[\]]+/gs;
const endedEarly: PathProblem = { fault: 'unexpected end of JSON path' };

/** Returns the schema at a path, or the reason why there is none. */
export function resolveFieldPath(
  root: JsonObject,
  path: string,
  { brackets }: { readonly brackets: boolean },
): FieldTarget | PathProblem {
  const tokens = (path.match(tokenPattern) ?? []).values();
  let target: FieldTarget = { schema: root, steps: [], text: '' };
  for (const opening of tokens) {
    if (opening !== '.' && opening !== '[') return { fault: `expected [ or . but got: ${opening}` };
    const quoted = opening === '[';
    if (quoted && !brackets) return { fault: 'array notation is not allowed' };
    const name = tokens.next().value;
    if (name === undefined) return endedEarly;
    if (quoted && !/^'.*'$/s.test(name)) return { fault: `expected single quoted string but got ${name}` };
    const next = step(target, quoted ? name.slice(1, -1).replace(/\\(.)/gs, '$1') : name);
    if (next === undefined) return { fault: 'does not refer to a valid field' };
    target = next;
    const closing = quoted ? tokens.next().value : ']';
    if (closing !== ']') return closing === undefined ? endedEarly : { fault: `expected ] but got ${closing}` };
  }
  return target;
}

function step({ schema, steps, text }: FieldTarget, name: string): FieldTarget | undefined {
  const property = new Map(membersOf(schema['properties'])).get(name);
  if (property !== undefined)
    return { schema: property, steps: [...steps, name], text: text === '' ? name : `${text}.${name}` };
  const element = schema['additionalProperties'];
  return isJsonObject(element) ? { schema: element, steps: [...steps, name], text: `${text}[${name}]` } : undefined;
}
