// The container engine is replaced. These tests check what the module asks of it and of the cluster.
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import * as testcontainers from 'testcontainers';
import * as engine from '../../cluster/drivers/docker/engine.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import { forwardingService } from '../../cluster/service/cluster-service.ts';
import { serveCall } from '../../cluster/service/serve-call.ts';
import type { CoxswainContainer } from './coxswain-container.ts';

const directory = temporaryDirectory('container-');
/** Gets the name, the parameters and the body of each operation in the container. */
const operate = jest.fn(async (..._call: unknown[]): Promise<unknown> => undefined);
const service = forwardingService(async (name, params, body) =>
  body === undefined ? operate(name, params) : operate(name, params, await text(body)),
);
const control = {
  call: jest.fn(async () => ''),
  send: jest.fn(async (_method: string, _path: string, input: Readable) => {
    const response = new PassThrough();
    const server = { methodsFor: () => service, outgoingFile: path.join(directory, 'outgoing') };
    void serveCall(input, response, server).finally(() => response.end());
    return response;
  }),
  close: jest.fn(),
};
const beforeLoss = jest.fn();
const stopContainer = jest.fn(async () => undefined);
const nodeSetup = jest.fn(() => ({ files: [{ target: '/ca.crt' }, { target: '/proxy' }], warnings: ['no IPv6'] }));
const missing = Object.assign(new Error('reference does not exist'), { statusCode: 404 });
const getImage = (name: string): object => ({
  get: () => (name.startsWith('app') ? Promise.resolve(Readable.from(['archive'])) : Promise.reject(missing)),
  inspect: async () => ({ Id: 'sha256:current' }),
});
const runtime = {
  container: { dockerode: { getImage } },
  info: { containerRuntime: { host: 'engine.example' } },
};
const savedNode = { name: 'm-k8s', hostname: 'saved' };
const savedManifests: Record<string, object> = {
  '/saved.tar': {
    nodes: [savedNode],
    savedAt: 'noon',
    quick: ['--service-cidr=10.8.0.0/16', '--fast-timers', '--kubernetes-version=1.34'],
  },
  '/workers.tar': { nodes: [savedNode, { name: 'w1-k8s' }], quick: [] },
  '/kubeadm.tar': { nodes: [savedNode] },
};
const replacedModules = {
  testcontainers: { ...testcontainers, getContainerRuntimeClient: () => runtime },
  '../../client/kubeconfig.ts': { parseKubeconfig: () => ({}) },
  '../../tools/recording/record-on-failure.ts': { noteCluster: () => ({ beforeLoss }) },
  '../../cluster/saved-files/open-saved-file.ts': {
    openSavedFile: async (file: string) => ({ format: 'cluster', manifest: savedManifests[file] }),
  },
  '../../cluster/drivers/docker/container-files.ts': { fileOfArchive: () => Readable.from(['server: https://inside']) },
  '../../cluster/drivers/docker/engine.ts': { ...engine, engineFacts: () => ({ product: 'Docker', version: '20.10' }) },
  '../../cluster/drivers/docker/node-files.ts': { nodeSetup },
  '../../cluster/drivers/docker/node-image.ts': { ensureNodeImage: async () => 'localhost/coxswain:built' },
  '../../cluster/host/control-client.ts': { ControlClient: jest.fn(() => control) },
};
for (const [name, exports] of Object.entries(replacedModules)) jest.doMock(name, () => exports);

let warnings: unknown[];
let output: string;

async function newContainer(image?: string): Promise<CoxswainContainer> {
  return new (await import('./coxswain-container.ts')).CoxswainContainer(image);
}

async function startContainer(this: {
  logConsumer: (stream: Readable) => void;
}): Promise<testcontainers.StartedTestContainer> {
  const logs = new PassThrough();
  this.logConsumer(logs);
  logs.emit('data', output);
  if (output.startsWith('failed')) throw new Error('the log ended');
  let portOffset = 10_000;
  return {
    getHost: () => 'engine.example',
    getMappedPort: (port: number) => port + portOffset,
    restart: () => (portOffset += 10_000),
    copyArchiveFromContainer: jest.fn(),
    copyContentToContainer: jest.fn(),
    stop: stopContainer,
  } as unknown as testcontainers.StartedTestContainer;
}

beforeEach(() => {
  jest.clearAllMocks();
  warnings = [];
  output = 'warning: no registry\n';
  jest.spyOn(process, 'emitWarning').mockImplementation((text) => void warnings.push(text));
  jest.spyOn(testcontainers.GenericContainer.prototype, 'start').mockImplementation(startContainer);
});

test("the container gets the built image, the engine's settings and the user's settings", async () => {
  const consumer = jest.fn();
  const container = (await newContainer())
    .withNetworkAliases('k8s')
    .withKubernetesVersion('1.35')
    .withSavedCluster('/saved.tar')
    .withCommand(['--service-cidr', '10.9.0.0/16'])
    .withDroppedCapabilities('MKNOD')
    .withLogConsumer(consumer)
    .withCopyContentToContainer([{ target: '/ca.crt', content: 'own' }]);
  await container.start();
  const savedFlags = ['--from=/var/lib/coxswain/saved.tar', '--node-name=saved', '--service-cidr=10.8.0.0/16'];
  expect(container).toMatchObject({
    imageName: { string: 'localhost/coxswain:built' },
    createOpts: {
      Image: 'localhost/coxswain:built',
      Labels: { 'io.coxswain.saved-at': 'noon' },
      Cmd: [
        '--tls-san=engine.example,k8s',
        ...savedFlags,
        '--kubernetes-version=1.35',
        '--service-cidr',
        '10.9.0.0/16',
      ],
    },
    exposedPorts: [6443, 6444],
    hostConfig: { CapDrop: ['MKNOD', 'SYS_RESOURCE'], DeviceCgroupRules: ['a *:* rwm'] },
    filesToCopy: [{ source: '/saved.tar', target: '/var/lib/coxswain/saved.tar' }],
    contentsToCopy: [{ target: '/ca.crt', content: 'own' }, { target: '/proxy' }],
  });
  expect(nodeSetup.mock.calls).toMatchObject([[{ ranges: { services: ['10.9.0.0/16'] } }]]);
  expect(warnings).toEqual(['no IPv6', 'no registry']);
  expect(consumer).toHaveBeenCalledTimes(1);
});

test("the user's image is used as it is, and a failure has the cluster's explanation", async () => {
  output = 'failed: no cgroups\nfix: mount them\n';
  const container = await newContainer('registry.example/node:1');
  await expect(container.start()).rejects.toThrow('the cluster did not start: no cgroups; mount them');
  expect(container).toMatchObject({ createOpts: { Image: 'registry.example/node:1' } });
});

test('a start that fails after the container is ready stops it, unless it is reused', async () => {
  control.send.mockRejectedValueOnce(new Error('socket hang up'));
  await expect((await newContainer()).withReuse().start()).rejects.toThrow('socket hang up');
  expect(stopContainer).not.toHaveBeenCalled();

  control.send.mockRejectedValueOnce(new Error('socket hang up'));
  await expect((await newContainer()).start()).rejects.toThrow('socket hang up');
  expect(stopContainer).toHaveBeenCalledTimes(1);
});

test.each([
  ['/workers.tar', 'has 2 nodes'],
  ['/kubeadm.tar', 'was created by kubeadm'],
])('a saved cluster that needs more than one quick node is rejected: %s', async (file, reason) => {
  await expect((await newContainer()).withSavedCluster(file).start()).rejects.toThrow(reason);
});

test("images and checkpoints go through the cluster's service", async () => {
  const cluster = await (await newContainer()).start();
  await cluster.use('app');
  const { name } = await cluster.snapshot({ restartPods: false });
  await cluster.restore({ name });
  await cluster.reset();
  expect(operate.mock.calls).toEqual([
    ['checkpoint', { name: 'initial', keepsExisting: true }],
    ['loadArchive', {}, 'archive'],
    ['checkpoint', { name, restartPods: false }],
    ['rollback', { name, keepsNewImages: false }],
    ['rollback', { name: 'initial', keepsNewImages: true }],
  ]);
  expect(beforeLoss.mock.calls).toEqual([[false], [false]]);
});

test('a saved cluster reaches the host, with a warning for what it lacks', async () => {
  const cluster = await (await newContainer()).start();
  operate.mockImplementationOnce(async (_name, params) => {
    writeFileSync((params as { file: string }).file, 'saved');
    return { leftOut: ['web'] };
  });
  const file = path.join(directory, 'out.tar');
  expect(await cluster.saveTo(file)).toEqual(['web']);
  expect(readFileSync(file, 'utf8')).toBe('saved');
  expect(warnings.at(-1)).toContain('web');
});

test('a cluster without its initial checkpoint starts, and only a reset fails', async () => {
  operate.mockRejectedValueOnce(new ClusterError('command-failed', 'cannot save the volume', 'label it'));
  const cluster = await (await newContainer()).start();
  await expect(cluster.reset()).rejects.toThrow('cannot save the volume');
});

test('a restart writes the state and keeps the initial snapshot, and the kubeconfig follows the published port', async () => {
  const cluster = await (await newContainer()).start();
  expect(cluster.getKubeConfig()).toBe('server: https://engine.example:16443');
  await cluster.restart();
  expect(cluster.getKubeConfig()).toBe('server: https://engine.example:26443');
  expect(cluster.getAliasedKubeConfig('k8s')).toBe('server: https://k8s:6443');
  await cluster.stop();
  expect(beforeLoss.mock.calls).toEqual([[true], [true]]);
  expect(operate.mock.calls).toEqual([['checkpoint', { name: 'initial', keepsExisting: true }]]);
  expect(control.call.mock.calls).toEqual([['POST', '/kept']]);
  expect(control.close).toHaveBeenCalledTimes(3);
});

test.each([
  ['sha256:current', ['node-1'], 1],
  ['sha256:former', ['node-1'], 2],
  ['sha256:current', [], 2],
])('an image is sent only if the node lacks its current build: %s on %j', async (id, nodes, callCount) => {
  const cluster = await (await newContainer()).start();
  const images = [{ name: 'docker.io/library/app:1', source: 'loaded', id, nodes }];
  operate.mockClear().mockResolvedValueOnce(images);
  await cluster.loadImage('app:1');
  expect(operate).toHaveBeenCalledTimes(callCount);
});

test('errors name a missing image, and a cluster that has been stopped', async () => {
  const cluster = await (await newContainer()).start();
  await expect(cluster.use('nothing')).rejects.toThrow('cannot load nothing: the container engine has no such image');
  await cluster.stop();
  await cluster.stop();
  await expect(cluster.reset()).rejects.toThrow('the cluster has been stopped');
});
