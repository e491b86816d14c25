/** Fake and simulated nodes have no runtime, and serve every version of the streaming protocols themselves. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import { type ControlPlane, startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';
import { readRecording, readServer, runCases } from './answers.ts';
import { type Behavior, type Cluster, httpCase, sessionCase } from './cases/case.ts';
import { pathCases } from './cases/paths.ts';
import { namespace, namespacePath } from './fixture/fixture.ts';
import { sendRaw } from './raw-request.ts';
import { commandProtocols, portProtocols } from './session.ts';

let controlPlane: ControlPlane;
let cluster: Cluster;

async function create(url: string, object: object): Promise<void> {
  const request = httpCase('POST', url, {
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(object),
  });
  // A new namespace has no ServiceAccount yet.
  await until(`a POST to ${url}`, async () => (await request.run(cluster))['status'] === 201);
}

async function runPod(name: string, container: object, phase: string): Promise<void> {
  const restartPolicy = phase === 'Running' ? 'Always' : 'Never';
  const spec = { restartPolicy, containers: [{ name: 'main', ...container }] };
  await create('pods', { metadata: { name }, spec });
  await until(`the phase ${phase}`, async () => {
    const { response } = await sendRaw(cluster, { method: 'GET', path: `${namespacePath}/pods/${name}` });
    return (await text(response)).includes(`"phase":"${phase}"`);
  });
}

async function start(options: Parameters<typeof startControlPlane>[0]): Promise<void> {
  controlPlane = await startControlPlane({ nodes: 1, kubernetesVersion: '1.34', ...options });
  const kubeconfig = path.join(temporaryDirectory('streams-'), 'kubeconfig');
  writeFileSync(kubeconfig, controlPlane.kubeconfig);
  cluster = { ...readServer(kubeconfig), kubeconfig, nodeName: 'node-1' };
  await create('/api/v1/namespaces', { metadata: { name: namespace } });
  await runPod('running', { image: 'nginx' }, 'Running');
}

describe('a fake node', () => {
  beforeAll(() => start({}));
  afterAll(() => controlPlane.stop());

  test.each(commandProtocols)('returns the scripted result over %s', async (protocol) => {
    controlPlane.exec.respond({ stdout: 'result', stderr: 'not requested', exitCode: 3 });
    const answer = await sessionCase(protocol, 'pods/running/exec?stdout=1&command=a').run(cluster);
    expect(answer).toMatchObject({ stdout: 'result', error: expect.stringContaining('exit code 3') });
    expect(answer).not.toHaveProperty('stderr');
  });

  test('authorizes empty and escaped segments as upstream does', async () => {
    const isDenial = (name: string): boolean => name.endsWith('without permissions');
    const answers = await runCases(
      pathCases.filter(({ name }) => isDenial(name)),
      cluster,
    );
    expect([...answers]).toEqual([...readRecording('paths')].filter(([name]) => isDenial(name)));
  });
});

describe('a simulated node', () => {
  beforeAll(async () => {
    await start({ containers: 'simulated' });
    await runPod('succeeded', { image: 'busybox', command: ['true'] }, 'Succeeded');
  });
  afterAll(() => controlPlane.stop());

  test.each(commandProtocols)('keeps the input of a client that closes %s', async (protocol) => {
    const act: Behavior['act'] = (session) => {
      session.send('stdin', protocol);
      session.close();
    };
    await sessionCase(protocol, 'pods/running/exec?stdin=1&stdout=1&command=tee&command=/tmp/input', {
      name: '',
      act,
    }).run(cluster);
    const read = sessionCase(protocol, 'pods/running/exec?stdout=1&command=cat&command=/tmp/input');
    await until('the input to be stored', async () => (await read.run(cluster))['stdout'] === protocol);
  });

  test.each(portProtocols)('forwards a port over %s', async (protocol) => {
    const act: Behavior['act'] = (session) => session.send('data', 'GET / HTTP/1.0\r\n\r\n');
    const answer = await sessionCase(protocol, 'pods/running/portforward?ports=80', { name: '', act }).run(cluster);
    expect(answer['data']).toContain('Welcome to nginx');
  });

  describe.each(['WebSocket(v5.channel.k8s.io)', 'WebSocket(v4.channel.k8s.io)'] as const)('over %s', (protocol) => {
    test.each(['pods/succeeded/exec?stdout=1&command=echo', 'pods/running/attach'])(
      'rejects %s as upstream does',
      async (url) => {
        const { name, run } = sessionCase(protocol, url);
        expect(await run(cluster)).toEqual(readRecording('commands').get(name));
      },
    );
  });
});
