import { execFile, execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { findExecutable } from '../../../pkg/cluster/host/find-executable.ts';
import { jvmLogFlags } from '../../integration/clients/java.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';
import { nodeImage } from './node-image.ts';

jest.setTimeout(600_000);

const directory = temporaryDirectory('recipes-');
/** run.sh fills it. */
const libraries = path.resolve('.cache/containers/recipes');
/** The node image, but offline, as the clusters of all tests are. */
const image = 'localhost/coxswain-recipes';
const docker = (...args: string[]): string => execFileSync('docker', args, { encoding: 'utf8' }).trim();
const testWith = (tool: string): jest.It => (findExecutable(tool) === undefined ? test.skip : test);

/** Writes a code block of the manual to a file, runs a command beside it, and returns the command's output. */
async function run(block: string, file: string, [program = '', ...args]: readonly string[]): Promise<string> {
  writeFileSync(path.join(directory, file), block.replace('localhost/coxswain', image));
  const env = { ...process.env, GOPROXY: 'off' };
  return (await promisify(execFile)(program, args, { cwd: directory, env })).stdout;
}

beforeAll(async () => {
  const container = docker('create', '--env=COXSWAIN_OFFLINE=1', await nodeImage());
  docker('commit', container, image);
  docker('rm', '--volumes', container);
});

afterAll(() => {
  docker('rmi', '--force', image);
});

test('docker run starts a cluster, and prints its kubeconfig', async () => {
  const nodes = await run(blockOf('docs/docker.md', 'docker run'), 'run.sh', ['sh', '-e', 'run.sh']);
  expect(nodes).toMatch(/^node-1 +Ready /m);
  expect(readFileSync(path.join(directory, 'kubeconfig'), 'utf8')).toContain('server: https://127.0.0.1:6443\n');
});

test('the image takes flags, and its kubeconfig works at an address that the certificate lacks', () => {
  const flags = ['--kubernetes-version=1.35', '--service-cidr', '10.200.0.0/20'];
  const container = docker('run', '--detach', '--privileged', image, ...flags);
  try {
    const script = `kubeconfig 127.0.0.2:6443 > /k && kubectl --kubeconfig=/k get nodes && iptables -S COXSWAIN-GUARD`;
    expect(docker('exec', container, 'sh', '-c', script)).toMatch(/Ready .* v1\.35\.[^]*10\.200\.0\.0\/20 -j DROP/);
  } finally {
    docker('rm', '--force', '--volumes', container);
  }
});

test('the container keeps its objects, volumes and keys when it stops', () => {
  const container = docker('run', '--detach', '--privileged', image);
  const shell = (script: string): string => docker('exec', container, 'sh', '-ec', script);
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } };
  const script = 'echo started >> /data/log; touch /ready; exec sleep 3600';
  const pod = {
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
    containers: [
      {
        name: 'keeper',
        image: 'busybox',
        command: ['sh', '-c', script],
        readinessProbe: { exec: { command: ['cat', '/ready'] } },
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
      },
    ],
  };
  const items = [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: claim },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'keeper' }, spec: pod },
  ];
  try {
    shell(
      `kubeconfig > /first; echo '${JSON.stringify({ apiVersion: 'v1', kind: 'List', items })}' | kubectl apply -f -`,
    );
    shell('kubectl wait --for=condition=Ready pod/keeper --timeout=2m; kubectl create configmap last-write');
    docker('restart', container);
    shell('kubeconfig; kubectl wait --for=condition=Ready pod/keeper --timeout=2m');
    expect(shell('kubectl --kubeconfig=/first get configmap last-write -o name')).toBe('configmap/last-write');
    expect(shell('kubectl exec keeper -- cat /data/log')).toBe('started\nstarted');
  } finally {
    docker('rm', '--force', '--volumes', container);
  }
});

test('without privileges, the container says what it needs', async () => {
  await expect(promisify(execFile)('docker', ['run', '--rm', image])).rejects.toThrow(/fix: .* --privileged/);
});

testWith('mvn')('the Java recipe runs a pod', async () => {
  const java = ['java', ...jvmLogFlags, '--class-path', `${libraries}/java/*`, 'Example.java'];
  expect(await run(blockOf('docs/testcontainers.md', 'void main()'), 'Example.java', java)).toBe('Running\n');
});

testWith('go')('the Go recipe runs a pod', async () => {
  for (const name of ['go.mod', 'go.sum'])
    copyFileSync(path.join(__dirname, 'recipes', name), path.join(directory, name));
  const output = await run(blockOf('docs/testcontainers.md', 'func TestPod'), 'pod_test.go', [
    'go',
    'test',
    '-v',
    '-vet=off',
  ]);
  expect(output).toContain('--- PASS: TestPod');
});

testWith('python3')('the Python recipe runs a pod', async () => {
  const python = [`${libraries}/python/bin/python`, 'example.py'];
  expect(await run(blockOf('docs/testcontainers.md', 'DockerContainer'), 'example.py', python)).toBe('Running\n');
});
