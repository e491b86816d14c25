import { explainExit } from './operator-log.ts';

const stack = '  at frame\n'.repeat(30);

test.each([
  [`starting\npanic: nil map\n${stack}`, 'panic: nil map'],
  [`TypeError: x is undefined\n${stack}Node.js v20\n`, 'TypeError: x is undefined'],
  [`Traceback (most recent call last):\n${stack}app.errors.ApiException: 500\n`, 'app.errors.ApiException: 500'],
  ['starting\nleader election lost\n', 'leader election lost'],
])('finds the error in output %#', (output, message) => {
  expect(explainExit(output)).toEqual({ message, lines: expect.arrayContaining([message]) });
  expect(explainExit(output).lines.length).toBeLessThanOrEqual(6);
});
