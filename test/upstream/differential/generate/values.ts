import type { JsonObject, JsonValue } from '../../../../pkg/base/json.ts';
import { jsonText } from '../../../../pkg/base/json-text.ts';
import type { Dice } from './dice.ts';
import type { Field, Schema, Schemas } from './schemas.ts';
import { wordFor } from './words.ts';

const depthMax = 4;
const oddIntegers = [0, 0, -1, -1, 1, 100, 101, 511, 512, 600, 3601, 65_535, 65_536, 100_001];
const oddNumbers = [...oddIntegers, 2 ** 31 - 1, 2 ** 31, -(2 ** 31), 2n ** 63n - 1n];
const untypedValues: readonly JsonValue[] = [
  {},
  { a: 1 },
  { a: { b: [1, null] } },
  'a',
  1,
  [],
  { apiVersion: 'v1', kind: 'A', metadata: { name: 'a', x: 1 } },
];

/** Descriptions name the values of many fields that have no `enum`, in quotes or with a capital letter. */
const mentionedValue = /(?<=["'`])[\w./-]{2,40}(?=["'`])|(?<=[a-z,:] )[A-Z][a-z]+[A-Za-z]*/g;

/** Generates values for schemas. An odd value is one that validation may well reject. */
export class Values {
  readonly schemas: Schemas;
  readonly #examples = new Map<Field, Map<string, JsonValue>>();
  constructor(schemas: Schemas) {
    this.schemas = schemas;
  }

  /** Remembers the values of a valid object, to use them in others. */
  learn(schema: Schema, object: JsonObject): void {
    for (const { field, value } of this.schemas.slots(schema, object)) {
      if (value === undefined) continue;
      const examples = this.#examples.get(field) ?? new Map<string, JsonValue>();
      this.#examples.set(field, examples.set(jsonText(value), value));
    }
  }

  generate(dice: Dice, field: Field, isOdd: boolean, depth = 0): JsonValue {
    if (field.enum !== undefined && !(isOdd && dice.chance(0.5))) return dice.pick(field.enum);
    const examples = this.#examples.get(field);
    if (!isOdd && examples !== undefined && dice.chance(0.5)) return dice.pick([...examples.values()]);
    const inner = (child: Field): JsonValue => this.generate(dice, child, isOdd && dice.chance(0.3), depth + 1);
    if (field.properties !== undefined) {
      const all = Object.entries(field.properties);
      const optional = depth > depthMax ? 0 : Math.min(0.5, 1.5 / all.length);
      const chosen = all.filter(([key]) => dice.chance(field.required?.includes(key) ? 0.97 : optional));
      return Object.fromEntries(chosen.map(([key, schema]) => [key, inner(this.schemas.field(key, schema))]));
    }
    const element = this.schemas.element(field);
    if (element === undefined) return scalar(dice, field, isOdd);
    const lengths = depth > depthMax ? [0] : isOdd ? [0, 1, 2, 3] : [1, 1, 2];
    if (field.type === 'array') return dice.list(lengths, () => inner(element));
    const key = (): string => wordFor(dice, field.name, isOdd && dice.chance(0.6));
    return Object.fromEntries(dice.list(lengths, () => [key(), inner(element)]));
  }
}

function scalar(dice: Dice, field: Field, isOdd: boolean): JsonValue {
  const { name, type, typeName, format = '' } = field;
  if (field['x-kubernetes-int-or-string'] === true || typeName.endsWith('IntOrString'))
    return dice.chance(0.5) ? dice.pick(isOdd ? oddNumbers : [0, 1, 80]) : wordFor(dice, 'IntOrString', isOdd);
  if (type === 'boolean') return dice.chance(0.5);
  if (type === 'integer') return dice.pick(isOdd ? oddNumbers : [1, 2, 3, 10, 80]);
  if (type === 'number') return dice.pick(isOdd ? [...oddNumbers, 1e-7, 1e21, 0.1] : [1, 2.5, 10]);
  if (type !== 'string' && !typeName.endsWith('Quantity')) return dice.pick(untypedValues);
  const mentioned = typeName === '' && dice.chance(0.35) ? field.description?.match(mentionedValue) : undefined;
  return mentioned ? dice.pick(mentioned) : wordFor(dice, `${name} ${typeName || format}`, isOdd);
}
