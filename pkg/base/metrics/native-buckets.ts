/** Each bucket is at most 10 % wider than the one before: there are 2^3 buckets for each power of two. */
const firstSchema = 3;
const lastSchema = -4;
const bucketsMax = 160;

/** The bound of the zero bucket in Prometheus's Go client. */
export const zeroThreshold = 2 ** -128;

/** Consecutive buckets. `offset` is the first one's index, counted from the end of the previous span. */
export interface BucketSpan {
  readonly offset: number;
  length: number;
}

/** Buckets as the exposition format has them. Each delta is a bucket's count minus that of the bucket before. */
export interface BucketRuns {
  readonly spans: readonly BucketSpan[];
  readonly deltas: readonly number[];
}

/**
 * The exponential buckets of one series of a Prometheus native histogram. Bucket `i` ends at 2^(i / 2^schema). With
 * more than 160 buckets in use, neighbors are merged, as in upstream.
 */
export class NativeBuckets {
  schema = firstSchema;
  zeroCount = 0;
  /** Observations by bucket index. */
  positive = new Map<number, number>();
  negative = new Map<number, number>();

  observe(value: number): void {
    if (Number.isNaN(value)) return;
    const size = Math.abs(value);
    if (size <= zeroThreshold) {
      this.zeroCount++;
      return;
    }
    const counts = value > 0 ? this.positive : this.negative;
    const index = size === Infinity ? indexOf(Number.MAX_VALUE, this.schema) + 1 : indexOf(size, this.schema);
    counts.set(index, (counts.get(index) ?? 0) + 1);
    if (this.positive.size + this.negative.size <= bucketsMax || this.schema === lastSchema) return;
    this.schema--;
    this.positive = merged(this.positive);
    this.negative = merged(this.negative);
  }
}

function indexOf(size: number, schema: number): number {
  const perDoubling = 2 ** schema;
  const index = Math.ceil(Math.log2(size) * perDoubling);
  // The logarithm is rounded, so a value next to a bound can be off by one bucket.
  if (size > 2 ** (index / perDoubling)) return index + 1;
  return size <= 2 ** ((index - 1) / perDoubling) ? index - 1 : index;
}

function merged(counts: ReadonlyMap<number, number>): Map<number, number> {
  const wider = new Map<number, number>();
  for (const [index, count] of counts) {
    const into = Math.ceil(index / 2);
    wider.set(into, (wider.get(into) ?? 0) + count);
  }
  return wider;
}

/** Gaps of up to this many buckets are filled with empty buckets, which is shorter than a new span. */
const gapMax = 2;

export function bucketRuns(counts: ReadonlyMap<number, number>): BucketRuns {
  const spans: BucketSpan[] = [];
  const deltas: number[] = [];
  let [next, previous] = [0, 0];
  for (const index of [...counts.keys()].sort((a, b) => a - b)) {
    let span = spans.at(-1);
    if (span === undefined || index - next > gapMax) {
      spans.push((span = { offset: index - next, length: 0 }));
      next = index;
    }
    for (; next <= index; next++) {
      const count = counts.get(next) ?? 0;
      deltas.push(count - previous);
      previous = count;
      span.length++;
    }
  }
  return { spans, deltas };
}
