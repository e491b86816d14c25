import { durationProblem } from '../../api/codec/time.ts';
import { canonicalQuantity, formatQuantity, parseQuantity, quantityToInteger } from '../../api/quantity.ts';
import { errorMessage } from '../../base/errors.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { invalidField } from '../contracts/kubelet-error.ts';

export const pressureKinds = ['memory', 'disk', 'pid'] as const;
export type PressureKind = (typeof pressureKinds)[number];

/** The resource that causes an eviction, as named in messages and annotations. */
export type StarvedResource = 'memory' | 'ephemeral-storage' | 'inodes' | 'pids';

/** The eviction signals, each with the node condition that it sets and the resource that eviction reclaims. */
export const signals = {
  'memory.available': { pressure: 'memory', resource: 'memory' },
  'allocatableMemory.available': { pressure: 'memory', resource: 'memory' },
  'nodefs.available': { pressure: 'disk', resource: 'ephemeral-storage' },
  'nodefs.inodesFree': { pressure: 'disk', resource: 'inodes' },
  'imagefs.available': { pressure: 'disk', resource: 'ephemeral-storage' },
  'imagefs.inodesFree': { pressure: 'disk', resource: 'inodes' },
  'containerfs.available': { pressure: 'disk', resource: 'ephemeral-storage' },
  'containerfs.inodesFree': { pressure: 'disk', resource: 'inodes' },
  'pid.available': { pressure: 'pid', resource: 'pids' },
} as const satisfies Readonly<Record<string, { readonly pressure: PressureKind; readonly resource: StarvedResource }>>;
export type Signal = keyof typeof signals;

export interface Threshold {
  readonly signal: Signal;
  /** A quantity, or a percentage such as 10%. */
  readonly amount: string;
  /** How long the threshold must be met before pods are evicted. 0 for a hard threshold. */
  readonly graceMs: number;
  /** The minimum reclaim beyond `amount`, as a quantity or percentage. */
  readonly reclaim: string;
}

/** The available amount and capacity of a resource. */
export interface Supply {
  readonly available: number;
  readonly capacity: number;
}
export type Supplies = Readonly<Partial<Record<Signal, Supply>>>;

/** The KubeletConfiguration fields of the same names, each keyed by signal. */
export interface ThresholdFields {
  readonly evictionHard: Readonly<Record<string, string>>;
  readonly evictionSoft?: Readonly<Record<string, string>>;
  readonly evictionSoftGracePeriod?: Readonly<Record<string, string>>;
  readonly evictionMinimumReclaim?: Readonly<Record<string, string>>;
}

/** Parses the thresholds of the configuration. Throws KubeletError `badConfig` that names the field. */
export function parseThresholds({
  evictionHard,
  evictionSoft = {},
  evictionSoftGracePeriod = {},
  evictionMinimumReclaim = {},
}: ThresholdFields): { readonly hard: readonly Threshold[]; readonly soft: readonly Threshold[] } {
  const hard = amounts('evictionHard', evictionHard);
  const soft = amounts('evictionSoft', evictionSoft);
  const graceMs = parsed('evictionSoftGracePeriod', evictionSoftGracePeriod, gracePeriodMs);
  const reclaims = parsed('evictionMinimumReclaim', evictionMinimumReclaim, minimumReclaim);
  const withReclaim = ({ signal, amount }: Amount, grace: number): Threshold => ({
    signal,
    amount,
    graceMs: grace,
    reclaim: reclaims.get(signal) ?? '0',
  });
  return {
    hard: hard.map((one) => withReclaim(one, 0)),
    soft: soft.map((one) => {
      const grace = graceMs.get(one.signal);
      if (grace === undefined)
        throw invalidField(
          'evictionSoftGracePeriod',
          `grace period must be specified for the soft eviction threshold ${one.signal}`,
        );
      return withReclaim(one, grace);
    }),
  };
}

type Amount = Pick<Threshold, 'signal' | 'amount'>;

/** Values that disable a threshold. */
const neverPassed: readonly string[] = ['0%', '100%'];

function amounts(field: string, texts: Readonly<Record<string, string>>): readonly Amount[] {
  const values = parsed(field, texts, (signal, text) => {
    if (neverPassed.includes(text)) return undefined;
    if (text.endsWith('%')) {
      const share = percentage(text);
      if (share < 0) throw new Error(`eviction percentage threshold ${signal} must be >= 0%: ${text}`);
      if (share > 100) throw new Error(`eviction percentage threshold ${signal} must be <= 100%: ${text}`);
    } else if (parseQuantity(text).nano <= 0n)
      throw new Error(`eviction threshold ${signal} must be positive: ${canonicalQuantity(text)}`);
    return text;
  });
  return [...values].flatMap(([signal, amount]) => (amount === undefined ? [] : [{ signal, amount }]));
}

function gracePeriodMs(_: Signal, text: string): number {
  const fault = durationProblem(text);
  if (fault !== undefined) throw new Error(fault);
  const ms = parseDurationMs(text);
  if (ms < 0) throw new Error(`invalid eviction grace period specified: ${text}, must be a positive value`);
  return ms;
}

function minimumReclaim(signal: Signal, text: string): string {
  if (text.endsWith('%')) {
    if (percentage(text) <= 0)
      throw new Error(`eviction percentage minimum reclaim ${signal} must be positive: ${text}`);
  } else if (parseQuantity(text).nano < 0n)
    throw new Error(`negative eviction minimum reclaim specified for ${signal}`);
  return text;
}

/** Parses the value of each signal. Errors have the field name followed by upstream's message. */
function parsed<T>(
  field: string,
  texts: Readonly<Record<string, string>>,
  parse: (signal: Signal, text: string) => T,
): ReadonlyMap<Signal, T> {
  const values = new Map<Signal, T>();
  for (const [name, text] of Object.entries(texts)) {
    if (!isSignal(name))
      throw invalidField(
        field,
        `unsupported eviction signal ${name}; valid signals: ${Object.keys(signals).join(', ')}`,
      );
    try {
      values.set(name, parse(name, String(text)));
    } catch (err) {
      throw invalidField(field, errorMessage(err));
    }
  }
  return values;
}

function isSignal(name: string): name is Signal {
  return Object.hasOwn(signals, name);
}

function percentage(text: string): number {
  const digits = text.replace(/%+$/, '');
  if (!/^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/.test(digits))
    throw new Error(`strconv.ParseFloat: parsing ${JSON.stringify(digits)}: invalid syntax`);
  return Number(digits);
}

/** Returns the amount of a threshold in the unit of the capacity. */
export function thresholdAmount(amount: string, capacity: number): number {
  // Upstream stores percentages as float32.
  return amount.endsWith('%')
    ? Math.trunc(capacity * Math.fround(Math.fround(percentage(amount)) / 100))
    : Number(quantityToInteger(amount));
}

/** Writes an amount as upstream does: bytes with binary suffixes, counts with decimal ones. */
export function amountText(resource: StarvedResource, value: number): string {
  const format = resource === 'memory' || resource === 'ephemeral-storage' ? 'BinarySI' : 'DecimalSI';
  return formatQuantity({ nano: BigInt(Math.trunc(value)) * 1_000_000_000n, format });
}

/** Formats a threshold for messages: a quantity as configured, or a percentage converted to an amount. */
export function thresholdText({ signal, amount }: Threshold, capacity: number): string {
  return amount.endsWith('%')
    ? amountText(signals[signal].resource, thresholdAmount(amount, capacity))
    : canonicalQuantity(amount);
}
