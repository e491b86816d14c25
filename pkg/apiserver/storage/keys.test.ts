import * as fc from 'fast-check';
import { compareKeyText, keyText, parseKeyText, storeKey, withoutRevision } from './keys.ts';
import { contractNodes, contractPods } from './storage.contract.ts';

describe('keys', () => {
  test('keys are ordered by UTF-8 bytes, surrogates included', async () => {
    const text = fc.oneof(
      fc.string({ unit: 'binary', maxLength: 6 }),
      fc.stringMatching(/^[a-c/.-]{0,6}$/),
      fc.constantFrom('\uffff', '\u{10000}', '\ue000', 'a\u{1f600}', 'a\uff00'),
    );
    await fc.assert(
      fc.property(text, text, (a, b) => {
        expect(Math.sign(compareKeyText(a, b))).toBe(Buffer.compare(Buffer.from(a), Buffer.from(b)));
      }),
      { numRuns: 500 },
    );
  });

  test('a key can be parsed from its text; other texts return undefined', () => {
    expect(storeKey(contractPods, { namespace: 'a', name: 'x' })).toBe('/registry/pods/a/x');
    expect(storeKey(contractNodes, { namespace: '', name: 'n' })).toBe('/registry/minions/n');
    expect(parseKeyText(contractPods, keyText({ namespace: 'a', name: 'x' }))).toEqual({ namespace: 'a', name: 'x' });
    expect(['x', '/x', 'a/'].map((text) => parseKeyText(contractPods, text))).toEqual([
      undefined,
      undefined,
      undefined,
    ]);
    expect(['a/x', ''].map((text) => parseKeyText(contractNodes, text))).toEqual([undefined, undefined]);
    expect(() => storeKey(contractPods, { namespace: '', name: 'x' })).toThrow('a storage key has a name');
  });

  test('the revision is not stored', () => {
    const object = { kind: 'Pod', metadata: { name: 'x', resourceVersion: '5' } };
    expect(withoutRevision(object)).toEqual({ kind: 'Pod', metadata: { name: 'x' } });
    expect(object.metadata.resourceVersion).toBe('5');
  });
});
