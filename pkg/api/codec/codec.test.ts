import * as fc from 'fast-check';
import type { JsonObject } from '../../base/json.ts';
import { sweepSize } from '../../base/testing/sweep-size.ts';
import { orderFields } from './canonical.ts';
import { CodecError } from './codec-error.ts';
import { decodeEnvelope, decodeMessage, decodeObject, encodeMessage, encodeObject } from './codec.ts';
import { findType, typeOfObject } from './find-type.ts';
import { decodeWatchEvent, listSlices, splitFrames, watchFrame } from './frames.ts';
import { recordedFacts } from '../../base/testing/recorded.ts';

interface StoredSample {
  readonly kind: string;
  readonly etcdKey: string;
  readonly encoding: string;
  readonly storedApiVersion: string;
  readonly json: JsonObject;
  readonly stored: string;
}
interface HttpSample {
  readonly name: string;
  readonly contentType: string;
  readonly bodyBase64?: string;
}

/** Stored bytes of a real server. */
const samples = recordedFacts<{ stored: readonly StoredSample[]; http: readonly HttpSample[] }>('wire-samples');

/**
 * In these two the stored bytes hold something that reading changes: a defaulted dataSource, the caller's own spelling
 * of raw JSON.
 */
const notByteEqual = new Set(['PersistentVolumeClaim', 'ControllerRevision']);

describe('objects stored by a real server', () => {
  const stored = samples.stored.filter((sample) => sample.encoding === 'protobuf');

  test.each(stored.map((sample) => [sample.etcdKey, sample] as const))('%s', (_key, sample) => {
    const bytes = Buffer.from(sample.stored, 'base64');
    const decoded = decodeObject(bytes);
    const { resourceVersion: _, ...metadata } = sample.json['metadata'] as JsonObject;
    const json = orderFields(typeOfObject({ ...sample.json }).name, { ...sample.json, metadata });
    if (sample.storedApiVersion === sample.json['apiVersion']) {
      if (!notByteEqual.has(sample.kind)) {
        expect(JSON.stringify(decoded)).toBe(JSON.stringify({ ...sample.json, metadata }));
        expect(encodeObject({ ...sample.json, metadata }).toString('hex')).toBe(bytes.toString('hex'));
      }
      if (sample.kind !== 'PersistentVolumeClaim') expect(decoded).toEqual(json);
    }
    if (sample.kind !== 'ControllerRevision') expect(encodeObject(decoded).toString('hex')).toBe(bytes.toString('hex'));
  });

  test('JSON is as the server prints it, for any order of keys', () => {
    for (const sample of samples.stored) {
      const { name } = typeOfObject(sample.json);
      expect(JSON.stringify(orderFields(name, shuffle(sample.json)))).toBe(JSON.stringify(sample.json));
    }
  });
});

/**
 * Keys in reverse at every level that the tables order; inside raw JSON and user maps order is the sender's or sorted.
 */
function shuffle(object: JsonObject): JsonObject {
  return Object.fromEntries(Object.entries(object).reverse());
}

test('an object without apiVersion is written as v1, without a version in its envelope', () => {
  const bytes = encodeObject({ kind: 'APIResourceList', groupVersion: 'v1', resources: [] });
  expect(decodeEnvelope(bytes)).toMatchObject({ apiVersion: '', kind: 'APIResourceList' });
  expect(decodeObject(bytes, { apiVersion: 'v1', kind: '' })).toMatchObject({
    kind: 'APIResourceList',
    groupVersion: 'v1',
  });
  expect(() => encodeObject({ kind: 'Nothing' })).toThrow(CodecError);
});

describe('HTTP bodies of a real server', () => {
  const body = (name: string): Buffer =>
    Buffer.from(samples.http.find((sample) => sample.name === name && sample.bodyBase64)?.bodyBase64 ?? '', 'base64');

  test.each(['list', 'get', 'status-404', 'partial-object-metadata'])(
    '%s: decoding and encoding again gives the same bytes',
    (name) => {
      expect(encodeObject(decodeObject(body(name))).toString('hex')).toBe(body(name).toString('hex'));
    },
  );

  test('a list is assembled from the encoded items', () => {
    const list = decodeObject(body('list'));
    const items = (list['items'] as readonly JsonObject[]).map(
      (item) => decodeEnvelope(encodeObject({ ...item, apiVersion: 'v1', kind: 'ConfigMap' })).raw,
    );
    const pieces = [...listSlices('v1', 'ConfigMapList', list['metadata'] as JsonObject, items, 64)];
    expect(Buffer.concat(pieces).toString('hex')).toBe(body('list').toString('hex'));
  });

  test.each(['watch-with-initial-events', 'watch-too-old'])('%s: frames', (name) => {
    const { frames, rest } = splitFrames(body(name));
    expect(rest).toHaveLength(0);
    expect(frames.length).toBeGreaterThan(0);
    const again = frames.map((frame) => {
      const { type, object } = decodeWatchEvent(frame);
      return Buffer.concat(watchFrame(type as 'ADDED', encodeObject(object)));
    });
    expect(Buffer.concat(again).toString('hex')).toBe(body(name).toString('hex'));
  });
});

describe('special forms', () => {
  const pod = (spec: JsonObject): JsonObject => ({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec });

  test('absent, zero and set pointers are distinguished', () => {
    const one = (value: number | undefined): unknown =>
      (decodeObject(encodeObject(pod({ containers: [], terminationGracePeriodSeconds: value })))['spec'] as JsonObject)[
        'terminationGracePeriodSeconds'
      ];
    expect([one(undefined), one(0), one(30), one(-1)]).toEqual([undefined, 0, 30, -1]);
  });

  test('int-or-string, micro times, durations, raw objects', () => {
    const service = {
      kind: 'Service',
      apiVersion: 'v1',
      metadata: {},
      spec: {
        ports: [
          { port: 80, targetPort: 'http' },
          { port: 81, targetPort: 8081 },
        ],
      },
      status: { loadBalancer: {} },
    };
    expect(decodeObject(encodeObject(service))).toEqual(service);
    const lease = {
      kind: 'Lease',
      apiVersion: 'coordination.k8s.io/v1',
      metadata: { name: 'l' },
      spec: { renewTime: '2026-01-02T03:04:05.678901Z', leaseDurationSeconds: 40 },
    };
    expect(decodeObject(encodeObject(lease))).toEqual(lease);
    const metrics = { timestamp: '2026-01-02T03:04:05Z', window: '1m30.5s', containers: null };
    expect(
      decodeMessage(
        'io.k8s.metrics.pkg.apis.metrics.v1beta1.PodMetrics',
        encodeMessage('io.k8s.metrics.pkg.apis.metrics.v1beta1.PodMetrics', metrics),
      ),
    ).toMatchObject(metrics);
  });

  test('schemas: items, additionalProperties and raw defaults', () => {
    const schema = {
      type: 'object',
      additionalProperties: true,
      properties: {
        a: { type: 'array', items: { type: 'string', default: 'x' } },
        b: { type: 'object', additionalProperties: { type: 'integer', minimum: 0.5 } },
      },
    };
    const name = 'io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps';
    expect(decodeMessage(name, encodeMessage(name, schema))).toEqual(schema);
  });

  test('strings beyond ASCII and a label called __proto__', () => {
    const object = orderFields(
      'io.k8s.api.core.v1.ConfigMap',
      JSON.parse(
        '{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"ä"},"data":{"__proto__":"日本語","b":"\\u0000x"}}',
      ) as JsonObject,
    );
    expect(decodeObject(encodeObject(object))).toEqual(object);
    expect(Object.keys(object['data'] as object)).toEqual(['__proto__', 'b']);
  });

  test('times are printed in UTC, creationTimestamp is left out while zero', () => {
    const ordered = orderFields('io.k8s.api.core.v1.Event', {
      metadata: { creationTimestamp: null },
      lastTimestamp: '2026-01-02T05:04:05.9+02:00',
    });
    expect(ordered).toMatchObject({
      metadata: {},
      firstTimestamp: null,
      lastTimestamp: '2026-01-02T03:04:05Z',
      eventTime: null,
    });
    expect(Object.keys(ordered['metadata'] as object)).toEqual([]);
  });

  test('quantities are printed in canonical form', () => {
    expect(orderFields('io.k8s.api.core.v1.ResourceRequirements', { limits: { memory: '1024Mi', cpu: 0.5 } })).toEqual({
      limits: { cpu: '500m', memory: '1Gi' },
    });
  });

  test('fields that the type does not have are dropped', () => {
    expect(
      orderFields('io.k8s.api.core.v1.Namespace', { kind: 'Namespace', metadata: { name: 'a', x: 1 }, y: 2 }),
    ).toEqual({ kind: 'Namespace', metadata: { name: 'a' }, spec: {}, status: {} });
  });
});

describe('errors', () => {
  const code = (run: () => unknown): string | undefined => {
    try {
      run();
      return undefined;
    } catch (error) {
      return error instanceof CodecError ? error.code : 'other';
    }
  };

  test('bytes without an envelope, truncated bytes, and endless nesting', () => {
    expect(code(() => decodeObject(Buffer.from('{}')))).toBe('malformed');
    const kind = { apiVersion: 'v1', kind: 'Pod' };
    expect(() => decodeObject(Buffer.alloc(0), kind)).toThrow('empty data');
    expect(() => decodeObject(Buffer.from('k8s\0'), kind)).toThrow('empty body');
    const whole = encodeObject({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'a' },
      spec: { containers: [{ name: 'c', image: 'i' }] },
    });
    const codes = Array.from({ length: whole.length - 4 }, (_, cut) =>
      code(() => decodeObject(whole.subarray(0, cut))),
    );
    expect(codes.filter((found) => found !== 'malformed' && found !== 'unknown-type' && found !== undefined)).toEqual(
      [],
    );
    let schema: JsonObject = {};
    for (let i = 0; i < 1000; i++) schema = { not: schema };
    expect(
      code(() => encodeMessage('io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.v1.JSONSchemaProps', schema)),
    ).toBe('too-deep');
  });

  test('corrupt bytes give a CodecError or an object, never another error', async () => {
    const whole = encodeObject({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'a', creationTimestamp: '2026-01-02T03:04:05Z', labels: { a: 'b' } },
      spec: { containers: [{ name: 'c', resources: { limits: { cpu: '1' } } }] },
    });
    await fc.assert(
      fc.property(fc.nat(whole.length - 5), fc.nat(255), fc.nat(255), (at, one, two) => {
        const damaged = Buffer.from(whole);
        damaged[4 + at] = one;
        damaged[4 + ((at + 7) % (whole.length - 4))] = two;
        expect(code(() => decodeObject(damaged))).not.toBe('other');
      }),
      { seed: 1, numRuns: sweepSize({ quick: 500, full: 2000 }) },
    );
  });

  test('integers of every size round-trip', async () => {
    await fc.assert(
      fc.property(fc.maxSafeInteger(), (value) => {
        const spec = decodeMessage(
          'io.k8s.api.core.v1.PodSpec',
          encodeMessage('io.k8s.api.core.v1.PodSpec', { terminationGracePeriodSeconds: value }),
        );
        expect(spec['terminationGracePeriodSeconds']).toBe(value);
      }),
      { seed: 1, numRuns: 500 },
    );
  });

  test('unknown kinds, kinds without protobuf, and values of a wrong type', () => {
    expect(code(() => encodeObject({ apiVersion: 'v9', kind: 'Nope' }))).toBe('unknown-type');
    expect(code(() => encodeObject({ apiVersion: 'meta.k8s.io/v1', kind: 'Table', metadata: {} }))).toBe('no-protobuf');
    expect(code(() => encodeObject({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 3 } }))).toBe('invalid-value');
    expect(code(() => encodeMessage('io.k8s.api.core.v1.PodSpec', { replicas: 1, activeDeadlineSeconds: 1.5 }))).toBe(
      'invalid-value',
    );
  });

  test('findType finds lists and the options of every group, and no other types', () => {
    expect(findType('apps', 'v1', 'DeploymentList')?.name).toBe('io.k8s.api.apps.v1.DeploymentList');
    expect(findType('batch', 'v1', 'DeleteOptions')?.name).toBe('io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions');
    expect(findType('apps', 'v2', 'Deployment')).toBeUndefined();
  });
});
