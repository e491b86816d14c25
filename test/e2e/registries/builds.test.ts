// FROM in `coxswain image build` finds what a pod would.
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { provideBuildKit, withoutStepPrefixes } from '../../support/buildkit.ts';
import { MockHost } from '../../support/registries/mock-host.ts';

jest.setTimeout(240_000);
const host = new MockHost();
const write = (name: string, text: string): void =>
  writeFileSync(path.join(host.directory, name), text, { mode: 0o755 });

/** Returns the output of a build. */
async function build(dockerfile: string, ...flags: readonly string[]): Promise<string> {
  const command = [process.execPath, path.resolve(__dirname, '../../../dist/coxswain/start.cjs'), 'image', 'build'];
  const { stderr } = await host.run([...command, '-t', 'built', '-f', '-', ...flags, 'bin'], { input: dockerfile });
  return withoutStepPrefixes(stderr);
}

/** Returns the name of the image that FROM has found, or the error. */
async function baseOf(image: string, ...flags: readonly string[]): Promise<string | undefined> {
  const output = await build(`FROM ${image}\nRUN echo "base: $(cat /id)"`, '--no-cache', ...flags);
  return /^(?:base|failed): (.*)$/m.exec(output)?.[1];
}

beforeAll(async () => {
  await host.start();
  write('bin/docker-credential-mock', `#!/bin/sh\necho '{"Username":"user","Secret":"secret"}'\n`);
  const auths = {
    'ecr.test': { auth: btoa('user:secret') },
    'acr.test': { auth: btoa('00000000-0000-0000-0000-000000000000:'), identitytoken: 'refresh' },
  };
  write('home/.docker/config.json', JSON.stringify({ credHelpers: { 'helper.test': 'mock' }, auths }));
  const mirrors = ['--mirror=example.org=https://mirror.test', '--mirror=example.net=http://127.0.0.1:5003'];
  const proxy = { HTTPS_PROXY: 'http://user:secret@127.0.0.1:3128', NO_PROXY: 'plain.test' };
  await host.create('builds', ['--quick', `--ca=${host.caFile}`, ...mirrors], proxy);
  await provideBuildKit(path.join(host.directory, 'home/state/coxswain/clusters/builds'));
});
afterAll(() => host.stop());

test.each([
  ['redis', 'registry-1.docker.io/library/redis:latest'],
  ['nginx:1.26', 'registry-1.docker.io/library/nginx:1.26'],
  ['example.org/app:1', 'mirror.test/app:1'],
  ['example.net/app:1', '127.0.0.1:5003/app:1'],
  ...['ghcr.io', 'ecr.test', 'helper.test', 'acr.test', 'behind-proxy.test'].map((name) => [
    `${name}/team/app:1`,
    `${name}/team/app:1`,
  ]),
  ['localhost:5003/app:1', 'localhost:5003/app:1'],
  ['team/app:1', 'registry-1.docker.io/team/app:1'],
])('FROM %s finds %s', async (image, id) => {
  expect(await baseOf(image)).toBe(id);
});

test('a registry without a login reports that', async () => {
  expect(await build('FROM private.test/team/app:1')).toMatch(/^failed: cannot pull .*\nfix: .*docker login/m);
});

test('a base image is pulled again only with --pull', async () => {
  const image = 'plain.test/team/app:moving';
  expect(await baseOf(image)).toBe(`${image} (first push)`);
  write('moved', '');
  host.takeRequests();
  expect(await baseOf(image)).toBe(`${image} (first push)`);
  expect(host.takeRequests().filter((line) => line.includes('plain.test'))).toEqual([]);
  expect(await baseOf(image, '--pull')).toBe(`${image} (second push)`);
});

test("an image in the cluster takes precedence over the registry's", async () => {
  await build('FROM redis\nRUN printf mine > /id', '-t', 'redis');
  expect(await baseOf('redis')).toBe('mine');
});

test('steps have outbound access until the cluster is offline', async () => {
  const dockerfile = 'FROM nginx:1.26\nRUN timeout 5 wget -qO- http://web.example:8000/ || echo isolated';
  expect(await build(dockerfile)).toMatch(/^a page/m);
  await host.coxswain(['start', 'builds', '--offline']);
  host.takeRequests();
  expect(await build(dockerfile.replace('nginx:1.26', 'busybox'))).toMatch(/^isolated/m);
  expect(await build('FROM quay.io/team/app:1')).toMatch(/^failed: image .*\nfix: +the cluster is offline/m);
  expect(host.takeRequests().filter((line) => !/mirror\.test|5003/.test(line))).toEqual([]);
});

test('a new cluster asks the registry for a base image, but does not download it again', async () => {
  await host.coxswain(['delete', 'builds', '--force']);
  await host.create('builds', ['--quick', `--ca=${host.caFile}`]);
  await provideBuildKit(path.join(host.directory, 'home/state/coxswain/clusters/builds'));
  host.takeRequests();
  expect(await baseOf('ghcr.io/team/app:1')).toBe('ghcr.io/team/app:1');
  const requests = host.takeRequests().join('\n');
  expect(requests).toContain('/manifests/');
  expect(requests).not.toContain('/blobs/');
});
