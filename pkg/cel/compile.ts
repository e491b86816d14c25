import { type CheckedExpr, check } from './check/checker.ts';
import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import { estimateCost } from './check/estimate.ts';
import { validateLiterals } from './check/literal-rules.ts';
import { type Environment, environmentFor } from './environment.ts';
import { CelError } from './errors.ts';
import { costExceeded, type Frame } from './evaluate/frame.ts';
import { plan } from './evaluate/plan.ts';
import { Scope } from './evaluate/scope.ts';
import type { EvaluateOptions, EvaluationOutcome, Program } from './program.ts';
import { parse, sourceSizeMax } from './syntax/parser.ts';
import { Problems } from './syntax/problems.ts';
import { dynType } from './types.ts';
import { MissingKey } from './value/lookup.ts';
import { type CelValue, Failure, type Outcome } from './values.ts';
import { spend, withinWork, WorkLimitError } from '../base/work.ts';
/** Limits of the cost of one evaluation, and of all evaluations of a request. */
export const perCallCostLimit = 1_000_000;
export const runtimeCostBudget = 10_000_000;

const compileSteps = 200;
const stepsPerCharacter = 12;

export interface CompileOptions {
  /** Computes literals at compile time, so that they cost nothing. Default true, as in the API server. */
  readonly foldLiterals?: boolean;
}

/**
 * Compiles an expression to closures. Throws CelError `syntax` or `type` with every problem found, in the form `ERROR:
 * <input>:1:6: undeclared reference to 'foo' (in container '')` with the line and a caret below it.
 */
export function compile(source: string, declared: Environment, options: CompileOptions = {}): Program {
  spend(compileSteps + stepsPerCharacter * Math.min(source.length, sourceSizeMax));
  const environment = environmentFor(source, declared);
  const root = parse(source, environment.macros);
  const problems = new Problems(source);
  const checked = check(root, environment, problems);
  problems.throwIfAny('type');
  validateLiterals(checked, problems);
  problems.throwIfAny('type');
  const scope = new Scope();
  const { run } = plan(
    { checked, scope, isVariable: (name) => environment.variables.has(name), fold: options.foldLiterals ?? true },
    root,
  );
  return new CompiledProgram(source, environment, checked, scope, run);
}

class CompiledProgram implements Program {
  readonly source: string;
  readonly resultType: Program['resultType'];
  readonly #environment: Environment;
  readonly #checked: CheckedExpr;
  readonly #globals: readonly (readonly [string, number])[];
  readonly #slotCount: number;
  readonly #run: (frame: Frame) => Outcome;

  constructor(
    source: string,
    environment: Environment,
    checked: CheckedExpr,
    scope: Scope,
    run: (frame: Frame) => Outcome,
  ) {
    this.source = source;
    this.#environment = environment;
    this.#checked = checked;
    this.resultType = checked.types.get(checked.root) ?? dynType;
    this.#globals = [...scope.globals];
    this.#slotCount = scope.slotCount;
    this.#run = run;
  }

  usesVariable(name: string): boolean {
    return this.#globals.some(([own]) => own === name);
  }

  estimateCost(version: KubernetesVersion = '1.36'): ReturnType<Program['estimateCost']> {
    return estimateCost(this.#checked, this.#environment, version);
  }

  evaluate(bindings: Readonly<Record<string, Outcome>>, options: EvaluateOptions = {}): CelValue {
    const outcome = this.tryEvaluate(bindings, options);
    if (outcome.kind === 'error') throw new CelError(outcome.code, outcome.message);
    return outcome.value;
  }

  tryEvaluate(bindings: Readonly<Record<string, Outcome>>, options: EvaluateOptions = {}): EvaluationOutcome {
    const slots = new Array<Outcome | undefined>(this.#slotCount);
    for (const [name, slot] of this.#globals) slots[slot] = Object.hasOwn(bindings, name) ? bindings[name] : undefined;
    const frame: Frame = { slots, cost: 0, limit: options.costLimit ?? Number.POSITIVE_INFINITY };
    try {
      const value =
        options.costLimit === undefined ? this.#run(frame) : withinWork(() => this.#run(frame), options.meter);
      if (value instanceof Failure)
        return {
          kind: 'error',
          code: 'runtime',
          message: value.message,
          cost: frame.cost,
          ...(value instanceof MissingKey && { isMissingKey: true }),
        };
      return { kind: 'value', value, cost: frame.cost };
    } catch (thrown) {
      if (thrown instanceof CelError && (thrown.code === 'cost' || thrown.code === 'runtime')) {
        return { kind: 'error', code: thrown.code, message: thrown.message, cost: frame.cost };
      }
      // Upstream's costs leave out much work, such as comparing nested lists.
      if (thrown instanceof WorkLimitError)
        return { kind: 'error', code: 'cost', message: costExceeded, cost: frame.limit + 1 };
      // Thrown by the engine when a value is nested too deeply for the stack, or when a string exceeds the engine's
      // limit.
      if (thrown instanceof RangeError)
        return {
          kind: 'error',
          code: 'runtime',
          message: `value is too large or too deep: ${thrown.message}`,
          cost: frame.cost,
        };
      throw thrown;
    }
  }
}
