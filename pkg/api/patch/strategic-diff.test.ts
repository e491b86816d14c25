import * as fc from 'fast-check';
import type { JsonObject } from '../../base/json.ts';
import { strategicMergePatchBetween } from './strategic-diff.ts';
import { applyStrategicMergePatch } from './strategic-merge.ts';
import { sameTyped } from '../../base/same-json.ts';

const pod = 'io.k8s.api.core.v1.Pod';
const node = 'io.k8s.api.core.v1.Node';
const text = fc.constantFrom('a', 'b', 'c', 'd');

/** Generates documents in which each field is optional. */
function some(members: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<JsonObject> {
  return fc.record(members, { requiredKeys: [] }) as fc.Arbitrary<JsonObject>;
}

function keyed(key: string, members: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<readonly JsonObject[]> {
  return fc.uniqueArray(fc.record({ [key]: text, ...members }, { requiredKeys: [key] }), {
    selector: (item) => item[key],
    maxLength: 4,
  }) as fc.Arbitrary<readonly JsonObject[]>;
}

const podDocument = some({
  metadata: some({
    labels: fc.dictionary(fc.constantFrom('x', '__proto__', 'z'), text),
    finalizers: fc.uniqueArray(text),
  }),
  spec: some({
    nodeName: text,
    nodeSelector: fc.dictionary(text, text),
    tolerations: fc.array(some({ key: text, value: text }), { maxLength: 2 }),
    containers: keyed('name', {
      image: text,
      args: fc.array(text, { maxLength: 2 }),
      env: keyed('name', { value: text }),
      resources: some({ limits: fc.dictionary(text, text) }),
    }),
    volumes: keyed('name', { emptyDir: some({ medium: text }), secret: some({ secretName: text }) }),
  }),
  status: some({
    phase: text,
    podIP: text,
    podIPs: keyed('ip', {}),
    conditions: keyed('type', { status: text, reason: text }),
    containerStatuses: fc.array(some({ name: text, ready: fc.boolean() }), { maxLength: 3 }),
  }),
});

describe('the strategic merge patch between two documents', () => {
  test('turns one into the other; it is undefined between equal documents', async () => {
    await fc.assert(
      fc.property(podDocument, podDocument, (source, target) => {
        const patch = strategicMergePatchBetween(source, target, pod);
        const result = applyStrategicMergePatch(source, patch, pod);
        expect(sameTyped(result, target)).toBe(true);
        expect(strategicMergePatchBetween(result, result, pod)).toEqual({});
      }),
      { numRuns: 1000 },
    );
  });

  test.each<readonly [string, JsonObject, JsonObject, JsonObject]>([
    [
      'an address that is gone',
      { podIPs: [{ ip: 'a' }] },
      { podIPs: [{ ip: 'b' }] },
      { podIPs: [{ ip: 'b' }, { ip: 'a', $patch: 'delete' }], '$setElementOrder/podIPs': [{ ip: 'b' }] },
    ],
    [
      'one condition of two',
      {
        conditions: [
          { type: 'A', status: 'True' },
          { type: 'B', status: 'True', reason: 'x' },
        ],
      },
      {
        conditions: [
          { type: 'A', status: 'True' },
          { type: 'B', status: 'False' },
        ],
      },
      {
        conditions: [{ type: 'B', status: 'False', reason: null }],
        '$setElementOrder/conditions': [{ type: 'A' }, { type: 'B' }],
      },
    ],
    ['a null item', { podIPs: [{ ip: 'a' }] }, { podIPs: [null] }, { podIPs: [null] }],
    [
      'another order only',
      { podIPs: [{ ip: 'a' }, { ip: 'b' }] },
      { podIPs: [{ ip: 'b' }, { ip: 'a' }] },
      { '$setElementOrder/podIPs': [{ ip: 'b' }, { ip: 'a' }] },
    ],
  ])('%s', (_, source, target, patch) => {
    expect(strategicMergePatchBetween({ status: source }, { status: target }, pod)).toEqual({ status: patch });
  });

  test('two addresses of one type are sent as a whole list', () => {
    const addresses = (...list: readonly string[]): JsonObject => ({
      status: { addresses: list.map((address) => ({ type: 'InternalIP', address })) },
    });
    const patch = strategicMergePatchBetween(addresses('1.1.1.1', '::1'), addresses('1.1.1.2', '::1'), node);
    expect(applyStrategicMergePatch(addresses('1.1.1.1', '::1'), patch, node)).toEqual(addresses('1.1.1.2', '::1'));
    const fewer = strategicMergePatchBetween(addresses('1.1.1.1', '::1'), addresses('1.1.1.1'), node);
    expect(applyStrategicMergePatch(addresses('1.1.1.1', '::1'), fewer, node)).toEqual(addresses('1.1.1.1'));
  });
});
