/**
 * Validates the rules of a schema before the CRD is stored: they must compile, return a bool and stay within the cost
 * limits.
 */
import type { JsonObject } from '../../base/json.ts';
import type { FieldError } from '../behavior.ts';
import { forbidden, internalFieldError, invalid } from '../field-errors.ts';
import { compileNode, shownRule, type CompiledRule, type RuleOptions } from './rule-compiler.ts';

/** Limits of the estimated cost of one rule, and of all rules of a schema. */
export const ruleCostMax = 10_000_000;
export const schemaCostMax = 100_000_000;

export interface RuleScope {
  readonly options: RuleOptions;
  /** How many values of one object the schema may apply to; undefined when no bound is declared. */
  readonly cardinality: number | undefined;
  readonly isRoot: boolean;
  /** Below a schema with rules, the type of `self` is a part of that schema's type, which may lack it. */
  readonly inheritedType?: 'present' | 'missing' | undefined;
  /** The path of the schema part in which new values cannot be matched with old ones; undefined outside of one. */
  readonly uncorrelatable: string | undefined;
  readonly tally: CostTally;
  readonly unchanged: boolean;
}

/**
 * Sums the cost of all rules and keeps the most expensive ones. Rules below one per cent of the limit are not listed.
 */
export class CostTally {
  total = 0;
  readonly #most: { readonly field: string; readonly cost: number }[] = [];

  add(field: string, cost: number): void {
    if (cost <= 0) return;
    this.total += cost;
    if (cost < schemaCostMax / 100) return;
    this.#most.push({ field, cost });
    this.#most.sort((a, b) => b.cost - a.cost);
    this.#most.splice(mostExpensiveMax);
  }

  get mostExpensive(): readonly string[] {
    return this.#most.map(({ field }) => field);
  }
}

const mostExpensiveMax = 4;

export function costText(what: string, cost: number, max: number): string {
  const factor = cost / max;
  const shown = factor > 100 ? 'more than 100x' : factor < 1.5 ? `${factor.toFixed(6)}x` : `${factor.toFixed(1)}x`;
  return `${what} exceeds budget by factor of ${shown} (try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)`;
}

export function validationRuleErrors(schema: JsonObject, path: string, scope: RuleScope): readonly FieldError[] {
  const compiled = compileNode(
    schema,
    scope.isRoot || schema['x-kubernetes-embedded-resource'] === true,
    scope.options,
  );
  if (compiled === undefined) return [];
  if ('fault' in compiled)
    return [internalFieldError(`${path}.x-kubernetes-validations`, `internal error: ${compiled.fault}`)];
  if (scope.inheritedType === 'missing')
    return [
      internalFieldError(`${path}.x-kubernetes-validations`, 'failed to convert to declType for CEL validation rules'),
    ];
  const often = scope.cardinality ?? compiled.cardinalityMax;
  return compiled.rules.flatMap((rule, index) =>
    errorsOfRule(rule, `${path}.x-kubernetes-validations[${String(index)}]`, scope, often),
  );
}

function errorsOfRule(rule: CompiledRule, path: string, scope: RuleScope, often: number): readonly FieldError[] {
  const errors: FieldError[] = [];
  const { version } = scope.options;
  const cost = rule.program === undefined ? 0 : rule.program.estimateCost(version).max * often;
  if (cost > ruleCostMax && !scope.unchanged)
    errors.push(forbidden(`${path}.rule`, costText('estimated rule cost', cost, ruleCostMax)));
  scope.tally.add(`${path}.rule`, cost);
  if (rule.fault !== undefined) errors.push(invalid(`${path}.rule`, shownRule(rule.source), rule.fault));
  if (rule.messageProblem !== undefined)
    errors.push(invalid(`${path}.messageExpression`, shownRule(rule.source), rule.messageProblem));
  if (rule.messageProgram !== undefined) {
    const messageCost = rule.messageProgram.estimateCost(version).max;
    if (messageCost > ruleCostMax && !scope.unchanged)
      errors.push(
        forbidden(`${path}.messageExpression`, costText('estimated messageExpression cost', messageCost, ruleCostMax)),
      );
    scope.tally.add(`${path}.messageExpression`, messageCost);
  }
  if (rule.usesOldSelf) {
    if (scope.uncorrelatable !== undefined)
      errors.push(
        invalid(
          `${path}.rule`,
          rule.source['rule'],
          `oldSelf cannot be used on the uncorrelatable portion of the schema within ${scope.uncorrelatable}`,
        ),
      );
  } else if (rule.program !== undefined && rule.source['optionalOldSelf'] !== undefined) {
    errors.push(
      invalid(
        `${path}.optionalOldSelf`,
        rule.source['optionalOldSelf'],
        'may not be set if oldSelf is not used in rule',
      ),
    );
  }
  return errors;
}
