import { temporaryDirectory } from '../base/testing/temporary-directory.ts';
import type { ForwardedPort } from './model/contracts/node.ts';
import { connectEngine } from './drivers/docker/engine.ts';
import { startPortRelay } from './drivers/docker/port-relay.ts';
import { openMappedPort } from './network/forwarding/open-ports.ts';
import { parsePort } from './model/settings/spec-values.ts';
import { stateFiles } from './model/state/layout.ts';
import { privilegedPortsFix, publishMappings, writePortMappings } from './host-ports.ts';

jest.mock('./drivers/docker/engine.ts');
jest.mock('./drivers/docker/port-relay.ts');
jest.mock('./network/forwarding/open-ports.ts');
jest.mocked(openMappedPort).mockRejectedValue(Object.assign(new Error('denied'), { code: 'EACCES' }));

const stateDirectory = temporaryDirectory('host-ports-');
const mappings = ['443:443', '80:80', '8080:30080'].map(parsePort);
const engine = { docker: {}, address: { url: 'unix:///docker.sock' } } as never;

/** The port forwarder of an ordinary user. */
const publishedPorts = (): readonly ForwardedPort[] =>
  (stateFiles.portMappings.read(stateDirectory) ?? []).map(({ hostPort, containerPort, relayPort }) => ({
    service: 'm-k8s',
    servicePort: containerPort,
    address: '127.0.0.1',
    wanted: hostPort,
    protocol: 'TCP',
    kind: 'Mapping',
    ...((relayPort ?? hostPort) >= 1024 && { port: hostPort }),
    ...(relayPort !== undefined && { relayPort }),
  }));
const cluster = { stateDirectory, backend: { publishedPorts }, host: { bundle: '', env: {} } };
const command = 'To publish ports 443 and 80, run: sudo sysctl net.ipv4.ip_unprivileged_port_start=80';

beforeEach(() => writePortMappings(stateDirectory, mappings));

test('without an engine, one command allows all privileged ports', async () => {
  jest.mocked(connectEngine).mockRejectedValue(new Error('none'));
  expect(await publishMappings(cluster, mappings)).toEqual([
    { problem: expect.stringContaining('127.0.0.1:443 and 127.0.0.1:80') },
  ]);
  expect(await privilegedPortsFix(cluster.backend, 'linux')).toBe(command);
  expect(await privilegedPortsFix(cluster.backend, 'darwin')).not.toContain('sysctl');
});

test('an engine publishes the privileged ports', async () => {
  jest.mocked(connectEngine).mockResolvedValue(engine);
  expect(await publishMappings(cluster, mappings)).toEqual([]);
  expect(jest.mocked(startPortRelay).mock.lastCall?.[2]).toMatchObject([{ hostPort: 443 }, { hostPort: 80 }]);
  expect(await privilegedPortsFix(cluster.backend)).toBeUndefined();
});

test('if the engine fails, its reason and the command are shown', async () => {
  jest.mocked(connectEngine).mockResolvedValue(engine);
  jest.mocked(startPortRelay).mockRejectedValue(new Error('it is rootless'));
  expect(await publishMappings(cluster, mappings)).toEqual([{ problem: expect.stringContaining('it is rootless') }]);
  expect(await privilegedPortsFix(cluster.backend, 'linux')).toBe(command);
});
