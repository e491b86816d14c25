import * as fc from 'fast-check';
import { memberText } from './member-text.ts';

describe('memberText', () => {
  test('finds every value of any document', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), fc.constantFrom(undefined, 1), (document, indent) => {
        const json = JSON.stringify(document, undefined, indent);
        const visit = (value: unknown, path: readonly (string | number)[]): void => {
          expect(JSON.parse(memberText(json, path) ?? '')).toEqual(JSON.parse(JSON.stringify(value)));
          if (Array.isArray(value)) for (const [index, item] of value.entries()) visit(item, [...path, index]);
          else if (typeof value === 'object' && value !== null)
            for (const [key, item] of Object.entries(value)) visit(item, [...path, key]);
        };
        visit(document, []);
      }),
    );
  });

  test('returns the last of repeated fields, and undefined for an absent one', () => {
    expect(memberText('{"a":{"b":1},"a":{"b": [2 , 3.0]}}', ['a', 'b', 1])).toBe('3.0');
    expect(memberText('{"a":[1]}', ['a', 1])).toBeUndefined();
    expect(memberText('{"a":[1]}', ['b'])).toBeUndefined();
  });
});
