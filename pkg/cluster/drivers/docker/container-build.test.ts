import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import Docker from 'dockerode';
import { create, entriesSync } from 'tar';
import { Readable } from 'node:stream';
import { formatAdvice } from '../../../base/advice.ts';
import { freePort } from '../../../base/testing/free-ports.ts';
import { createCa } from '../../../base/pki/certificates.ts';
import { Progress } from '../../model/contracts/progress.ts';
import { runCommand } from '../../host/run-command.ts';
import { buildInContainer } from './container-build.ts';

let directory = '';
let engine: Server;
let docker: Docker;
/** The requests that the engine received, as "METHOD path". */
let requested: string[] = [];
let bodies: Map<string, Buffer>;
let uploads: Buffer[];
/** Overrides for the engine's default, successful responses. */
let answers: Readonly<Record<string, (response: ServerResponse) => void>> = {};

const json =
  (value: unknown, code = 200) =>
  (response: ServerResponse): void => {
    response.writeHead(code, { 'content-type': 'application/json' }).end(`${JSON.stringify(value)}\n`);
  };
const usual: typeof answers = {
  'GET /images/node:26-trixie-slim/json': json({ Id: 'base' }),
  'POST /containers/create': json({ Id: 'made' }, 201),
  'PUT /containers/made/archive': json({}),
  'POST /containers/made/attach': (response) => response.end('  .. images: image: pause\r\n'),
  'POST /containers/made/start': json({}, 204),
  'POST /containers/made/wait': json({ StatusCode: 0 }),
  'GET /containers/made/archive': (response) => {
    Readable.from(create({ cwd: directory }, ['node.tar'])).pipe(response);
  },
  'DELETE /containers/made': json({}, 204),
};

async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const [pathname = ''] = (request.url ?? '').split('?');
  const call = `${request.method} ${pathname}`;
  requested.push(call);
  const body = await buffer(request);
  bodies.set(call, body);
  if (request.method === 'PUT') uploads.push(body);
  (answers[call] ?? usual[call] ?? json({ message: `unexpected: ${call}` }, 500))(response);
}

beforeAll(async () => {
  directory = await mkdtemp(path.join(tmpdir(), 'container-build-'));
  for (const name of ['images', 'node/docker', 'node/tools', 'probe'])
    await mkdir(path.join(directory, 'deploy', name), { recursive: true });
  for (const file of ['coxswain.cjs', 'node.tar']) await writeFile(path.join(directory, file), `content of ${file}`);
  const socketPath = path.join(directory, 'docker.sock');
  engine = createServer((request, response) => void answer(request, response));
  await new Promise<void>((resolve) => {
    engine.listen(socketPath, resolve);
  });
  docker = new Docker({ socketPath });
});

beforeEach(() => {
  [requested, bodies, uploads, answers] = [[], new Map(), [], {}];
});

afterAll(async () => {
  engine.closeAllConnections();
  await new Promise((resolve) => engine.close(resolve));
  await rm(directory, { recursive: true });
});

async function build(): Promise<{ readonly archive: string; readonly output: readonly string[] }> {
  let archive = '';
  const output: string[] = [];
  await buildInContainer(
    docker,
    {
      stateDirectory: directory,
      architecture: 'amd64',
      progress: new Progress((line) => output.push(formatAdvice(line)), Date.now, true),
      deployDirectory: path.join(directory, 'deploy'),
      bundle: path.join(directory, 'coxswain.cjs'),
    },
    async (file) => {
      archive = await text(file);
    },
  );
  return { archive, output };
}

test('returns the archive that the container built, and removes the container', async () => {
  const { archive, output } = await build();
  expect(archive).toBe('content of node.tar');
  expect(output.join()).toContain('container: images: image: pause');
  expect(requested.slice(-2)).toEqual(['GET /containers/made/archive', 'DELETE /containers/made']);
  const { HostConfig } = JSON.parse(String(bodies.get('POST /containers/create'))) as { HostConfig: object };
  expect(HostConfig).toEqual({
    CapAdd: ['SYS_ADMIN'],
    SecurityOpt: ['apparmor=unconfined', 'label=disable'],
    Mounts: [{ Type: 'volume', Source: 'coxswain', Target: '/coxswain' }],
  });
  const entries = [...entriesSync(bodies.get('PUT /containers/made/archive') ?? Buffer.alloc(0))];
  const copied = entries.filter(({ type }) => type === 'File').map((entry) => entry.path);
  expect(copied).toEqual(['opt/coxswain/dist/coxswain.cjs']);
});

test("the build trusts the host's CAs", async () => {
  const { certPem } = await createCa('proxy', 0, 1000);
  await writeFile(path.join(directory, 'ca.crt'), certPem);
  const { env } = process;
  process.env = { ...env, SSL_CERT_FILE: path.join(directory, 'ca.crt') };
  await build().finally(() => (process.env = env));
  const entry = entriesSync(uploads[0] ?? Buffer.alloc(0)).next().value;
  const name = entry?.path;
  expect(entry?.text()).toContain(certPem.trim());
  expect(String(bodies.get('POST /containers/create'))).toContain(`"SSL_CERT_FILE=/${name}"`);
});

test("the build waits for the relay to a mirror on the host's loopback", async () => {
  const port = await freePort();
  const { env } = process;
  process.env = { DEBIAN_MIRROR: `http://127.0.0.1:${port}/debian` };
  await build().finally(() => (process.env = env));
  const { Cmd } = JSON.parse(String(bodies.get('POST /containers/create'))) as { Cmd: string[] };
  const [shell = '', flag = '', script = '', name = '', , ports = ''] = Cmd;
  const args = [name, directory, ports, 'false'];
  const result = await runCommand(shell, [flag, `sleep() { echo waiting; exit; }; ${script}`, ...args]);
  expect(result.stdout).toBe('waiting\n');
});

test('pulls a missing base image, and suggests a fix if the pull fails', async () => {
  const missing = { 'GET /images/node:26-trixie-slim/json': json({ message: 'no such image' }, 404) };
  const pull = (response: ServerResponse): void => {
    answers = {};
    json({ status: 'Download complete' })(response);
  };
  answers = { ...missing, 'POST /images/create': pull };
  await build();
  expect(requested).toContain('POST /images/create');
  answers = { ...missing, 'POST /images/create': json({ message: 'lookup registry-1.docker.io: no such host' }, 500) };
  await expect(build()).rejects.toMatchObject({
    message: expect.stringMatching(/cannot pull node:26-trixie-slim.*no such host/),
    fix: expect.stringContaining('docker pull node:26-trixie-slim'),
  });
});

test('a failed build reports its own cause and fix, and leaves no container', async () => {
  answers = {
    'POST /containers/made/attach': (response) =>
      response.end('  !! packages\r\n\r\nfailed: no mirror answers\r\nfix:    set DEBIAN_MIRROR\r\n'),
    'POST /containers/made/wait': json({ StatusCode: 1 }),
  };
  await expect(build()).rejects.toMatchObject({
    message: expect.stringMatching(/exited with code 1: no mirror answers$/),
    fix: 'set DEBIAN_MIRROR',
  });
  expect(requested.at(-1)).toBe('DELETE /containers/made');
});
