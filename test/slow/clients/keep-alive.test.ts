import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import type { AgentOptions } from 'node:https';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { CoreV1Api, createConfiguration, KubeConfig, ServerConfiguration } from '@kubernetes/client-node';
import { Agent, type Dispatcher } from 'undici';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';
import { bundle } from '../../integration/contract/server.ts';
import { run } from '../../integration/clients/server.ts';

/** Each round has four requests. */
const rounds = 500;
/** Around the size of a TLS record, of a socket's buffer, and of a request that the server processes in slices. */
const sizes = [60_000, 60_000, 1, 16_300, 200_000, 66_000, 100, 33_000, 70_000, 5000, 400_000];
const hasPython = existsSync('/usr/lib/python3/dist-packages/kubernetes/__init__.py');

/** undici itself closes the connection if a response arrives before it has read the end of a streamed body. */
const withWholeBodies: Dispatcher.DispatcherComposeInterceptor = (dispatch) => (options, handler) => {
  if (!options.body) return dispatch(options, handler);
  void buffer(options.body as Readable).then((body) => dispatch({ ...options, body }, handler));
  return true;
};

/** The client creates an agent for each request, unless it is given one. */
async function keptAliveClient(kubeconfig: string): Promise<{ core: CoreV1Api; agent: Agent; connections: URL[] }> {
  const config = new KubeConfig();
  config.loadFromFile(kubeconfig);
  const options: AgentOptions = {};
  await config.applyToHTTPSOptions(options);
  const { ca, cert, key } = options;
  const agent = new Agent({ connect: { ca, cert, key }, connections: 1, allowH2: false });
  const connections: URL[] = [];
  agent.on('connect', (origin) => connections.push(origin));
  const dispatcher = agent.compose(withWholeBodies);
  const configuration = createConfiguration({
    baseServer: new ServerConfiguration(config.getCurrentCluster()?.server ?? '', {}),
    authMethods: {
      default: { getName: () => 'agent', applySecurityAuthentication: (context) => context.setDispatcher(dispatcher) },
    },
  });
  return { core: new CoreV1Api(configuration), agent, connections };
}

describe('an API server beside a busy loop', () => {
  let directory: string;
  let kubeconfig: string;
  const children: ChildProcess[] = [];
  const start = (...args: string[]): ChildProcess => {
    const child = endWithParent(spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'inherit'] }));
    children.push(child);
    return child;
  };

  beforeAll(async () => {
    directory = temporaryDirectory('coxswain-keep-alive-');
    kubeconfig = path.join(directory, 'kubeconfig');
    const server = start(bundle, 'control-plane', `--kubeconfig=${kubeconfig}`, '--exit-with-parent');
    await once(server.stdout ?? server, 'data');
    start('--eval', 'for (;;);');
  });
  afterAll(async () => {
    const running = children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    await Promise.all(running.map((child) => (child.kill('SIGKILL') ? once(child, 'exit') : Promise.resolve([]))));
  });

  test('serves the JavaScript client on one connection', async () => {
    const { core, agent, connections } = await keptAliveClient(kubeconfig);
    const namespace = 'default';
    for (let i = 0; i < rounds; i++) {
      const name = `javascript-${i}`;
      const [first, second] = [i, i + 1].map((at) => ({ a: 'x'.repeat(sizes[at % sizes.length] ?? 0) }));
      await core.createNamespacedConfigMap({ namespace, body: { metadata: { name }, data: { ...first } } });
      await core.replaceNamespacedConfigMap({ namespace, name, body: { metadata: { name }, data: { ...second } } });
      expect((await core.readNamespacedConfigMap({ namespace, name })).data).toEqual(second);
      await core.deleteNamespacedConfigMap({ namespace, name });
    }
    await agent.close();
    expect(connections).toHaveLength(1);
  });

  (hasPython ? test : test.skip)('serves the Python client on one connection', async () => {
    const args = [
      path.join(__dirname, '../../integration/clients/keep-alive/send_requests.py'),
      kubeconfig,
      String(rounds),
      JSON.stringify(sizes),
    ];
    const { code, stdout, stderr } = await run('/usr/bin/python3', args);
    expect(stderr).toBe('');
    expect(code).toBe(0);
    expect(JSON.parse(stdout)).toEqual({ failures: [], connections: 1 });
  });
});
