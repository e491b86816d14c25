import { withoutPlatformDefaults } from './platform-args.ts';

test.each([
  ['ARG BUILDPLATFORM=linux/amd64\nFROM a', 'ARG BUILDPLATFORM\nFROM a'],
  ['FROM a\r\n  arg TARGETARCH="amd64"\r\nARG TARGETOS=\r\n', 'FROM a\r\n  arg TARGETARCH\r\nARG TARGETOS\r\n'],
  ['ARG TARGETARCHIVE=a.tar\nRUN echo ARG TARGETOS=linux', 'ARG TARGETARCHIVE=a.tar\nRUN echo ARG TARGETOS=linux'],
])('%j becomes %j', (given, expected) => {
  expect(withoutPlatformDefaults(given)).toBe(expected);
});
