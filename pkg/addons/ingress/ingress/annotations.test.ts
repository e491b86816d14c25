import { readAnnotations } from './annotations.ts';

const read = (annotations: Readonly<Record<string, string>>): ReturnType<typeof readAnnotations> =>
  readAnnotations(
    Object.fromEntries(
      Object.entries(annotations).map(([name, value]) => [`nginx.ingress.kubernetes.io/${name}`, value]),
    ),
  );

test('empty annotations are ignored', () => {
  const empty = { 'rewrite-target': '', 'permanent-redirect': ' ', 'proxy-read-timeout': '', 'backend-protocol': '' };
  expect(read(empty)).toEqual(read({}));
});

test.each([
  ['x-canary', 'x-canary'],
  ['x canary', undefined],
  ['x) }\n  http-request deny', undefined],
])('the header %j of a canary is %j', (header, expected) => {
  expect(read({ canary: 'true', 'canary-by-header': header }).canary?.header).toBe(expected);
});
