import { formatTime, parseTime } from '../../../api/meta/time.ts';
import type { HistogramCheckpoint } from '../types.ts';

/** Each bucket is 5% larger than the previous one. Bucket 0 ends at `first`, and the last starts above `max`. */
export interface HistogramScale {
  readonly first: number;
  readonly max: number;
}

export const cpuScale: HistogramScale = { first: 0.01, max: 1000 };
export const memoryScale: HistogramScale = { first: 1e7, max: 1e12 };

const growth = 0.05;
const halfLifeMs = 24 * 3_600_000;
/** A bucket with less weight counts as empty. This is a thousandth of the minimum sample weight. */
const emptyWeight = 0.0001;
const savedWeightMax = 10_000;
/** Weights double every half-life, and stay exact this far from the reference time. */
const halfLivesMax = 100;

const indexOf = (scale: HistogramScale, value: number): number =>
  Math.log((value * growth) / scale.first + 1) / Math.log(1 + growth);

/**
 * A usage histogram whose samples have a half-life of one day. Instead of decaying old samples, it weights each new
 * sample by 2^(days since the reference time). The checkpoint format is that of the upstream recommender.
 */
export class DecayingHistogram {
  readonly #scale: HistogramScale;
  readonly #weights: number[];
  #total = 0;
  #referenceMs = 0;
  constructor(scale: HistogramScale) {
    this.#scale = scale;
    this.#weights = new Array<number>(Math.ceil(indexOf(scale, scale.max)) + 1).fill(0);
  }

  add(value: number, weight: number, atMs: number): void {
    const grown = weight * this.#growthAt(atMs);
    const bucket = this.#bucketOf(value);
    this.#weights[bucket] = (this.#weights[bucket] ?? 0) + grown;
    this.#total += grown;
  }

  /** Removes a sample that was added with the same arguments. */
  subtract(value: number, weight: number, atMs: number): void {
    const grown = weight * this.#growthAt(atMs);
    const bucket = this.#bucketOf(value);
    const left = (this.#weights[bucket] ?? 0) - grown;
    this.#weights[bucket] = left < emptyWeight ? 0 : left;
    this.#total = Math.max(0, this.#total - grown);
  }

  /** Returns the upper bound of the bucket that contains the percentile `part` (0 to 1), or 0 without samples. */
  percentile(part: number): number {
    let sum = 0;
    let found = -1;
    for (const [bucket, weight] of this.#weights.entries()) {
      if (weight < emptyWeight) continue;
      found = bucket;
      sum += weight;
      if (sum >= part * this.#total) break;
    }
    return found === -1 ? 0 : this.#startOf(Math.min(found + 1, this.#weights.length - 1));
  }

  save(): HistogramCheckpoint {
    const ratio = savedWeightMax / Math.max(...this.#weights, emptyWeight);
    const rows = this.#weights
      .map((weight, bucket) => [String(bucket), Math.round(weight * ratio)] as const)
      .filter(([, weight]) => weight > 0);
    return {
      referenceTimestamp: formatTime(this.#referenceMs),
      bucketWeights: Object.fromEntries(rows),
      totalWeight: this.#total,
    };
  }

  /** Throws if the checkpoint is corrupt, leaving the histogram unchanged. */
  load({ bucketWeights = {}, totalWeight = 0, referenceTimestamp }: HistogramCheckpoint): void {
    const rows = Object.entries(bucketWeights).map(([bucket, weight]) => [Number(bucket), Number(weight)] as const);
    const wrong = rows.find(([bucket, weight]) => !(bucket in this.#weights) || !(weight >= 0));
    if (wrong !== undefined || !(totalWeight >= 0))
      throw new Error(
        wrong === undefined ? `its total weight is ${totalWeight}` : `bucket ${wrong[0]} has the weight ${wrong[1]}`,
      );
    const sum = rows.reduce((all, [, weight]) => all + weight, 0);
    this.#weights.fill(0);
    for (const [bucket, weight] of rows) this.#weights[bucket] = (weight * totalWeight) / sum;
    this.#total = sum === 0 ? 0 : totalWeight;
    this.#referenceMs = parseTime(referenceTimestamp ?? undefined) ?? 0;
  }

  #growthAt(atMs: number): number {
    if (atMs > this.#referenceMs + halfLivesMax * halfLifeMs) {
      const referenceMs = Math.round(atMs / halfLifeMs) * halfLifeMs;
      const factor = 2 ** ((this.#referenceMs - referenceMs) / halfLifeMs);
      for (const [bucket, weight] of this.#weights.entries()) this.#weights[bucket] = weight * factor;
      this.#total *= factor;
      this.#referenceMs = referenceMs;
    }
    return 2 ** ((atMs - this.#referenceMs) / halfLifeMs);
  }

  #bucketOf(value: number): number {
    if (value < this.#scale.first) return 0;
    return Math.min(Math.floor(indexOf(this.#scale, value)), this.#weights.length - 1);
  }

  #startOf(bucket: number): number {
    return (this.#scale.first * ((1 + growth) ** bucket - 1)) / growth;
  }
}
