/** The Prometheus protobuf exposition format: `io.prometheus.client.MetricFamily` messages, each after its length. */
import { parseAccept } from '../http/accept-header.ts';
import { must } from '../assert.ts';
import { Histogram, type HistogramReading, type Instrument, type Reading } from './instruments.ts';
import { bucketRuns, NativeBuckets, zeroThreshold } from './native-buckets.ts';
import type { MetricsFormat } from './registry.ts';
import { varint } from '../varints.ts';

const mediaType = 'application/vnd.google.protobuf';
const messageName = 'io.prometheus.client.MetricFamily';

/** The only format that carries native histograms. It has the classic buckets too. */
export const protobufMetrics: MetricsFormat = {
  contentType: `${mediaType}; proto=${messageName}; encoding=delimited; escaping=underscores`,
  isPreferred: (accept) => {
    for (const { type, parameters, quality } of parseAccept(accept)) {
      if (quality <= 0) break;
      if (type === mediaType && parameters.get('proto') === messageName && parameters.get('encoding') === 'delimited')
        return true;
      if (type === 'text/plain' && (parameters.get('version') ?? '0.0.4') === '0.0.4') break;
    }
    return false;
  },
  prepare: (instrument) => {
    if (instrument instanceof Histogram) instrument.addNativeBuckets(() => new NativeBuckets());
  },
  encode: async (instruments) => Buffer.concat(await Promise.all(instruments.map(family))),
};

function delimited(parts: readonly Buffer[]): Buffer {
  return Buffer.concat([varint(parts.reduce((bytes, { length }) => bytes + length, 0)), ...parts]);
}

const unsigned = (field: number, value: number): Buffer => Buffer.concat([varint(field * 8), varint(value)]);
const signed = (field: number, value: number): Buffer => unsigned(field, value < 0 ? -2 * value - 1 : 2 * value);
const message = (field: number, parts: readonly Buffer[]): Buffer =>
  Buffer.concat([varint(field * 8 + 2), delimited(parts)]);
const text = (field: number, value: string): Buffer => message(field, [Buffer.from(value)]);

function double(field: number, value: number): Buffer {
  const out = Buffer.allocUnsafe(8);
  out.writeDoubleLE(value);
  return Buffer.concat([varint(field * 8 + 1), out]);
}

/** For each type: its number in `MetricType`, and the field of `Metric` that holds the value. */
const typeNumbers = { counter: [0, 3], gauge: [1, 2], histogram: [4, 7] } as const;

/** A metric without series is left out, because parsers reject an empty family. */
async function family(instrument: Instrument): Promise<Buffer> {
  const [type, valueField] = typeNumbers[instrument.type];
  const metric = (labels: Reading['labels'], value: readonly Buffer[]): Buffer =>
    message(4, [
      ...Object.entries(labels).map(([name, label]) => message(1, [text(1, name), text(2, label)])),
      message(valueField, value),
    ]);
  const metrics =
    instrument.type === 'histogram'
      ? must(instrument.histograms?.(), `${instrument.name} has series`).map((one) =>
          metric(one.labels, histogramFields(one)),
        )
      : (await instrument.rows()).map(({ labels, value }) => metric(labels, [double(1, value)]));
  if (metrics.length === 0) return Buffer.alloc(0);
  return delimited([text(1, instrument.name), text(2, instrument.help), unsigned(3, type), ...metrics]);
}

function histogramFields({ buckets, count, sum, native }: HistogramReading): Buffer[] {
  const classic = buckets.map((bucket) => message(3, [unsigned(1, bucket.count), double(2, bucket.bound)]));
  const fields = [unsigned(1, count), double(2, sum), ...classic];
  if (native === undefined) return fields;
  return [
    ...fields,
    signed(5, native.schema),
    double(6, zeroThreshold),
    unsigned(7, native.zeroCount),
    ...runFields(9, 10, native.negative),
    ...runFields(12, 13, native.positive),
  ];
}

function runFields(spanField: number, deltaField: number, counts: ReadonlyMap<number, number>): Buffer[] {
  const { spans, deltas } = bucketRuns(counts);
  return [
    ...spans.map(({ offset, length }) => message(spanField, [signed(1, offset), unsigned(2, length)])),
    ...deltas.map((delta) => signed(deltaField, delta)),
  ];
}
