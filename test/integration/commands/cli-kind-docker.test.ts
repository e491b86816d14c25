import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const root = mkdtempSync(path.join(tmpdir(), 'docker command-'));
const start = path.join(__dirname, '../../../dist/coxswain/start.cjs');
const engine = '#!/bin/sh\ncase $1 in ps | container) ;; inspect) exit 1 ;; *) echo "engine: $*" ;; esac\n';

function bash(script: string) {
  const PATH = `${root}/bin:${root}/engine:${process.env['PATH']}`;
  const env = { HOME: root, XDG_STATE_HOME: path.join(root, 'state'), PATH };
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { env, cwd: root, encoding: 'utf8' });
  return { status, stdout, stderr };
}

beforeAll(() => {
  const cluster = path.join(root, 'state/coxswain/clusters/dev');
  const spec = { driver: 'namespaces', apiPort: 1, kindName: 'dev', workers: 1, nodeNetwork: '192.168.9.0/24' };
  for (const directory of [cluster, path.join(root, 'engine')]) mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(cluster, 'coxswain-cluster.json'), JSON.stringify({ version: 1, spec, isComplete: true }));
  writeFileSync(path.join(root, 'engine/docker'), engine, { mode: 0o755 });
  bash(`node '${start}' kind --install bin --docker`);
});
afterAll(() => rmSync(root, { recursive: true }));

test.each([
  [`docker ps -a --filter label=io.x-k8s.kind.cluster=dev --format '{{.Names}}'`, 'dev-control-plane\ndev-worker\n'],
  [`docker container ls -af name=worker --format '{{.Label "io.x-k8s.kind.role"}} {{.State}}'`, 'worker exited\n'],
  [
    `docker inspect -f='{{json .Name}} {{.NetworkSettings.Networks.kind.IPAddress}}' dev-worker`,
    '"/dev-worker" 192.168.9.101\n',
  ],
  [`docker inspect --format '{{ .State.Pid }}' dev-worker`, '0\n'],
  [`docker network inspect kind -f '{{(index .IPAM.Config 0).Subnet}}'`, '192.168.9.0/24\n'],
  [`docker network inspect kind -f '{{.IPAM.Config}}'`, '[{192.168.9.0/24  192.168.9.2 map[]}]\n'],
  ['docker port dev-control-plane; docker port dev-control-plane 6443', '6443/tcp -> 127.0.0.1:1\n127.0.0.1:1\n'],
  ['docker stop -t 1 dev-worker registry', 'dev-worker\nengine: stop -t 1 registry\n'],
  ['docker restart registry; docker rm -f registry', 'engine: restart registry\nengine: rm -f registry\n'],
  [
    `docker exec -i my-worker ls -l; docker run --rm 'a  b'`,
    'engine: exec -i my-worker ls -l\nengine: run --rm a  b\n',
  ],
])('%s', (script, stdout) => {
  expect(bash(script)).toEqual({ status: 0, stdout, stderr: '' });
});

test.each([
  ['docker pause dev-worker', 'container dev-worker is not running'],
  ['docker rm -f dev-worker', 'kind delete cluster --name dev'],
  ['docker container update --cpus 1 dev-worker', 'systemReserved'],
  ['docker stats --no-stream dev-worker', 'kubectl top node dev-worker'],
  ['docker network connect other dev-worker', 'only on the network kind'],
  ['docker run --network container:dev-worker curl', 'docker exec dev-worker'],
])('%s says what to do instead', (script, advice) => {
  expect(bash(script)).toEqual({ status: 1, stdout: '', stderr: expect.stringContaining(advice) as string });
});

test('an engine that responds gets the image commands', () => {
  expect(bash('docker build -t app .')).toEqual({ status: 0, stdout: 'engine: build -t app .\n', stderr: '' });
});

describe('without an engine', () => {
  /** Returns the calls of a client that reaches no engine. */
  function clientCalls(command: string): string {
    mkdirSync(path.join(root, 'client'), { recursive: true });
    writeFileSync(path.join(root, 'client/docker'), '#!/bin/sh\necho "$*" >> calls\nexit 1\n', { mode: 0o755 });
    return bash(`: > calls; PATH=$PWD/bin:$PWD/client:$PATH; ${command}; cat calls`).stdout;
  }

  test('an image command looks for one only once', () => {
    expect(clientCalls('XDG_STATE_HOME=$PWD/empty docker build .')).toBe('version\nbuild .\n');
  });

  test.each(['login -u me registry.test', 'logout', 'run app'])('docker %s goes straight to the client', (words) => {
    expect(clientCalls(`docker ${words}`)).toBe(`${words}\n`);
  });
});

test('the installation never replaces docker', () => {
  expect(bash('kind --install engine --docker').status).toBe(1);
  expect(readFileSync(path.join(root, 'engine/docker'), 'utf8')).toBe(engine);
});
