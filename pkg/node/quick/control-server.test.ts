import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { canConnect } from '../../base/http/can-connect.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { until } from '../../base/testing/until.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { adminKubeconfig } from '../../libraries/embedded/admin-kubeconfig.ts';
import { createIdentity } from '../../libraries/embedded/identity.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import { ControlClient } from '../../cluster/host/control-client.ts';
import type { ImageManager } from '../../cluster/images/image-manager.ts';
import { remoteService } from '../../cluster/service/remote-service.ts';
import { connectService } from '../../libraries/testcontainers/container-service.ts';
import { ControlServer, type ReadyNode } from './control-server.ts';

const directory = temporaryDirectory('control-');
const socketPath = path.join(directory, 'socket');
const stop = new AbortController();
const node = {
  admitNode: async (name: string) => `kubeconfig of ${name}`,
  stopKubelet: jest.fn(),
  keep: jest.fn(async () => undefined),
};
const workDirectory = temporaryDirectory('work-');
const save = jest.fn(async (file: string) => {
  writeFileSync(file, 'the objects');
  return { bytes: 11, pausedMs: 1 };
});
const images = {
  list: async () => [],
  async load([archive]: readonly Readable[]) {
    for await (const chunk of archive ?? []) {
      if (String(chunk) !== 'image') throw new ClusterError('bad-file', 'invalid archive', 'save it again');
    }
    return [{ name: 'app:1' }];
  },
} as unknown as ImageManager;
const ready: ReadyNode = {
  parts: { images: async () => images, listImageUsers: async () => [], withAgents: async () => undefined, save },
  notReady: ['pod a', 'pod b'],
  workDirectory,
};
const serviceOf = (client: ControlClient) =>
  remoteService({ connect: connectService(client), architecture: async () => 'amd64', env: {} });
let admin: ControlClient;
let kubelet: ControlClient;
let running: Promise<void>;

beforeAll(async () => {
  const identity = await createIdentity([]);
  const connect = async (group: string): Promise<ControlClient> => {
    const kubeconfig = adminKubeconfig('https://localhost', identity.ca.certPem, await identity.issue('user', group));
    return new ControlClient({ socketPath }, parseKubeconfig(kubeconfig, { file: 'test' }));
  };
  admin = await connect('system:masters');
  kubelet = await connect('system:nodes');
  writeFileSync(socketPath, 'left by an earlier process');
  running = new ControlServer(socketPath, { ...node, identity }, Promise.resolve(ready)).run(stop.signal);
  await until(() => canConnect({ path: socketPath }));
});

afterAll(async () => {
  admin.close();
  kubelet.close();
  stop.abort();
  await running;
});

test.each([
  ['POST', '/nodes/w1', 'kubeconfig of w1'],
  ['GET', '/ready', 'pod a\npod b'],
  ['GET', '/saved', 'the objects'],
] as const)('%s %s is only for administrators', async (method, url, expected) => {
  expect(await admin.call(method, url)).toBe(expected);
  await expect(kubelet.call(method, url)).rejects.toThrow('status 403');
});

test.each([
  ['POST', '/saved'],
  ['GET', '/kubelet'],
] as const)('%s %s is not found', async (method, url) => {
  await expect(admin.call(method, url)).rejects.toThrow('status 404');
});

test('the kubelet stops on request, and a failure to write the state is reported', async () => {
  await admin.call('DELETE', '/kubelet');
  expect(node.stopKubelet).toHaveBeenCalledTimes(1);
  node.keep.mockRejectedValueOnce(new Error('the disk is full'));
  await expect(admin.call('POST', '/kept')).rejects.toThrow('status 500: the disk is full');
});

test('the service is only for administrators', async () => {
  expect(await serviceOf(admin).listImages()).toEqual([]);
  await expect(serviceOf(kubelet).listImages()).rejects.toThrow('status 403');
});

test('an archive is rejected with its cause, even while much of it is still on its way', async () => {
  const service = serviceOf(admin);
  expect(await service.loadArchive({}, Readable.from(['image']))).toEqual([{ name: 'app:1' }]);
  const large = Readable.from(Array.from({ length: 200 }, () => Buffer.alloc(2 ** 20)));
  await expect(service.loadArchive({}, large)).rejects.toMatchObject({ code: 'bad-file', fix: 'save it again' });
});

test('a save works after a failed one, and leaves no file on the node', async () => {
  const file = path.join(directory, 'saved.tar');
  save.mockRejectedValueOnce(new Error('cannot pause'));
  await expect(serviceOf(admin).save({ file })).rejects.toThrow('cannot pause');
  expect(await serviceOf(admin).save({ file })).toEqual({ bytes: 11, pausedMs: 1 });
  expect(readFileSync(file, 'utf8')).toBe('the objects');
  await until(() => readdirSync(workDirectory).length === 0);
});
