// `coxswain image build` and `docker-env` with the docker driver. test/e2e/builds covers what happens in the container.
import { mkdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { BuildCache, cacheParts } from '../../../pkg/cluster/builder/build-cache.ts';
import { dockerClients } from '../../../pkg/cluster/builder/install-buildkit.ts';
import type { CommandResult } from '../../../pkg/cluster/model/contracts/node.ts';
import { clusterDirectory, containerName, volumeMount } from '../../../pkg/cluster/drivers/docker/container-config.ts';
import { checkResult, mustRun, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { forwarderFiles, userCacheFiles } from '../../../pkg/cluster/model/state/layout.ts';
import { fetchBuildKit, withoutStepPrefixes } from '../../support/buildkit.ts';
import { nodeImage } from './node-image.ts';

jest.setTimeout(600_000);

const directory = temporaryDirectory('docker-builds-');
const project = path.join(directory, 'project');
const label = path.join(directory, 'coxswain/clusters/default');
const container = containerName(label);
const cache = new BuildCache(`${clusterDirectory(label)}/state`);

function run(args: readonly string[]): Promise<CommandResult> {
  const env = { KUBECONFIG: path.join(directory, 'kubeconfig'), XDG_STATE_HOME: directory, TOKEN: 'the secret' };
  return runCommand(process.execPath, ['dist/coxswain/start.cjs', ...args], { env });
}

const coxswain = async (...args: readonly string[]): Promise<string> => checkResult(args, await run(args));
const inContainer = (...command: readonly string[]): Promise<string> =>
  mustRun('docker', ['exec', container, ...command]);

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(project, name)), { recursive: true });
    writeFileSync(path.join(project, name), text);
  }
}

beforeAll(async () => {
  await nodeImage();
  await coxswain('create', '--driver=docker', '--quick');
  // The engine has no network.
  const sharedPrograms = userCacheFiles.buildPrograms.pathIn(`${volumeMount.Target}/cache/coxswain`);
  await inContainer('mkdir', '-p', sharedPrograms);
  await mustRun('docker', ['cp', await fetchBuildKit(), `${container}:${sharedPrograms}`]);
});
afterAll(() => coxswain('delete', '--force'));

test('a pod runs an image with the files of the host, which are sent only when they have changed', async () => {
  const Dockerfile = `FROM busybox
COPY . /app
COPY --from=extra file /extra
RUN --mount=type=secret,id=TOKEN cp /run/secrets/TOKEN /token`;
  write({
    Dockerfile,
    '.dockerignore': '.*\nDockerfile\nextra',
    '@same': '1',
    edited: '2',
    'gone/file': '',
    'extra/file': '3',
  });
  symlinkSync('edited', path.join(project, 'link'));
  const flags = ['-t', 'app:dev', '--secret=id=TOKEN', `--build-context=extra=${project}/extra`];
  await coxswain('image', 'build', ...flags, project);
  await inContainer('sh', '-c', 'printf kept > "$(echo "$0"/*/files/@same)"', cache.pathOf(cacheParts.contexts));
  write({ edited: 'new' });
  rmSync(path.join(project, 'gone'), { recursive: true });
  await coxswain('image', 'build', ...flags, project);

  const script = 'cd /app; echo *; stat -c %u edited; cat @same link /extra /token';
  await coxswain('kubectl', 'run', 'app', '--image=app:dev', '--restart=Never', '--', 'sh', '-c', script);
  await coxswain('kubectl', 'wait', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=120s', 'pod/app');
  expect(await coxswain('kubectl', 'logs', 'app')).toMatch(/^@same edited link\n0\nkeptnew3the secret\n?$/);
});

test('an interrupted build leaves nothing in the container', async () => {
  write({ Dockerfile: 'FROM busybox\nRUN echo waiting; sleep 4321' });
  const interruption = new AbortController();
  const onLine = (line: string): void => (withoutStepPrefixes(line) === 'waiting' ? interruption.abort() : undefined);
  const command = [process.execPath, 'dist/coxswain/start.cjs', 'image', 'build', '-t', 'interrupted', project];
  const options = { env: { XDG_STATE_HOME: directory }, onLine, interrupt: interruption.signal };
  expect((await runCommand('sh', ['-c', 'exec "$@" 2>&1', 'sh', ...command], options)).code).toBe(130);
  expect(await inContainer('ps', 'ax')).not.toContain('sleep 4321');
  expect(
    await inContainer('find', cache.pathOf(cacheParts.builds), cache.pathOf(cacheParts.uploads), '-mindepth', '1'),
  ).toBe('');
  expect(await coxswain('image', 'list')).not.toContain('interrupted');
});

test("docker-env points the host's client at the cluster's build engine, also after a restart", async () => {
  const variables = await coxswain('docker-env', '--shell=sh');
  expect(statSync(forwarderFiles.buildSocket.pathIn(label)).mode & 0o777).toBe(0o600);
  await coxswain('stop', '--force');
  await coxswain('start');

  write({ Dockerfile: 'FROM busybox\nCOPY --parents text/* /', 'text/large': 'x'.repeat(5e6) });
  const buildx = path.join(await fetchBuildKit(), dockerClients.buildx);
  await mustRun('sh', [
    '-ec',
    `${variables} "$0" build -t direct:1 "$1"; docker tag direct:1 tagged:1`,
    buildx,
    project,
  ]);
  await coxswain('kubectl', 'run', 'direct', '--image=tagged:1', '--restart=Never', '--', 'wc', '-c', '/text/large');
  await coxswain('kubectl', 'wait', '--for=jsonpath={.status.phase}=Succeeded', '--timeout=120s', 'pod/direct');
  expect(await coxswain('kubectl', 'logs', 'direct')).toBe('5000000 /text/large\n');
});

test('a shell with the variables of docker-env deletes and creates the cluster, and builds in the new one', async () => {
  write({ Dockerfile: 'FROM busybox\nCOPY edited /' });
  const script = `coxswain() { node dist/coxswain/start.cjs "$@"; }
    eval "$(coxswain docker-env --shell=sh)"
    coxswain delete --force
    coxswain create --driver=docker --quick
    "$0" build -t again:1 "$1"`;
  const buildx = path.join(await fetchBuildKit(), dockerClients.buildx);
  const env = { KUBECONFIG: path.join(directory, 'kubeconfig'), XDG_STATE_HOME: directory };
  await mustRun('sh', ['-ec', script, buildx, project], { env });
  expect(await coxswain('image', 'list')).toContain('again:1');
});
