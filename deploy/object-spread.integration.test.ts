import { transformSync } from 'esbuild';
import { runInNewContext } from 'node:vm';
import { spreadByAssign, withoutObjectSpread } from './object-spread.mjs';

/** Compiles an expression as the bundles are compiled, and returns its value. */
function valueOf(expression: string, given: object): unknown {
  const { code } = transformSync(`result = ${expression}`, {
    target: 'node20',
    supported: withoutObjectSpread,
    minifySyntax: true,
    minifyWhitespace: true,
  });
  const fast = spreadByAssign(code);
  expect(fast).toContain('Object.assign(a,b)');
  const context = { result: undefined, ...given };
  runInNewContext(fast, context);
  return context.result;
}

test('objects come out as the syntax would make them', () => {
  const given = { x: { a: 1, b: 2 }, nothing: undefined };
  expect(valueOf('({ ...x, b: 3, c: 4 })', given)).toEqual({ a: 1, b: 3, c: 4 });
  expect(valueOf('({ b: 3, ...x, ...nothing, ...(nothing && { d: 5 }) })', given)).toEqual({ b: 2, a: 1 });
  expect(Object.keys(valueOf('({ b: 3, ...x })', given) as object)).toEqual(['b', 'a']);
});

test('a member __proto__ of an object that somebody sent stays a member', () => {
  const sent = JSON.parse('{"__proto__":{"polluted":"yes"},"a":"1"}') as object;
  const copy = valueOf('({ ...sent, b: "2" })', { sent }) as Record<string, unknown>;
  expect(JSON.stringify(copy)).toBe('{"__proto__":{"polluted":"yes"},"a":"1","b":"2"}');
  expect(copy['polluted']).toBeUndefined();
});

test('a bundle whose functions are not known is refused', () => {
  expect(() => spreadByAssign('x=__spreadValues({},y)')).toThrow('esbuild writes object spreads in a new way');
});
