import { mentionsHostDirectory } from './host-paths.ts';

test.each([
  ['/example/clone', true],
  ['Run it in /example/clone.', true],
  ["import 'file:///example/clone/pkg/main.ts';", true],
  ['cp /example/clone-2 /example/clone', true],
  ['rootfs/example/clone', false],
  ['./example/clone', false],
  ['/example/clone-2', false],
  ['/example/clone.tar', false],
])('"%s" mentions /example/clone: %s', (text, expected) => {
  expect(mentionsHostDirectory(text, '/example/clone')).toBe(expected);
});

test('a top-level directory does not count', () => {
  expect(mentionsHostDirectory('WORKDIR /app', '/app')).toBe(false);
});
