import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { OptionError } from '../../pkg/base/option-error.ts';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { readBuildRequest } from '../../pkg/cluster/builder/build-options.ts';
import type { BuildRequest } from '../../pkg/cluster/builder/build-request.ts';
import { buildxArguments } from '../../pkg/cluster/builder/buildx-arguments.ts';
import { parseCommandLine } from './command-line.ts';
import { buildFlagsOf, imageBuildCommand } from './image-build.ts';

const project = realpathSync(temporaryDirectory('image-build-'));
const files = {
  Dockerfile: 'FROM root',
  '.dockerignore': 'of-root',
  'docker/dev': 'FROM dev',
  'docker/test': 'FROM test',
  'docker/test.dockerignore': 'of-test',
  'empty/Dockerfile': '\n',
  'invalid/Dockerfile': 'FROM invalid',
  'invalid/.dockerignore': '[',
  token: 'in a file',
  large: 'x'.repeat(600_000),
};
for (const [name, text] of Object.entries(files)) {
  mkdirSync(path.dirname(path.join(project, name)), { recursive: true });
  writeFileSync(path.join(project, name), text);
}

async function requestOf(words: string, env = {}, stateDirectory = '/state'): Promise<BuildRequest> {
  const line = parseCommandLine(imageBuildCommand, words.split(' '));
  if (line === 'help') {
    throw new Error('the line asks for help');
  }
  const readInput = (): Promise<string> => Promise.resolve('FROM input');
  return readBuildRequest(buildFlagsOf(line), { env, workingDirectory: project, stateDirectory, readInput });
}

test("names follow Docker's rules", async () => {
  const { tags } = await requestOf('-t app:dev -t app --tag=team/app -t localhost:5001/app -t docker.io/app:dev .');
  expect(tags).toEqual([
    'docker.io/library/app:dev',
    'docker.io/library/app:latest',
    'docker.io/team/app:latest',
    'localhost:5001/app:latest',
  ]);
});

test.each([
  ['.', 'FROM root', 'of-root'],
  ['-f docker/dev .', 'FROM dev', 'of-root'],
  ['-f docker/test .', 'FROM test', 'of-test'],
  ['. -f -', 'FROM input', 'of-root'],
])('"%s" selects the Dockerfile and its ignore file', async (words, dockerfile, pattern) => {
  const context = { directory: project, ignorePatterns: [pattern] };
  expect(await requestOf(`-t app ${words}`)).toMatchObject({ dockerfile, context });
});

test("a context never includes the cluster's own directory", async () => {
  const { context } = await requestOf('-t app .', {}, path.join(project, '.coxswain'));
  expect(context.ignorePatterns).toEqual(['of-root', '.coxswain']);
});

test('a build argument without a value comes from the environment, or keeps its default', async () => {
  const flags = '--build-arg A=b=c --build-arg EMPTY= --build-arg SET --build-arg UNSET';
  expect((await requestOf(`-t app ${flags} .`, { SET: 'x', EMPTY: 'y' })).buildArgs).toEqual([
    'A=b=c',
    'EMPTY=',
    'SET=x',
  ]);
});

test.each([
  ['id=a,src=token', 'in a file'],
  ['type=file,id=a,source=token', 'in a file'],
  ['id=token', 'in a file'],
  ['id=a,env=TOKEN', 'in a variable'],
  ['type=env,id=a,src=TOKEN', 'in a variable'],
  ['id=TOKEN', 'in a variable'],
])('--secret %s', async (secret, content) => {
  const request = await requestOf(`-t app --secret ${secret} .`, { TOKEN: 'in a variable' });
  expect(request.secrets.map(({ base64 }) => atob(base64))).toEqual([content]);
});

test('the flags reach Buildx, and those without an effect do not', async () => {
  const flags = [
    '--target dev --no-cache --label a --platform linux/arm64 --network none --add-host db=[2001:db8::1]',
    '--build-context base=docker-image://alpine --build-context tools=docker',
  ].join(' ');
  const command = buildxArguments(await requestOf(`-t app ${flags} .`));
  expect(command).toEqual(
    expect.arrayContaining([
      ...['--target=dev', '--no-cache=true', '--label=a=', '--platform=linux/arm64', '--network=none'],
      '--add-host=db:2001:db8::1',
      '--build-context=base=docker-image://docker.io/library/alpine:latest',
      `--build-context=tools=/.host${project}/docker`,
    ]),
  );
  await expect(requestOf('-t app --sbom=true .')).rejects.toThrow('--sbom: not supported');
  const harmless = '--load --rm --force-rm --provenance=false --cache-from app -o type=docker --push=false';
  expect(buildxArguments(await requestOf(`-t app ${flags} ${harmless} .`))).toEqual(command);
});

test('COXSWAIN_BUILD_CACHE_SIZE sets the limit of the cache', async () => {
  expect((await requestOf('-t app .')).cacheBytesMax).toBe(10 * 2 ** 30);
  expect((await requestOf('-t app .', { COXSWAIN_BUILD_CACHE_SIZE: '500M' })).cacheBytesMax).toBe(500e6);
  await expect(requestOf('-t app .', { COXSWAIN_BUILD_CACHE_SIZE: '5 gigs' })).rejects.toThrow(/must be a size/);
});

test.each([
  ['.', /specify the name that pods will use/],
  ['-t app', /specify the build context/],
  ['-t App .', /capital letters/],
  ['-t app: .', /not a valid image name/],
  [`-t app@sha256:${'0'.repeat(64)} .`, /must not have a digest/],
  ['-t app -', /must be a directory/],
  ['-t app https://example.test/app.git', /URLs are not supported/],
  ['-t app token', /token is not a directory/],
  ['-t app docker', /docker has no Dockerfile/],
  ['-t app -f missing .', /missing does not exist/],
  ['-t app empty', /the Dockerfile is empty/],
  ['-t app invalid', /not a valid pattern/],
  ['-t app --build-arg =a .', /has no name/],
  ['-t app --platform linux/amd64,linux/arm64 .', /only one/],
  ['-t app --platform linux/amd64 --platform linux/arm64 .', /only one/],
  ['-t app --platform windows/amd64 .', /must be linux/],
  ['-t app --network mine .', /must be default, host or none/],
  ['-t app --add-host db:nowhere .', /must be HOST=IP/],
  ['-t app --secret src=token .', /must be id=ID/],
  ['-t app --secret id=missing .', /missing does not exist/],
  ['-t app --secret id=large .', /larger than 500 KiB/],
  ['-t app --build-context tools .', /must be NAME=DIRECTORY/],
  ['-t app --build-context tools=oci-layout://a .', /URLs are not supported/],
  ['-t app --push .', /--push: not supported; the image goes only into the cluster/],
  ['-t app -o out .', /--output: not supported/],
  ['-t app -o type=docker --ssh default .', /--ssh: not supported/],
])('"%s" is rejected', async (words, message) => {
  const reading = requestOf(words);
  await expect(reading).rejects.toThrow(OptionError);
  await expect(reading).rejects.toThrow(message);
});
