import { attempt } from '../../../../pkg/base/errors.ts';
import { compile, perCallCostLimit } from '../../../../pkg/cel/compile.ts';
import { CelError } from '../../../../pkg/cel/errors.ts';
import { toCel } from '../../../../pkg/cel/schema/to-cel.ts';
import { dynType, type CelType } from '../../../../pkg/cel/types.ts';
import * as cel from '../../../../pkg/cel/values.ts';
import { nullIfRejected, type Answers } from '../oracle.ts';
import { environmentOf, selfType, type Input } from './input.ts';

export { knownDifferences } from './known-differences.ts';

const estimateMax = 1e15;

function bitsOf(double: number): string {
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleBE(double);
  return Number.isNaN(double) ? 'NaN' : bytes.toString('hex');
}

function entriesOf({ source }: cel.CelMap): unknown {
  const entries = source.keys().flatMap((key) => {
    const member = source.get(key) ?? null;
    return member === null ? [] : [[key instanceof cel.CelUint ? key.value : key, described(member)]];
  });
  return Object.fromEntries(entries);
}

/** See `described` in main.go. */
function described(value: cel.Outcome): unknown {
  if (typeof value === 'bigint') return { int: String(value) };
  if (typeof value === 'number') return { double: bitsOf(value) };
  if (typeof value !== 'object' || value === null) return value;
  if (value instanceof cel.Failure) return { error: true };
  if (value instanceof Uint8Array) return { bytes: Buffer.from(value).toString('hex') };
  if (value instanceof cel.CelUint) return { uint: String(value.value) };
  if (value instanceof cel.CelTimestamp) return { timestamp: String(value.nanos) };
  if (value instanceof cel.CelDuration) return { duration: String(value.nanos) };
  if (value instanceof cel.CelOptional) return { optional: value.value === undefined ? [] : [described(value.value)] };
  if (value instanceof cel.CelTypeValue) return { type: value.name };
  if (value instanceof cel.CelMap) return { map: entriesOf(value) };
  if (value instanceof cel.CelList) return Array.from({ length: value.size }, (_, index) => described(value.at(index)));
  return { opaque: value.typeName };
}

function evaluated({ expression, self, oldSelf }: Input, type: CelType): object | null {
  const program = nullIfRejected(CelError, () => compile(expression, environmentOf(type)));
  if (program === null) return null;
  const variables = { self: toCel(self, type), oldSelf: toCel(oldSelf, type) };
  const outcome = program.tryEvaluate(variables, { costLimit: perCallCostLimit });
  const value =
    outcome.kind === 'value' ? described(outcome.value) : { error: outcome.message !== 'unsupported key type' };
  return { cost: outcome.cost, isBool: program.resultType.kind === 'bool', value };
}

function rule(input: Input): unknown {
  const type = selfType(input);
  const outcome = evaluated(input, type);
  if (outcome === null) return null;
  const program = attempt(() => compile(`dyn(${input.expression}) == self.text`, environmentOf(type)));
  return { ...outcome, estimate: Math.min(program?.estimateCost().max ?? 0, estimateMax) };
}

const policy = (input: Input): unknown => evaluated(input, dynType);

export const answers: Answers = { rule, policy, mistyped: policy };
