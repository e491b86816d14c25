import type { JsonObject } from '../../../../pkg/base/json.ts';
import type { CaseContext } from '../part.ts';
import type { Dice } from './dice.ts';
import { expression, type CelType } from './expressions.ts';

const formats = 'date date-time duration byte ipv4 cidr uri hostname email uuid k8s-short-name other'.split(' ');
const preserves = { 'x-kubernetes-preserve-unknown-fields': true };
const atomic = { 'x-kubernetes-map-type': 'atomic' };

/** A schema, and the type of `self` in its rules if the grammar has it. */
type Typed = readonly [schema: JsonObject, self?: CelType];

function leafSchema(dice: Dice): Typed {
  const pattern = dice.pick(['^[a-c]*$', '\\d', '(?i)^A']);
  const stringLimits = { minLength: 1, pattern, enum: ['a', 'b'], format: dice.pick(formats) };
  const format = dice.pick(['int32', 'int64']);
  const integerLimits = { minimum: 1, maximum: 80, exclusiveMaximum: true, multipleOf: 2, format, not: { enum: [3] } };
  const listLimits = { 'x-kubernetes-list-type': 'set', minItems: 1 };
  const integer = { type: 'integer' };
  return dice.pick<Typed>([
    [{ type: 'string', maxLength: 40, ...dice.some(stringLimits, 0.2) }, 'string'],
    [{ ...integer, ...dice.some(integerLimits, 0.15) }, 'int'],
    [{ type: 'number', ...dice.some({ minimum: 0.5, multipleOf: 0.1, enum: [1, 2.5] }, 0.2) }, 'double'],
    [{ type: 'boolean' }, 'bool'],
    [{ 'x-kubernetes-int-or-string': true }],
    [{ ...preserves, ...dice.some({ type: 'object' }, 0.6) }],
    [{ type: 'array', maxItems: 9, items: integer, ...dice.some(listLimits) }, 'list'],
    [{ type: 'object', maxProperties: 9, additionalProperties: integer, ...dice.some(atomic) }, 'map'],
  ]);
}

function compositeSchema(dice: Dice, child: () => JsonObject): JsonObject {
  const properties = (): JsonObject => Object.fromEntries(dice.list([1, 2, 3], (index) => [`p${index}`, child()]));
  const junction = { [dice.pick(['oneOf', 'anyOf', 'allOf'])]: [{ required: ['p0'] }, { required: ['p1'] }] };
  const limits = { required: ['p0'], minProperties: 1, ...atomic, ...preserves, ...junction };
  const name = { type: 'string', ...dice.some({ default: 'a' }) };
  return dice.oneOf<JsonObject>([
    () => ({ type: 'object', properties: properties(), ...dice.some(limits, 0.2) }),
    () => ({ type: 'object', 'x-kubernetes-embedded-resource': true, ...preserves }),
    () => ({ type: 'object', maxProperties: 9, additionalProperties: child() }),
    () => ({ type: 'array', maxItems: 9, items: child() }),
    () => ({
      type: 'array',
      maxItems: 9,
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['name'],
      items: { type: 'object', required: ['name'], properties: { ...properties(), name } },
    }),
  ]);
}

function ruleFor(dice: Dice, self: CelType | undefined): JsonObject {
  if (dice.chance(0.2))
    return dice.pick([
      { rule: 'self == oldSelf' },
      { rule: 'oldSelf.hasValue()', optionalOldSelf: true },
      { rule: 'has(self.p0)' },
    ]);
  const variables = self === undefined ? {} : { [self]: dice.chance(0.8) ? ['self'] : ['self', 'oldSelf'] };
  const messages = { message: 'no', messageExpression: expression(dice, 'string', variables) };
  return { rule: expression(dice, 'bool', variables), ...dice.some(messages, 0.3) };
}

/** Returns the schema of one property of a custom resource. Most are valid. */
export function customSchema(context: CaseContext, depth = 0): JsonObject {
  const {
    dice,
    catalog: { values },
  } = context;
  const [schema, self]: Typed =
    depth < 2 && dice.chance(0.4) ? [compositeSchema(dice, () => customSchema(context, depth + 1))] : leafSchema(dice);
  const extras = {
    nullable: true,
    default: values.generate(dice, values.schemas.field('', schema), dice.chance(0.1)),
    'x-kubernetes-validations': [ruleFor(dice, self)],
  };
  return { ...schema, ...dice.some(extras, 0.25) };
}
