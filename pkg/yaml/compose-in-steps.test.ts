import { type Document, parseAllDocuments } from 'yaml';
import { composeInSteps, type SyntaxLimits } from './compose-in-steps.ts';

const options = { version: '1.1', uniqueKeys: false, merge: true, prettyErrors: false } as const;

function compose(text: string, itemsPerStep: number, limits: SyntaxLimits = { depthMax: 100, tokensMax: 1e6 }) {
  const steps = composeInSteps(text, options, limits, itemsPerStep);
  for (let count = 0; ; count++) {
    const step = steps.next();
    if (step.done === true) return { ...step.value, count };
  }
}

const outcome = (document: Document.Parsed): unknown =>
  document.errors[0] === undefined
    ? { value: document.toJS(), range: document.contents?.range }
    : { code: document.errors[0].code, at: document.errors[0].pos[0] };

it.each([
  'a: 1\nb:\n  - x\n  # note\n  - y: 1\n    z: [1, 2, {a: b, c: d, e}, f: g, ]\n  -\n  - - 1\n    - 2\nc: |\n  text\n# end\n',
  'base: &b {x: 1, y: 2, z: 3}\nother:\n  <<: *b\n  w: !!str 4\nlist: &l\n- 1\n- 2\nagain: *l\n',
  '%TAG !e! tag:yaml.org,2002:\n---\n- !e!str 1\n- !e!str 2\n- 3\n---\na: 1\nb: 2\n...\n',
  '[a, # one\n b, # two\n c]',
  '[a, b,, c, d]',
  '[a, "b" "c", d, e]',
  '{a: 1, b: 2, c: 3',
  'a: 1\nb: 2\n c: 3\nd: 4\n',
  'a:\n  b: 1\n  c: 2\n d: 3\ne: 4\n',
  'a: "\\q"\nb: 1\nc: @\n',
  '',
])('composes %j as the library does, wherever it pauses', (text) => {
  const wanted = parseAllDocuments(text, options).map(outcome);
  for (const itemsPerStep of [1, 2, 3, 500]) expect(compose(text, itemsPerStep).documents.map(outcome)).toEqual(wanted);
});

it('pauses while it composes a long list', () => {
  const text = '- a\n'.repeat(200);
  expect(compose(text, 10).count).toBeGreaterThan(compose(text, 500).count + 15);
});

it('rejects deep nesting and too many tokens', () => {
  expect(() => compose('['.repeat(1_000_000), 500)).toThrow('exceeded max depth of 100');
  expect(() => compose('- '.repeat(1000), 500)).toThrow('exceeded max depth of 100');
  expect(() => compose(`a: |\n${' x\n'.repeat(1000)}`, 500, { depthMax: 9, tokensMax: 1000 })).toThrow('1000 tokens');
});
