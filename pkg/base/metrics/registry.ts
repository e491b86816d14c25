import type { Instrument, InstrumentRow } from './instruments.ts';

/** An exposition format that scrapers can ask for instead of text. */
export interface MetricsFormat {
  readonly contentType: string;
  /** Whether an Accept header prefers this format to text. */
  isPreferred(accept: string): boolean;
  /** Makes an instrument record what only this format carries. */
  prepare(instrument: Instrument): void;
  encode(instruments: readonly Instrument[]): Promise<Buffer>;
}

export interface MetricsPage {
  readonly contentType: string;
  readonly body: Buffer;
}

/** A set of metrics, rendered in the Prometheus text format, version 0.0.4. */
export class Registry {
  readonly contentType = 'text/plain; version=0.0.4; charset=utf-8';
  readonly #instruments = new Map<string, Instrument>();
  readonly #format: MetricsFormat | undefined;
  constructor(format?: MetricsFormat) {
    this.#format = format;
  }

  /** Throws on a duplicate metric name, which scrapers would reject. */
  register(...instruments: readonly Instrument[]): void {
    for (const instrument of instruments) {
      const { name } = instrument;
      if ((this.#instruments.get(name) ?? instrument) !== instrument)
        throw new Error(`metric ${name} is already registered`);
      this.#instruments.set(name, instrument);
      this.#format?.prepare(instrument);
    }
  }

  /** Returns the metrics in the registry's other format if the Accept header prefers it, or else undefined. */
  async negotiate(accept = ''): Promise<MetricsPage | undefined> {
    if (this.#format?.isPreferred(accept) !== true) return undefined;
    return { contentType: this.#format.contentType, body: await this.#format.encode([...this.#instruments.values()]) };
  }

  /** Collects all metrics concurrently and renders them in registration order. */
  async metrics(): Promise<string> {
    const texts = await Promise.all([...this.#instruments.values()].map(textOf));
    return `${texts.join('\n\n')}\n`;
  }
}

async function textOf(instrument: Instrument): Promise<string> {
  const { name, help, type } = instrument;
  const rows = await instrument.rows();
  return [`# HELP ${name} ${escaped(help)}`, `# TYPE ${name} ${type}`, ...rows.map((row) => lineOf(name, row))].join(
    '\n',
  );
}

function lineOf(name: string, { suffix, labels, value }: InstrumentRow): string {
  const pairs = Object.entries(labels).map(([label, text]) => `${label}="${escaped(text).replaceAll('"', '\\"')}"`);
  return `${name}${suffix}${pairs.length === 0 ? '' : `{${pairs.join(',')}}`} ${numberText(value)}`;
}

function escaped(text: string): string {
  return text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');
}

function numberText(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  return Number.isFinite(value) ? String(value) : value > 0 ? '+Inf' : '-Inf';
}
