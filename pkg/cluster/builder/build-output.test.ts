import { BuildOutput } from './build-output.ts';

const digest = `sha256:${'a'.repeat(64)}`;

/** Reads the text in small pieces. */
function read(text: string): BuildOutput {
  const output = new BuildOutput();
  for (const piece of text.match(/.{1,7}/gs) ?? []) {
    output.read(piece);
  }
  return output;
}

test('only the tags that BuildKit has resolved count as base images', () => {
  const { baseImages } = read(`#2 [internal] load metadata for docker.io/library/node:22
#3 [internal] load metadata for docker.io/library/pinned:1@${digest}
#4 resolve docker.io/library/node:22@${digest} 0.1s done
#5 resolve docker.io/library/pinned:1@${digest} done
#6 0.513 #4 resolve docker.io/library/node:22@sha256:${'b'.repeat(64)}
`);
  expect(baseImages).toEqual({ 'docker.io/library/node:22': digest });
});

test.each([
  ['process "/bin/sh -c false" did not complete successfully: exit code: 1', /^process "/, /step's output/],
  ['failed to compute cache key: failed to calculate checksum of ref a::b: "/f": not found', /^"\/f"/, /dockerignore/],
  ['a: failed to resolve source metadata for b: pull access denied', /^cannot pull b: /, /docker login/],
  ['a: failed to resolve source metadata for b: x509: unknown authority', /^cannot pull b: /, /--ca FILE/],
  [
    'a: 403 image a is not in this cluster; the cluster is offline: load it',
    /^image a is not in this cluster$/,
    /load it/,
  ],
  ['dockerfile parse error on line 1: unknown instruction: FORM', /^dockerfile parse error/, /check the Dockerfile/],
])('explains "%s"', (cause, message, fix) => {
  const error = read(`#5 0.1 ERROR: of a step\nERROR: failed to build: failed to solve: ${cause}\n`).failure(1);
  expect(error.message).toMatch(message);
  expect(error.fix).toMatch(fix);
});

test('a builder that was killed reports its exit code', () => {
  expect(read('#5 RUN make\n').failure(137).message).toBe('the builder exited with code 137: #5 RUN make');
});
