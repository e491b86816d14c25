import { atStep, gate } from './known-differences.ts';

const diff = [['/status', 500, 400]] as const;
const replay = {
  mode: 'replay',
  results: [
    {
      name: 'a',
      area: 'x',
      ok: false,
      steps: [
        { id: 's01', ok: true },
        { id: 's02', ok: false, what: 'GET /x' },
        { id: 's03', ok: false, diff },
      ],
    },
    { name: 'b', area: 'x', ok: false, error: 'no answer', steps: [] },
  ],
};

test('only listed steps may differ, and all listed steps must', () => {
  const known = [
    { reason: 'because', ...atStep('a', 's03', ([, upstream, coxswain]) => upstream === 500 && coxswain === 400) },
    { reason: 'once', ...atStep('a', 's01', ([, upstream, coxswain]) => upstream === 500 && coxswain === 400) },
  ];
  expect(gate([replay], known)).toEqual({
    unexpected: ['replay a s02: GET /x', 'replay b: no answer'],
    obsolete: ['a s01 agrees now: remove it from the list of known differences'],
    passed: 1,
    known: 1,
  });
});

test('a listed step may differ only as listed', () => {
  const known = [{ reason: 'because', ...atStep('a', 's03', ([, , coxswain]) => coxswain === 404) }];
  expect(gate([replay], known).unexpected).toContainEqual(expect.stringContaining('other answers than listed'));
});

test('a step that races may differ or agree', () => {
  const checked = (ok: boolean) =>
    gate(
      [{ mode: 'replay', results: [{ name: 'a', area: 'x', ok, steps: [{ id: 's01', ok, diff: ok ? [] : diff }] }] }],
      [
        {
          reason: 'a race',
          ...atStep('a', 's01', ([, upstream, coxswain]) => upstream === 500 && coxswain === 400),
          races: true,
        },
      ],
    );
  expect([checked(true), checked(false)].map(({ unexpected, obsolete }) => [...unexpected, ...obsolete])).toEqual([
    [],
    [],
  ]);
});

test('a field that is null and one that is absent differ', () => {
  const step = { id: 's01', what: 'GET /x', ok: false, diff: [['/body/x', null, undefined]] as const };
  expect(
    gate([{ mode: 'replay', results: [{ name: 'a', area: 'x', ok: false, steps: [step] }] }], []).unexpected,
  ).toEqual(['replay a s01: GET /x']);
});

test('an age in years depends on the present date; other changes in the same text are differences', () => {
  const step = (expected: string, got: string) => ({
    id: 's01',
    what: 'GET /pods',
    ok: false,
    diff: [['/cells/#', expected, got]] as const,
  });
  const checked = (expected: string, got: string) =>
    gate([{ mode: 'replay', results: [{ name: 'a', area: 'x', ok: false, steps: [step(expected, got)] }] }], [])
      .unexpected;
  expect(checked('3 (6y325d ago)', '3 (6y352d ago)')).toEqual([]);
  expect(checked('3 (6y325d ago)', '3 (7y ago)')).toEqual([]);
  expect(checked('MESSAGE\n6y325d  Normal', 'MESSAGE\n6y352d  Normal')).toEqual([]);
  expect(checked('3 (6y325d ago)', '4 (6y352d ago)')).toEqual(['replay a s01: GET /pods']);
});
