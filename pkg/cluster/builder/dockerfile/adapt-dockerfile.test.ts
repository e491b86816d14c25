// test/e2e/builds checks what BuildKit makes of these instructions.
import { adaptDockerfile, frontendImage } from './adapt-dockerfile.ts';

const syntax = `# syntax=${frontendImage}`;
const marker = '--exclude=coxswain:parents';

test.each([
  '# syntax=docker/dockerfile:1',
  '#SYNTAX = docker.io/docker/dockerfile:1.7-labs\r',
  '\uFEFF# syntax=mirror.example/docker/dockerfile-upstream@sha256:0',
])('%j selects the built-in frontend', (line) => {
  expect(adaptDockerfile(`${line}\nFROM a`)).toBe('\nFROM a');
});

test('the other directives still apply', () => {
  expect(adaptDockerfile('# syntax=docker/dockerfile\n# escape=`\nFROM a')).toBe('# escape=`\n\nFROM a');
});

test('another frontend gets its file unchanged', () => {
  const text = '# syntax=example.test/frontend\nCOPY --parents a b';
  expect(adaptDockerfile(text)).toBe(text);
});

test.each([
  ['copy --parents=true --from=s */$A .', `${syntax}\ncopy --from=s ${marker}:1\t*/$A\t.`],
  ['COPY --parents ["a b", "/o/"]', `${syntax}\nCOPY ${marker}:1\t[\t"a b"\t,\t"/o/"\t]`],
  ['#!/bin/build\nCOPY --parents a .', `#!/bin/build\n${syntax}\nCOPY ${marker}:2\ta\t.`],
  ['COPY --parents=false a/b /o/', 'COPY a/b\t/o/'],
  ['COPY --parents \\\r\n# why\r\n a .\r\nRUN b', `${syntax}\nCOPY ${marker}:1\ta\t.\n\n\nRUN b`],
  ['RUN echo "<<A"\nCOPY --parents . .', `${syntax}\nRUN echo "<<A"\nCOPY ${marker}:2\t.\t.`],
  ['RUN <<-"A"\n\tA\nCOPY --parents . .', `${syntax}\nRUN <<-"A"\n\tA\nCOPY ${marker}:3\t.\t.`],
  ['RUN --mount=target=/a,z \\\n --mount=Z,target=/b <<A\nA', 'RUN --mount=target=/a \\\n --mount=target=/b <<A\nA'],
])('%j becomes %j', (text, adapted) => {
  expect(adaptDockerfile(text)).toBe(adapted);
});

test.each([
  ['./a/*.txt b/ /o/', '--exclude=** --exclude=!a/*.txt --exclude=!b ["/","/o/"]'],
  ['--from=s /x/./y .', '--exclude=** --exclude=!y --from=s ["/x","."]'],
  ['--exclude=a/b a .', '--exclude=** --exclude=!a --exclude=a/b ["/","."]'],
  ['["a b", "/o p/"]', '--exclude=** --exclude=!a\\ b ["/","/o p/"]'],
  ['. /o', '["/","/o"]'],
  ['é/* /o/', '--exclude=** --exclude=!* ["/é","/o/é"]'],
  ['x/./a y/./b .', '--exclude=** --exclude=!a ["x","."]\nONBUILD COPY --exclude=** --exclude=!b ["y","."]'],
])('ONBUILD COPY --parents %s needs no frontend', (text, adapted) => {
  expect(adaptDockerfile(`ONBUILD COPY --parents ${text}`)).toBe(`ONBUILD COPY ${adapted}`);
});

test.each([
  'FROM a\n# syntax=docker/dockerfile:1',
  'RUN podman run --mount=target=/a,z',
  'RUN mkdir --parents a',
  'RUN echo \\\nCOPY --parents a b',
  'COPY <<A <<B /o/\nA\nCOPY --parents a b\nB',
  'COPY a --parents b',
  'ONBUILD COPY --parents */$NAME /o/',
])('%j stays as it is', (text) => {
  expect(adaptDockerfile(text)).toBe(text);
});

test.each(['latin1', 'utf8'] as const)(
  'the error for a file in UTF-16 that was read as %s names the fix',
  (encoding) => {
    expect(adaptDockerfile(Buffer.from('\uFEFFFROM a', 'utf16le').toString(encoding))).toContain('AS_UTF-8');
  },
);
