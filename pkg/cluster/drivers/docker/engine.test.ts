import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type Docker from 'dockerode';
import { engineAddresses } from './engine-address.ts';
import { engineFacts, startContainer, type EngineFacts } from './engine.ts';
import { dockerChecks, engineChecks, isUserService } from './host-checks.ts';
import { engineSettings, nodeContainer } from './node-container.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'docker-config-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

/** Writes the files of `docker context create`. */
function addContext(name: string, host: string): void {
  const meta = path.join(directory, 'contexts/meta', createHash('sha256').update(name).digest('hex'));
  mkdirSync(meta, { recursive: true });
  writeFileSync(path.join(meta, 'meta.json'), JSON.stringify({ Name: name, Endpoints: { docker: { Host: host } } }));
}

const urls = (env: Readonly<Record<string, string>>, platform: NodeJS.Platform = 'linux'): readonly string[] =>
  engineAddresses({ DOCKER_CONFIG: directory, ...env }, platform).map(({ url }) => url);

test('DOCKER_HOST wins over DOCKER_CONTEXT, which wins over the current context', () => {
  addContext('colima', 'unix:///colima.sock');
  addContext('desktop-linux', 'npipe:////./pipe/dockerDesktopLinuxEngine');
  writeFileSync(path.join(directory, 'config.json'), '\uFEFF{"currentContext": "colima"}');
  expect(urls({})).toEqual(['unix:///colima.sock']);
  expect(engineAddresses({ DOCKER_CONFIG: directory, DOCKER_CONTEXT: 'desktop-linux' })).toMatchObject([
    { options: { socketPath: '//./pipe/dockerDesktopLinuxEngine' } },
  ]);
  expect(urls({ DOCKER_CONTEXT: 'colima', DOCKER_HOST: 'unix:///own.sock' })).toEqual(['unix:///own.sock']);
  expect(urls({ DOCKER_CONTEXT: 'default' })).toContain('unix:///var/run/docker.sock');
  expect(() => urls({ DOCKER_CONTEXT: 'gone' })).toThrow('the Docker context "gone" does not exist');
});

test("without a context, Docker's sockets come before Podman's", () => {
  expect(urls({ XDG_RUNTIME_DIR: '/run/user/1000' }).slice(1)).toEqual([
    'unix:///var/run/docker.sock',
    'unix:///run/user/1000/docker.sock',
    'unix:///run/user/1000/podman/podman.sock',
    'unix:///run/podman/podman.sock',
  ]);
  expect(urls({}, 'win32')[0]).toBe('npipe:////./pipe/docker_engine');
});

test('the check names the context whose engine does not respond', async () => {
  addContext('stopped', `unix://${directory}/none.sock`);
  expect(await dockerChecks({ DOCKER_CONFIG: directory, DOCKER_CONTEXT: 'stopped' })).toMatchObject([
    { status: 'failed', detail: expect.stringContaining('none.sock (the Docker context "stopped")') as string },
  ]);
});

const factsOf = (component: string, info: object, cgroupControllers?: readonly string[]): Promise<EngineFacts> =>
  engineFacts({
    info: () => Promise.resolve({ OSType: 'linux', MemTotal: 2 ** 32, CgroupVersion: '2', ...info }),
    version: () => Promise.resolve({ Version: '28.0.0', Arch: 'arm64', Components: [{ Name: component }] }),
    modem: {
      dial: (_: object, done: (err: null, info: object) => void) => done(null, { host: { cgroupControllers } }),
    },
  } as unknown as Docker);

test('rootless Podman gets a privileged container without device rules or SELinux labels', async () => {
  const settings = engineSettings(await factsOf('Podman Engine', { SecurityOptions: ['name=rootless'] }));
  expect([settings.DeviceCgroupRules, settings.Privileged]).toEqual([undefined, true]);
  expect(settings.SecurityOpt).toEqual(expect.arrayContaining(['label=disable', 'unmask=ALL']));
  expect(engineSettings(await factsOf('Engine', {})).DeviceCgroupRules).toEqual(['a *:* rwm']);
});

test.each([
  [{}, 'unix:///a', []],
  [{ OSType: 'windows' }, 'unix:///a', ['Linux containers: failed']],
  [{ SecurityOptions: ['name=rootless'], CgroupVersion: '1' }, 'unix:///a', ['cgroups: failed']],
  [{ SecurityOptions: ['name=rootless'], CPUShares: false }, 'unix:///a', ['cgroups: failed']],
  [{ SecurityOptions: ['name=rootless'], CpuCfsQuota: false }, 'unix:///a', ['cgroups: failed']],
  [{ SecurityOptions: ['name=rootless'], PidsLimit: false }, 'unix:///a', ['cgroups: failed']],
  [{ MemoryLimit: false }, 'unix:///a', ['cgroups: warning']],
  [{ MemTotal: 2 ** 30 }, 'ssh://me@builder.example', ['engine address: warning', 'memory: warning']],
])('an engine with %j at %s has the problems %j', async (info, url, expected) => {
  const checks = engineChecks(await factsOf('Engine', info), { url, origin: '', options: {} });
  expect(checks.slice(1).map(({ name, status }) => `${name}: ${status}`)).toEqual(expected);
});

test('rootless Podman has cgroups only if its user has the controllers', async () => {
  const info = { SecurityOptions: ['name=rootless'], MemoryLimit: true };
  expect((await factsOf('Podman Engine', info, ['memory', 'pids'])).missingControllers).toEqual(['cpu']);
  expect((await factsOf('Podman Engine', info, ['cpu', 'memory', 'pids'])).missingControllers).toEqual([]);
});

test('on macOS, a Podman machine of any name is tried', () => {
  mkdirSync(path.join(directory, 'podman'));
  writeFileSync(path.join(directory, 'podman/dev-api.sock'), '');
  const addresses = engineAddresses({ HOME: directory, TMPDIR: directory }, 'darwin');
  expect(addresses.at(-1)?.url).toBe(`unix://${directory}/podman/dev-api.sock`);
});

test("the container has all capabilities, as kind's has, unless the engine could fail to start it", async () => {
  const facts = await factsOf('Engine', {});
  expect({ ...nodeContainer.HostConfig, ...engineSettings(facts) }).not.toHaveProperty('CapDrop');
  expect(engineSettings({ ...facts, version: '20.10.24' }).CapDrop).toEqual(['SYS_RESOURCE']);
});

test.each([
  ['a local rootless engine', ['name=rootless'], 'unix:///run/user/1000/docker.sock', true],
  ["root's engine", [], 'unix:///var/run/docker.sock', false],
  ['a remote rootless engine', ['name=rootless'], 'tcp://engine.example:2376', false],
])('whether a logout can end the containers of %s', async (_, options, url, expected) => {
  const facts = await factsOf('Engine', { SecurityOptions: options });
  expect(isUserService(facts, { url, origin: '', options: {} })).toBe(expected);
});

test('a start fails with the fix if the engine cannot propagate a mount', async () => {
  const refusal = 'path /src is mounted on / but it is not a shared or slave mount';
  const container = { start: jest.fn().mockRejectedValue(new Error(refusal)) };
  await expect(startContainer(container, 'the container')).rejects.toMatchObject({
    message: `cannot start the container: ${refusal}`,
    fix: expect.stringContaining('remove "propagation"'),
  });
});
