import type { JsonObject } from '../../../pkg/base/json.ts';
import { Comparison } from './compare.ts';

const answer = (body: JsonObject) => ({ status: 200, body });

describe('comparison', () => {
  test('the managedFields of an object that a message quotes may have any order, but not other entries', () => {
    const quoting = (...managers: string[]) =>
      answer({ message: JSON.stringify(JSON.stringify({ managedFields: managers.map((manager) => ({ manager })) })) });
    expect(new Comparison().differences(quoting('a', 'b'), quoting('b', 'a'))).toEqual([]);
    expect(new Comparison().differences(quoting('a', 'b'), quoting('c', 'a'))).toHaveLength(1);
  });

  test('every difference has its pointer; null and absent differ', () => {
    expect(
      new Comparison().differences(
        answer({ kind: 'Pod', list: ['a', 'b'], 'a/b': null, same: { x: 1, y: 2 } }),
        answer({ kind: 'Job', list: ['a'], more: 1, same: { y: 2, x: 1 } }),
      ),
    ).toEqual([
      ['/body/kind', 'Pod', 'Job'],
      ['/body/list/1', 'b', undefined],
      ['/body/a~1b', null, undefined],
      ['/body/more', undefined, 1],
    ]);
  });

  test('numbered placeholders correspond one to one across all responses', () => {
    const comparison = new Comparison();
    const versions = (expected: string, got: string) =>
      comparison.differences(answer({ version: expected }), answer({ version: got })).length;
    expect(versions('<rv:1>', '<rv:5>')).toBe(0);
    // An update after which the recorded version was the same, and another one after which it was new.
    expect(versions('<rv:1>', '<rv:6>')).toBe(1);
    expect(versions('<rv:2>', '<rv:5>')).toBe(1);
    expect(versions('<rv:2>', '<rv:6>')).toBe(0);
    expect(versions('uid <uid:1>, version <rv:2>', 'uid <uid:9>, version <rv:6>')).toBe(0);
    expect(versions('<uid:3>', '<rv:7>')).toBe(1);
  });

  test('the parts of a message may be in any order, unlike other strings', () => {
    const differing = (key: string) =>
      new Comparison()
        .differences(answer({ [key]: 'invalid: [a is b, c is d]' }), answer({ [key]: 'invalid: [c is d, a is b]' }))
        .map(([pointer]) => pointer);
    expect(differing('message')).toEqual([]);
    expect(differing('reason')).toEqual(['/body/reason']);
  });

  test('ages in the events of a watch may differ, other cells may not', () => {
    const table = (...cells: readonly string[]) => ({ events: [{ object: { rows: [{ cells }] } }] });
    expect(new Comparison().differences(table('a', '0s'), table('b', '1s'))).toEqual([
      ['/events/0/object/rows/0/cells/0', 'a', 'b'],
    ]);
  });

  test('causes may come in any order, and each of them counts', () => {
    const status = (...fields: readonly string[]) =>
      answer({ kind: 'Status', details: { causes: fields.map((field) => ({ field })) } });
    expect(new Comparison().differences(status('a', 'b'), status('b', 'a'))).toEqual([]);
    expect(new Comparison().differences(status('a', 'b'), status('b', 'c'))).toHaveLength(2);
  });

  test('a recorded response can list fields to ignore', () => {
    expect(new Comparison().differences({ ...answer({ a: 1, b: 1 }), ignore: ['/b'] }, answer({ a: 2, b: 2 }))).toEqual(
      [['/body/a', 1, 2]],
    );
  });
});
