import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../pkg/base/clock.ts';
import { silentLogger } from '../../pkg/base/log.ts';
import { OptionError } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../pkg/base/testing/until.ts';
import type { ApiClient } from '../../pkg/client/api-client.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { parseKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { pods, services } from '../../pkg/client/resources.ts';
import { startControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import { diagnose, diagnoseOnFailure } from '../../pkg/tools/recording/diagnose-on-failure.ts';
import { main } from './main.ts';

const directory = temporaryDirectory('diagnose-');
const kubeconfig = path.join(directory, 'kubeconfig');
let plane: Awaited<ReturnType<typeof startControlPlane>>;

function connect(text: string): ApiClient {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  return connectClient(parseKubeconfig(text, { file: kubeconfig }), deps);
}

beforeAll(async () => {
  plane = await startControlPlane();
  writeFileSync(kubeconfig, plane.kubeconfig);
  const client = connect(plane.kubeconfig);
  const spec = { selector: { app: 'web' }, ports: [{ port: 80 }] };
  await client.create(services, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace: 'default', name: 'web' },
    spec,
  });
  client.close();
});

afterAll(async () => {
  await plane.stop();
});

async function run(...args: readonly string[]) {
  const spies = [process.stdout, process.stderr].map((stream) => jest.spyOn(stream, 'write').mockReturnValue(true));
  try {
    await main([`--kubeconfig=${kubeconfig}`, ...args]);
    const [stdout = '', stderr = ''] = spies.map(({ mock }) => mock.calls.map(([text]) => text).join(''));
    return { code: process.exitCode, stdout, stderr };
  } finally {
    process.exitCode = 0;
    for (const spy of spies) spy.mockRestore();
  }
}

test('exits with 1 only for findings of the given severity', async () => {
  expect((await run()).code).toBe(0);
  const { code, stdout } = await run('-o', 'json', '--fail-on=warning');
  expect(code).toBe(1);
  expect(JSON.parse(stdout)).toMatchObject({
    findings: [{ severity: 'warning', reason: 'No endpoints', object: 'services/web', namespace: 'default' }],
  });
});

test.each([{}, { nodes: 2 }, { nodes: 2, containers: 'simulated' as const }])(
  'a new control plane with %j has no findings',
  async (options) => {
    const fresh = await startControlPlane(options);
    try {
      expect(await diagnose(fresh)).toMatchObject({ findings: [], unchecked: [] });
    } finally {
      await fresh.stop();
    }
  },
);

test('exits with 0 for a healthy namespace', async () => {
  expect(await run('-n', 'kube-system')).toEqual({
    code: 0,
    stdout: 'No problems found in namespace kube-system.\n',
    stderr: '',
  });
});

test.each([
  ['--namespace=typo', 'namespace "typo" not found'],
  ['--context=typo', 'context "typo" does not exist'],
])('exits with 2 for %s', async (flag, message) => {
  expect(await run(flag)).toEqual({ code: 2, stdout: '', stderr: `diagnose: ${message}\n` });
});

test.each(['-o yaml', '-A -n a', 'pods', '--watch', '--fail-on=info', '--grace=soon', '--grace=-1s'])(
  'rejects "%s"',
  (line) => expect(run(...line.split(' '))).rejects.toThrow(OptionError),
);

test('--grace=0s reports a pod that has only just started', async () => {
  const fresh = await startControlPlane({ nodes: 1, containers: 'simulated' });
  const file = path.join(directory, 'fresh');
  writeFileSync(file, fresh.kubeconfig);
  const client = connect(fresh.kubeconfig);
  try {
    const metadata = { namespace: 'default', name: 'web' };
    const containers = [{ name: 'web', image: 'nginx', readinessProbe: { exec: { command: ['false'] } } }];
    await client.create(pods, { apiVersion: 'v1', kind: 'Pod', metadata, spec: { containers } });
    await until(async () => (await client.get(pods, metadata)).status?.phase === 'Running');
    expect((await run(`--kubeconfig=${file}`)).stdout).toContain('No problems found');
    const { stdout } = await run(`--kubeconfig=${file}`, '--grace=0s');
    expect(stdout).toContain('is running but not ready');
  } finally {
    client.close();
    await fresh.stop();
  }
});

test('diagnoseOnFailure appends the findings to the error of a test', async () => {
  const failing = diagnoseOnFailure(
    () => plane,
    () => Promise.reject(new Error('timed out')),
  );
  await expect(failing()).rejects.toThrow(/^timed out\n\nservices\/web .*matches no pods/);
});
