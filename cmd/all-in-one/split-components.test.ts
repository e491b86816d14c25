import { splitComponents } from './split-components.ts';

const known = ['api', 'scheduler'];

test('components are separated by --, each with its own flags', () => {
  expect(splitComponents(['api', '--a=1', '--b', '--', 'scheduler', '--a=2'], known)).toEqual([
    { component: 'api', argv: ['--a=1', '--b'] },
    { component: 'scheduler', argv: ['--a=2'] },
  ]);
});

test.each([
  [['kubelet'], 'unknown component "kubelet"; use api, scheduler'],
  [['api', '--'], 'unknown component ""; use api, scheduler'],
  [['api', '--', 'api'], 'api is specified twice'],
])('%j is rejected', (args, message) => {
  expect(() => splitComponents(args, known)).toThrow(message);
});
