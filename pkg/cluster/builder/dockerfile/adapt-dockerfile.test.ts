// test/e2e/builds checks what BuildKit makes of these instructions.
import { adaptDockerfile } from './adapt-dockerfile.ts';

const adapt = (text: string, isOffline = false): string => adaptDockerfile(text, { isOffline });

test.each([
  '# syntax=docker/dockerfile:1',
  '#SYNTAX = docker.io/docker/dockerfile:1.7-labs\r',
  '\uFEFF# syntax=mirror.example/docker/dockerfile-upstream@sha256:0',
])('%j selects the built-in frontend', (line) => {
  expect(adapt(`${line}\nFROM a`)).toBe('\nFROM a');
});

test('the other directives still apply', () => {
  expect(adapt('# syntax=docker/dockerfile\n# escape=`\nFROM a')).toBe('# escape=`\n\nFROM a');
});

test('another frontend gets its file unchanged, unless the cluster is offline', () => {
  const text = '# syntax=example.test/frontend\nCOPY --parents a b';
  expect(adapt(text)).toBe(text);
  expect(adapt(text, true)).toBe('\nCOPY --exclude=** --exclude=!a ["/","b"]');
});

test.each([
  ['COPY --parents ./a/*.txt b/ /o/', 'COPY --exclude=** --exclude=!a/*.txt --exclude=!b ["/","/o/"]'],
  ['copy --from=s --parents=true /x/./y .', 'copy --exclude=** --exclude=!y --from=s ["/x","."]'],
  ['COPY --exclude=a/b --parents a .', 'COPY --exclude=** --exclude=!a --exclude=a/b ["/","."]'],
  ['COPY --parents ["a b", "/o p/"]', 'COPY --exclude=** --exclude=!a\\ b ["/","/o p/"]'],
  ['ONBUILD COPY --parents . /o', 'ONBUILD COPY ["/","/o"]'],
  ['COPY --parents=false a/b /o/', 'COPY a/b /o/'],
  ['COPY --parents é/* /o/', 'COPY --exclude=** --exclude=!* ["/é","/o/é"]'],
  [
    'COPY --parents x/./a y/./b .',
    'COPY --exclude=** --exclude=!a ["x","."]\nCOPY --exclude=** --exclude=!b ["y","."]',
  ],
  ['COPY --parents \\\r\n# why\r\n a .\r\nRUN b', 'COPY --exclude=** --exclude=!a ["/","."]\n\n\nRUN b'],
  ['RUN echo "<<A"\nCOPY --parents . .', 'RUN echo "<<A"\nCOPY ["/","."]'],
  ['RUN <<-"A"\n\tA\nCOPY --parents . .', 'RUN <<-"A"\n\tA\nCOPY ["/","."]'],
])('%j becomes %j', (text, adapted) => {
  expect(adapt(text)).toBe(adapted);
});

test.each([
  'FROM a\n# syntax=docker/dockerfile:1',
  'RUN mkdir --parents a',
  'RUN echo \\\nCOPY --parents a b',
  'COPY <<A <<B /o/\nA\nCOPY --parents a b\nB',
  'COPY a --parents b',
  'COPY --parents */$NAME /o/',
])('%j stays as it is', (text) => {
  expect(adapt(text)).toBe(text);
});
