import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { blockOf, repository } from '../../repository/docs/code-blocks.ts';

jest.setTimeout(600_000);

const root = temporaryDirectory('clusters-');
/** Longer than the 108-byte limit of a Unix socket path. */
const home = path.join(root, 'a-home-directory-with-a-long-name-'.repeat(4));
const [bin, clusters] = [path.join(root, 'bin'), path.join(home, '.local/state/coxswain/clusters')];
const start = path.join(repository, 'dist/coxswain/start.cjs');
const env = {
  HOME: home,
  XDG_STATE_HOME: undefined,
  KUBECONFIG: undefined,
  PATH: `${home}/.local/bin:${bin}:${process.env['PATH']}`,
};

async function run(commands: string, directory = home): Promise<string> {
  const script = `cd "$0"; kubectl() { coxswain kubectl "$@"; }\n${commands}`;
  const { code, stdout, stderr } = await runCommand('bash', ['-euo', 'pipefail', '-c', script, directory], { env });
  if (code !== 0) throw new Error(`${commands} exited with ${code}: ${stdout}${stderr}`);
  return stdout;
}

beforeAll(() => {
  for (const directory of [bin, path.join(home, 'src')]) mkdirSync(directory, { recursive: true });
  symlinkSync(start, path.join(bin, 'coxswain'));
  writeFileSync(path.join(home, 'src/hello'), 'from the host\n');
  writeFileSync(path.join(home, 'shop.yaml'), blockOf('docs/clusters.md', 'name: shop'));
});
afterEach(() => run('coxswain delete --all'));

test("the README's commands link the CLI and create a cluster", async () => {
  expect(await run(blockOf('README.md', 'coxswain create dev'), repository)).toMatch(/w2-k8s +Ready/);
});

test('the lifecycle example runs, and deleting the cluster removes its context', async () => {
  expect(await run(blockOf('docs/clusters.md', 'coxswain list'))).toMatch(/dev +Running +3\/3 +(lab|namespaces)/);
  expect(readFileSync(path.join(home, '.kube/config'), 'utf8')).not.toContain('coxswain');
  expect(existsSync(path.join(clusters, 'dev'))).toBe(false);
});

/** Fails unless the settings of the example in docs/clusters.md are in effect. */
async function expectSettings(name: string): Promise<void> {
  const kubectl = `kubectl --context=coxswain-${name}`;
  const nodePort = await run(`${kubectl} create service nodeport probe --tcp=80 -o jsonpath='{..nodePort}'`);
  expect(nodePort).toMatch(/^310\d\d$/);
  expect(await run(`${kubectl} get nodes -o jsonpath='{..capacity.pods}'`)).toBe('50 50');
  const autoscaler = JSON.stringify({
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata: { name: 'web' },
    spec: {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      minReplicas: 0,
      maxReplicas: 1,
    },
  });
  const rejection = await run(`echo '${autoscaler}' | ${kubectl} create -f - 2>&1 || true`);
  expect(rejection).toContain('must be greater than or equal to 1');
}

test.each([
  ['kubeadm', ''],
  ['quick', '--quick'],
])('the settings of a config file survive save, fork and reset in a %s cluster', async (_, flag) => {
  const config = flag === '' ? 'cat shop.yaml' : 'grep -v ^disable: shop.yaml';
  await run(`${config} | coxswain create --config - ${flag}`);
  await run(blockOf('docs/clusters.md', 'coxswain fork'));
  for (const name of ['restored', 'experiment']) await expectSettings(name);
  expect(await run('coxswain shell --name=experiment w1-k8s cat /src/hello')).toBe('from the host\n');
  await run('coxswain delete restored experiment; coxswain reset shop');
  await expectSettings('shop');
  expect(await run('coxswain logs logs > /dev/null; ls logs/w1-k8s')).toContain('containerd.log');
});

test('the troubleshooting commands show the conditions and the kubelet of a node', async () => {
  await run('coxswain create --workers=1');
  const output = await run(blockOf('docs/troubleshooting.md', 'kubectl describe node'));
  expect(output).toMatch(/Ready +True[^]*active \(running\)/);
});

test('an interrupted creation leaves nothing behind', async () => {
  const child = spawn(process.execPath, [start, 'create', 'halfway'], { env: { ...process.env, ...env } });
  child.stdout.on('data', (chunk: Buffer) => /ok nodes started/.test(chunk.toString()) && child.kill('SIGINT'));
  expect(await once(child, 'close')).toEqual([130, null]);
  expect(existsSync(path.join(clusters, 'halfway'))).toBe(false);
});
