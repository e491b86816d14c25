import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import Docker from 'dockerode';
import { formatAdvice } from '../../../pkg/base/advice.ts';
import { Progress } from '../../../pkg/cluster/model/contracts/progress.ts';
import { hostArchitecture } from '../../../pkg/cluster/host/architecture.ts';
import { archiveOf } from '../../../pkg/cluster/drivers/docker/container-files.ts';
import { nodeImageName } from '../../../pkg/cluster/drivers/docker/image-names.ts';
import { buildPlace, ensureNodeImage } from '../../../pkg/cluster/drivers/docker/node-image.ts';
import { officialImage, pullImage } from '../../../pkg/cluster/drivers/docker/pull-image.ts';

jest.mock('../../../package.json', () => ({ version: '3.0.0' }));
const manifest = jest.requireMock<{ repository?: string | undefined }>('../../../package.json');

const directory = mkdtempSync(path.join(tmpdir(), 'node-image-'));
const socketPath = path.join(directory, 'docker.sock');
const docker = new Docker({ socketPath });
/** Nothing is built on the host for an engine with another architecture. */
const architecture = 'riscv64';
const parts = {
  stateDirectory: directory,
  deployDirectory: path.join(directory, 'deploy'),
  bundle: path.join(directory, 'coxswain.cjs'),
  progress: new Progress((text) => output.push(formatAdvice(text)), Date.now, false),
};

let builtArchive: Buffer;
let calls: string[];
let output: string[];
let pulled: string[];
let isPublished: boolean;
let base: { Architecture: string };
let isLoaded: boolean;
/** The states of another process's builder, one for each inspection. */
let otherBuilder: object[];

function answer({ method, url = '', headers }: IncomingMessage): readonly [number, unknown] {
  const { pathname, searchParams } = new URL(url, 'http://engine');
  const call = `${method} ${pathname}`;
  calls.push(call);
  if (call === 'GET /version') return [200, { Version: '28.0.0', Arch: architecture }];
  if (pathname.includes('node:26')) return [200, base];
  if (/^GET \/images\/.*coxswain:/.test(call)) return isLoaded ? [200, { Id: 'node' }] : [404, {}];
  if (call === 'POST /images/create') {
    const name = searchParams.get('fromImage') ?? '';
    pulled.push(name);
    isLoaded = isPublished;
    if (name.startsWith('ghcr.io/')) return isPublished ? [200, {}] : [404, { message: 'manifest unknown' }];
    if (atob(String(headers['x-registry-auth'] ?? '')).includes('expired')) return [500, { message: 'unauthorized' }];
    base = { Architecture: searchParams.get('platform')?.replace('linux/', '') ?? 'amd64' };
  }
  if (call === 'POST /images/load') isLoaded = true;
  if (call === 'POST /containers/create') return otherBuilder.length > 0 ? [409, {}] : [201, { Id: 'own' }];
  if (/^GET \/containers\/.*json$/.test(call)) return [200, { Id: 'other', State: otherBuilder.shift() }];
  if (call === 'GET /containers/own/archive') return [200, builtArchive];
  return [/(start|DELETE.*)$/.test(call) ? 204 : 200, { StatusCode: 0 }];
}

const engine = createServer((request, response) => {
  void buffer(request).then(() => {
    const [status, body] = answer(request);
    response.writeHead(status).end(Buffer.isBuffer(body) ? body : `${JSON.stringify(body)}\n`);
  });
});

beforeAll(async () => {
  for (const name of ['images', 'node/docker', 'node/tools', 'probe'])
    mkdirSync(path.join(parts.deployDirectory, name), { recursive: true });
  writeFileSync(parts.bundle, '');
  builtArchive = await buffer(archiveOf([{ target: '/node.tar', content: 'x', mode: 0o644 }]));
  const DOCKER_AUTH_CONFIG = JSON.stringify({ auths: { 'docker.io': { auth: btoa('user:expired') } } });
  jest.replaceProperty(process, 'env', { HOME: directory, DOCKER_AUTH_CONFIG });
  await once(engine.listen(socketPath), 'listening');
});
beforeEach(() => {
  calls = [];
  output = [];
  pulled = [];
  isPublished = false;
  manifest.repository = undefined;
  base = { Architecture: architecture };
  isLoaded = false;
  otherBuilder = [];
});
afterAll(() => {
  jest.restoreAllMocks();
  engine.close().closeAllConnections();
  rmSync(directory, { recursive: true });
});

const ensure = (): Promise<string> => ensureNodeImage(docker, parts);
const count = (call: string): number => calls.filter((each) => each === call).length;

test('parallel test files build the image once, and pull nothing while package.json names no repository', async () => {
  await Promise.all([ensure(), ensure(), ensure()]);
  expect([count('POST /containers/create'), count('POST /images/load')]).toEqual([1, 1]);
  expect(pulled).toEqual([]);
});

test('a published image is pulled once, and is built if the pull fails', async () => {
  manifest.repository = 'github:someone/coxswain';
  isPublished = true;
  expect(await Promise.all([ensure(), ensure()])).toContainEqual(expect.stringMatching(/^ghcr.io.*:3.0.0-\w{12}$/));
  expect([pulled, count('POST /images/load')]).toEqual([['ghcr.io/someone/coxswain'], 0]);
  isLoaded = isPublished = false;
  await ensure();
  expect(count('POST /images/load')).toBe(1);
  expect(output.join('')).toMatch(/manifest unknown.*building the image instead/);
});

test.each([
  [{ url: 'git+https://github.com/Some-One/Coxswain.git' }, 'ghcr.io/some-one/coxswain'],
  ['git@github.com:someone/fork.js.git', 'ghcr.io/someone/fork.js'],
  ['someone/coxswain', 'ghcr.io/someone/coxswain'],
  ['https://github.com/OWNER/coxswain', 'localhost/coxswain'],
  ['https://gitlab.com/someone/coxswain', 'localhost/coxswain'],
  ['https://example.com/github.com/someone/coxswain', 'localhost/coxswain'],
])('the repository %j has the image %s', (repository, name) => {
  expect(nodeImageName('id', { version: '1.2.3', repository })).toBe(`${name}:1.2.3-id`);
});

test("another host's builder is removed only when it has stopped long ago", async () => {
  const justNow = new Date().toISOString();
  otherBuilder = [
    { Running: true },
    { Running: false, FinishedAt: justNow },
    { Running: false, FinishedAt: '2020-01-01' },
  ];
  await ensure();
  const ofOther = calls.filter((call) => /containers\/(other|coxswain-build)/.test(call));
  expect(ofOther.map((call) => call.split(' ')[0])).toEqual(['GET', 'GET', 'GET', 'DELETE']);
  expect(isLoaded).toBe(true);
});

test("a base image of another architecture is pulled again, also if the user's login has expired", async () => {
  base = { Architecture: 'amd64' };
  await pullImage(docker, officialImage, () => undefined, architecture);
  expect([base.Architecture, count('POST /images/create')]).toEqual([architecture, 2]);
});

const mayBuild = process.getuid?.() === 0 && existsSync('/usr/bin/dpkg-deb');

test('the host builds only if it can create namespaces, and has the architecture of the engine', async () => {
  const target = { stateDirectory: directory, architecture: hostArchitecture().debian };
  const works = (): Promise<void> => Promise.resolve();
  const fails = (): Promise<void> => Promise.reject(new Error('unshare is denied'));
  expect(await buildPlace(target, undefined, works)).toBe(mayBuild ? 'host' : 'container');
  expect(await buildPlace(target, undefined, fails)).toBe('container');
  expect(await buildPlace({ ...target, architecture }, undefined, works)).toBe('container');
  await expect(buildPlace(target, 'host', fails)).rejects.toMatchObject({ fix: 'omit --build=host (BUILD=host)' });
});
