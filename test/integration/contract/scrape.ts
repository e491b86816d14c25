import type { MetricFact } from './metric-facts.ts';

interface Sample {
  readonly name: string;
  readonly labels: ReadonlyMap<string, string>;
  readonly value: number;
}

/** A scrape in the Prometheus text format. */
export class Scrape {
  readonly #types: ReadonlyMap<string, string>;
  readonly #samples: readonly Sample[];
  constructor(text: string) {
    this.#types = new Map([...text.matchAll(/^# TYPE (\S+) (\S+)$/gm)].map(([, name = '', type = '']) => [name, type]));
    this.#samples = [...text.matchAll(/^(\w+)(?:\{(.*)\})? (\S+)(?: \d+)?$/gm)].map(
      ([, name = '', labels = '', value]) => ({
        name,
        value: Number(value),
        labels: new Map([...labels.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g)].map(([, key = '', own = '']) => [key, own])),
      }),
    );
  }

  /** Describes a scraped metric in the form of a MetricFact. */
  fact({ name, type }: MetricFact): MetricFact | string {
    const found = this.#types.get(name);
    if (found === undefined) return `${name} is absent`;
    const samples = this.#samples.filter((one) => one.name === (type === 'histogram' ? `${name}_bucket` : name));
    if (samples.length === 0) return `${name} has no series`;
    const labels = new Set(samples.flatMap((sample) => [...sample.labels.keys()]));
    const every = [...labels].every((label) => samples.every((sample) => sample.labels.has(label)));
    if (!every) return `the series of ${name} differ in their labels`;
    const bounds = new Set(samples.map((sample) => Number(sample.labels.get('le')?.replace('+Inf', 'Infinity'))));
    return {
      name,
      type: found as MetricFact['type'],
      labels: [...labels].filter((label) => label !== 'le').sort(),
      ...(type === 'histogram' ? { buckets: [...bounds].filter((bound) => bound !== Infinity) } : {}),
    };
  }

  /** Returns the sum of the series with these labels. For a histogram, it returns the number of observations. */
  sum({ name, type }: Pick<MetricFact, 'name' | 'type'>, labels: Readonly<Record<string, string>> = {}): number {
    return this.#samples
      .filter((one) => one.name === (type === 'histogram' ? `${name}_count` : name))
      .filter((one) => Object.entries(labels).every(([key, value]) => one.labels.get(key) === value))
      .reduce((sum, { value }) => sum + value, 0);
  }
}

/** Normalizes a fact for comparison with `Scrape.fact`. */
export const inOrder = (fact: MetricFact): MetricFact => ({ ...fact, labels: [...fact.labels].sort() });
