import protobuf from 'protobufjs';
import { Counter, Histogram, reading } from './instruments.ts';
import { bucketRuns, NativeBuckets } from './native-buckets.ts';
import { protobufMetrics } from './protobuf-metrics.ts';
import { Registry } from './registry.ts';

const asProtobuf = 'application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited';

const familyType = protobuf
  .parse(`
    syntax = "proto2";
    message Label { optional string name = 1; optional string value = 2; }
    message Value { optional double value = 1; }
    message Bucket { optional uint64 count = 1; optional double bound = 2; }
    message Span { optional sint32 offset = 1; optional uint32 length = 2; }
    message Histogram {
      optional uint64 count = 1; optional double sum = 2; repeated Bucket buckets = 3;
      optional sint32 schema = 5; optional double zeroThreshold = 6; optional uint64 zeroCount = 7;
      repeated Span negativeSpans = 9; repeated sint64 negativeDeltas = 10;
      repeated Span spans = 12; repeated sint64 deltas = 13;
    }
    message Metric {
      repeated Label labels = 1; optional Value gauge = 2; optional Value counter = 3; optional Histogram histogram = 7;
    }
    message Family { optional string name = 1; optional string help = 2; optional int32 type = 3; repeated Metric metrics = 4; }
  `)
  .root.lookupType('Family');

async function scrape(registry: Registry): Promise<readonly object[]> {
  const reader = protobuf.Reader.create((await registry.negotiate(asProtobuf))?.body ?? Buffer.alloc(0));
  const families: object[] = [];
  while (reader.pos < reader.len)
    families.push(familyType.toObject(familyType.decodeDelimited(reader), { longs: Number }));
  return families;
}

test.each([
  [`${asProtobuf};q=0.6,application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3`, true],
  [`text/plain;version=1.0.0,${asProtobuf};q=0.5`, true],
  [`${asProtobuf};q=0.3,text/plain`, false],
  [`${asProtobuf};q=0`, false],
  ['application/vnd.google.protobuf', false],
  ['*/*', false],
  [undefined, false],
])('Accept: %s selects protobuf: %s', async (accept, isProtobuf) => {
  expect((await new Registry(protobufMetrics).negotiate(accept)) !== undefined).toBe(isProtobuf);
  expect(await new Registry().negotiate(accept)).toBeUndefined();
});

test('histograms have classic and native buckets, and metrics without series are left out', async () => {
  const calls = new Counter('calls_total', 'Calls.', ['verb']);
  const times = new Histogram('call_seconds', 'Times.', [], [0.5, 2]);
  const registry = new Registry(protobufMetrics);
  registry.register(
    calls,
    new Counter('unused_total', 'None.', ['verb']),
    reading('gauge', 'up', 'Up.', () => 1),
    times,
  );
  calls.add(['GÉT'], 3);
  for (const value of [0, 0.25, 1, 1, 1.125, -2]) times.observe(value);
  const histogram = {
    count: 6,
    sum: 1.375,
    buckets: [
      { count: 3, bound: 0.5 },
      { count: 6, bound: 2 },
    ],
    schema: 3,
    zeroThreshold: 2.938735877055719e-39,
    zeroCount: 1,
    negativeSpans: [{ offset: 8, length: 1 }],
    negativeDeltas: [1],
    spans: [
      { offset: -16, length: 1 },
      { offset: 15, length: 3 },
    ],
    deltas: [1, 1, -2, 1],
  };
  const labels = [{ name: 'verb', value: 'GÉT' }];
  expect(await scrape(registry)).toEqual([
    { name: 'calls_total', help: 'Calls.', type: 0, metrics: [{ labels, counter: { value: 3 } }] },
    { name: 'up', help: 'Up.', type: 1, metrics: [{ gauge: { value: 1 } }] },
    { name: 'call_seconds', help: 'Times.', type: 4, metrics: [{ histogram }] },
  ]);
});

test('a histogram that already has observations stays classic', async () => {
  const times = new Histogram('call_seconds', 'Times.', ['verb'], []);
  times.observe(1, ['GET']);
  const registry = new Registry(protobufMetrics);
  registry.register(times);
  times.observe(1, ['PUT']);
  expect(JSON.stringify(await scrape(registry))).not.toContain('schema');
});

test('a bucket includes its upper bound and nothing above it', () => {
  const buckets = new NativeBuckets();
  for (const value of [2 ** 20, 2 ** 20 * (1 + Number.EPSILON), Infinity, NaN]) buckets.observe(value);
  expect([...buckets.positive.keys()]).toEqual([160, 161, 8193]);
});

test('neighboring buckets are merged when more than 160 are in use', () => {
  const buckets = new NativeBuckets();
  for (let index = -79; index <= 80; index++) buckets.observe(2 ** ((index - 0.5) / 8));
  expect([buckets.schema, buckets.positive.size]).toEqual([3, 160]);
  buckets.observe(2 ** 11);
  expect(buckets.schema).toBe(2);
  expect(bucketRuns(buckets.positive)).toEqual({
    spans: [
      { offset: -39, length: 80 },
      { offset: 3, length: 1 },
    ],
    deltas: [2, ...Array.from({ length: 79 }, () => 0), -1],
  });
});
