import { splitComponents } from './split-components.ts';

const known = ['api', 'scheduler'];

test('programs are separated by --, each with its own flags', () => {
  expect(splitComponents(['api', '--a=1', '--b', '--', 'scheduler', '--a=2'], known)).toEqual([
    { program: 'api', argv: ['--a=1', '--b'] },
    { program: 'scheduler', argv: ['--a=2'] },
  ]);
});

test.each([
  [['kubelet'], '"kubelet" is none of api, scheduler'],
  [['api', '--'], '"" is none of api, scheduler'],
  [['api', '--', 'api'], 'api is given twice'],
])('%j is refused', (words, message) => {
  expect(() => splitComponents(words, known)).toThrow(message);
});
