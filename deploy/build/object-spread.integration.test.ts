import { transformSync } from 'esbuild';
import { runInNewContext } from 'node:vm';
import { fastObjectSpread } from './object-spread.mjs';

/** Compiles an expression as the bundles are compiled, and returns its value once the bundle has loaded. */
function valueOf(expression: string, given: object): unknown {
  const { code } = transformSync(`evaluate = () => ${expression}`, {
    target: 'node20',
    supported: fastObjectSpread.supported ?? {},
    footer: fastObjectSpread.footer.js,
    minifySyntax: true,
    minifyWhitespace: true,
  });
  return runInNewContext(`${code}; evaluate()`, { ...given });
}

test('compiled object spread gives the same results as the native syntax', () => {
  const given = { x: { a: 1, b: 2 }, nothing: undefined };
  expect(valueOf('({ ...x, b: 3, c: 4 })', given)).toEqual({ a: 1, b: 3, c: 4 });
  expect(valueOf('({ b: 3, ...x, ...nothing, ...(nothing && { d: 5 }) })', given)).toEqual({ b: 2, a: 1 });
  expect(Object.keys(valueOf('({ b: 3, ...x })', given) as object)).toEqual(['b', 'a']);
});

test('a __proto__ key in received data stays an own property', () => {
  const sent = JSON.parse('{"__proto__":{"polluted":"yes"},"a":"1"}') as object;
  const copy = valueOf('({ ...sent, b: "2" })', { sent }) as Record<string, unknown>;
  expect(JSON.stringify(copy)).toBe('{"__proto__":{"polluted":"yes"},"a":"1","b":"2"}');
  expect(copy['polluted']).toBeUndefined();
});

test("the footer replaces both of esbuild's helpers", () => {
  const counted = `(() => {
    const { assign } = Object;
    let calls = 0;
    Object.assign = (target, source) => (calls++, assign(target, source));
    return [{ ...x, b: 3 }, calls];
  })()`;
  expect(valueOf(counted, { x: { a: 1 } })).toEqual([{ a: 1, b: 3 }, 2]);
});
