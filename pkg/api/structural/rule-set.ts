/**
 * Evaluates the rules of a whole schema on an object. Each rule gets the value that its schema describes and, where the
 * two can be matched, the old value.
 * All rules share one cost budget. Values that an update does not change are not reported, unless the rule uses
 * oldSelf.
 */
import { perCallCostLimit, runtimeCostBudget } from '../../cel/compile.ts';
import { toOutcome } from '../../cel/schema/to-cel.ts';
import { CelOptional, Failure, type Outcome } from '../../cel/values.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { FieldError } from '../behavior.ts';
import { countedError, duplicate, fieldErrorsMax, forbidden, invalid, required } from '../field-errors.ts';
import type { ValidationRules } from './custom-kind.ts';
import { compileNodeSteps, type CompiledRule, type CompiledRules, type RuleOptions } from './rule-compiler.ts';
import { anySchema, elementSchema, type StructuralSchema } from './schema.ts';
import { runSliced, shouldYield, spend, type Sliced } from '../../base/work.ts';
import { correlatedItems, correlatedMember, isUnchanged, type Correlated } from './correlation.ts';

/** Returns the rules of a schema; undefined when it has none. They are compiled at first use. */
export function compileRules(schema: StructuralSchema, options: RuleOptions): ValidationRules | undefined {
  if (!anySchema(schema, (one) => one.source['x-kubernetes-validations'] !== undefined)) return undefined;
  let root: RuleNode | undefined;
  function* errorsInSteps(object: JsonObject, old: JsonObject | undefined): Sliced<readonly FieldError[]> {
    root ??= yield* nodeOf(schema, true, options);
    if (root === undefined) return [];
    const run = new RuleEvaluation();
    yield* run.visit(root, object, old && { value: old, schema: schema.source }, '', () => false);
    return run.errors;
  }
  return { errorsInSteps, errors: (object, old) => runSliced(errorsInSteps(object, old)) };
}

interface RuleNode {
  readonly schema: StructuralSchema;
  readonly own: CompiledRules | undefined;
  readonly items: RuleNode | undefined;
  readonly element: RuleNode | undefined;
  readonly properties: ReadonlyMap<string, RuleNode>;
}

/** Returns undefined when neither this schema nor one below it has rules. */
function* nodeOf(schema: StructuralSchema, isRoot: boolean, options: RuleOptions): Sliced<RuleNode | undefined> {
  const compiled = yield* compileNodeSteps(schema.source, isRoot || schema.embeddedResource, options);
  const own = compiled === undefined || 'fault' in compiled ? undefined : compiled;
  const items = schema.items === undefined ? undefined : yield* nodeOf(schema.items, false, options);
  const elementOf = elementSchema(schema);
  const element = elementOf === undefined ? undefined : yield* nodeOf(elementOf, false, options);
  const properties = new Map<string, RuleNode>();
  for (const [name, property] of schema.properties) {
    const node = yield* nodeOf(property, false, options);
    if (node !== undefined) properties.set(name, node);
  }
  if (own === undefined && items === undefined && element === undefined && properties.size === 0) return undefined;
  return { schema, own, items, element, properties };
}

const outOfBudget = 'validation failed due to running out of cost budget, no further validation rules will be run';
const messageCharactersMax = 5120;

/** Makes an error whose message omits the value of objects and lists. */
function invalidValue(field: string, value: JsonValue, detail: string): FieldError {
  if (typeof value !== 'object' || value === null) return invalid(field, value, detail);
  return countedError({ reason: 'FieldValueInvalid', field, message: `Invalid value: ${detail}` });
}

class RuleEvaluation {
  readonly errors: FieldError[] = [];
  #budget = runtimeCostBudget;
  #ended = false;

  /** A value that cannot be matched counts as unchanged if the nearest one above it that can be matched is. */
  *visit(
    node: RuleNode,
    value: JsonValue | undefined,
    old: Correlated | undefined,
    path: string,
    isParentKept: () => boolean,
  ): Sliced<void> {
    if (value === undefined || value === null || this.#ended) return;
    let wasKept: boolean | undefined;
    const isKept = old === undefined ? isParentKept : () => (wasKept ??= isUnchanged(value, old));
    if (node.own !== undefined)
      yield* this.#evaluate(node.own, value, old?.value ?? undefined, path, node.schema.source['type'] ?? '', isKept);
    if (Array.isArray(value) && node.items !== undefined) {
      const before = correlatedItems(old);
      for (const [index, item] of (value as readonly JsonValue[]).entries())
        yield* this.visit(node.items, item, before(item), `${path}[${String(index)}]`, isKept);
    }
    if (!isJsonObject(value)) return;
    for (const key of Object.keys(value).sort()) {
      const isDeclared = node.schema.properties.has(key);
      const below = isDeclared ? node.properties.get(key) : node.element;
      if (below === undefined) continue;
      const field = !isDeclared ? `${path}[${key}]` : path === '' ? key : `${path}.${key}`;
      yield* this.visit(below, value[key], correlatedMember(old, key), field, isKept);
    }
  }

  *#evaluate(
    { rules, type }: CompiledRules,
    value: JsonValue,
    old: JsonValue | undefined,
    path: string,
    schemaType: JsonValue,
    isKept: () => boolean,
  ): Sliced<void> {
    const field = path === '' ? '<nil>' : path;
    const self = toOutcome(value, type);
    const oldSelf = old === undefined ? undefined : toOutcome(old, type);
    for (const rule of rules) {
      if (this.#ended || this.errors.length >= fieldErrorsMax) return;
      if (shouldYield()) yield;
      spend(10);
      if (rule.fault !== undefined) this.errors.push(invalid(field, schemaType, `rule compile error: ${rule.fault}`));
      if (rule.program === undefined || (rule.usesOldSelf && !rule.optionalOldSelf && oldSelf === undefined)) continue;
      const bindings: Record<string, Outcome> = { self };
      if (rule.optionalOldSelf && !(oldSelf instanceof Failure)) bindings['oldSelf'] = new CelOptional(oldSelf);
      else if (oldSelf !== undefined) bindings['oldSelf'] = oldSelf;
      const outcome = rule.program.tryEvaluate(bindings, { costLimit: Math.min(perCallCostLimit, this.#budget + 1) });
      this.#budget -= outcome.cost;
      if (this.#budget < 0) return this.#end(invalidValue(field, value, outOfBudget));
      if (outcome.kind === 'error') {
        if (outcome.code === 'cost')
          return this.#end(
            invalidValue(
              field,
              value,
              `'${outcome.message}': no further validation rules will be run due to call cost exceeds limit for rule: ${nameOf(rule)}`,
            ),
          );
        const overload = outcome.message.startsWith('no such overload');
        this.errors.push(
          invalidValue(
            field,
            value,
            overload
              ? `'${outcome.message}': call arguments did not match a supported operator, function or macro signature for rule: ${nameOf(rule)}`
              : `${outcome.message} evaluating rule: ${nameOf(rule)}`,
          ),
        );
      } else if (outcome.value !== true && (rule.usesOldSelf || !isKept()))
        this.errors.push(failure(rule, value, path, this.#message(rule, bindings)));
    }
  }

  #end(error: FieldError): void {
    this.errors.push(error);
    this.#ended = true;
  }

  /** Returns the result of the message expression if it is a valid message, else the fixed message. */
  #message(rule: CompiledRule, bindings: Readonly<Record<string, Outcome>>): string {
    const fixed = rule.message === '' ? `failed rule: ${rule.rule}` : rule.message;
    if (rule.messageProgram === undefined) return fixed;
    const outcome = rule.messageProgram.tryEvaluate(bindings, {
      costLimit: Math.min(perCallCostLimit, Math.max(0, this.#budget) + 1),
    });
    this.#budget -= outcome.cost;
    if (outcome.kind === 'error' || typeof outcome.value !== 'string') return fixed;
    const text = outcome.value.trim();
    return text === '' || /[\n\r]/.test(text) || text.length > messageCharactersMax ? fixed : text;
  }
}

function nameOf(rule: CompiledRule): string {
  return rule.message === '' ? rule.rule : rule.message;
}

function failure(rule: CompiledRule, value: JsonValue, path: string, detail: string): FieldError {
  const below = rule.fieldPath.replace(/^\./, '');
  const joined =
    below === '' ? path : path === '' ? below : below.startsWith('[') ? `${path}${below}` : `${path}.${below}`;
  const field = joined === '' ? '<nil>' : joined;
  switch (rule.reason) {
    case 'FieldValueForbidden':
      return forbidden(field, detail);
    case 'FieldValueRequired':
      return required(field, detail);
    case 'FieldValueDuplicate':
      return duplicate(field, value);
    default:
      return invalidValue(field, value, detail);
  }
}
