import { failureLines } from './failures.ts';

test('only the differing lines of long output are shown', () => {
  const steps = [
    { id: 's01', ok: true },
    {
      id: 's02',
      what: 'kubectl get pods',
      ok: false,
      diff: [
        ['stdout', 'NAME\na\nb\nend', 'NAME\na\nc\nd\nend'],
        ['code', 0, undefined],
      ] as const,
    },
    { id: 's03', ok: false },
  ];
  expect(failureLines([{ mode: 'kubectl', results: [{ name: 'pods', area: '', ok: false, steps }] }], 1)).toEqual([
    'pods s02: kubectl get pods',
    '  stdout',
    '    - b',
    '    + c',
    '    + d',
    '  code',
    '    - 0',
    '    + (absent)',
  ]);
});
