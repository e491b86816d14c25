import * as fc from 'fast-check';
import { recordedFacts } from '../../base/testing/recorded.ts';
import { decodeObject, encodeObject, isEnvelope } from './codec.ts';
import { SharedMessages } from './shared-values.ts';

const pod = (name: string, key = 'node.kubernetes.io/not-ready') => ({
  kind: 'Pod',
  apiVersion: 'v1',
  metadata: { name },
  spec: { containers: [{ name: 'c', image: name }], tolerations: [{ key, operator: 'Exists' }] },
});

test('pods share their equal parts, and keep the others', () => {
  const shared = new SharedMessages();
  const pods = ['a', 'b', 'c'].map((name) => pod(name));
  const decoded = pods.map((each) => decodeObject(encodeObject(each), undefined, shared)) as unknown as typeof pods;
  expect(decoded).toMatchObject(pods);
  expect(decoded[2]?.spec.tolerations[0]).toBe(decoded[1]?.spec.tolerations[0]);
});

test('messages with the same hash stay apart', async () => {
  const shared = new SharedMessages();
  // "Aa" and "BB" have the same hash.
  const keys = fc.array(fc.constantFrom('AaAa', 'AaBB', 'BBAa', 'BBBB', 'é', 'Ã©'), { maxLength: 20 });
  await fc.assert(
    fc.property(keys, (all) => {
      for (const key of all) {
        const given = pod('web', key);
        expect(decodeObject(encodeObject(given), undefined, shared)).toMatchObject(given);
      }
    }),
  );
});

test("sharing changes none of a real server's objects", () => {
  const shared = new SharedMessages();
  const { stored } = recordedFacts<{ stored: readonly { readonly stored: string }[] }>('wire-samples');
  const values = stored.map((sample) => Buffer.from(sample.stored, 'base64')).filter((bytes) => isEnvelope(bytes));
  expect(values.length).toBeGreaterThan(20);
  for (const bytes of [...values, ...values, ...values])
    expect(decodeObject(bytes, undefined, shared)).toEqual(decodeObject(bytes));
});
