import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { canConnect } from '../../base/http/can-connect.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { until } from '../../base/testing/until.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { adminKubeconfig } from '../../libraries/embedded/admin-kubeconfig.ts';
import { createIdentity } from '../../libraries/embedded/identity.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import { ControlClient } from '../../cluster/host/control-client.ts';
import { ControlServer, type ControlHandlers } from './control-server.ts';

const directory = temporaryDirectory('control-');
const socketPath = path.join(directory, 'socket');
const stop = new AbortController();
const node = {
  admitNode: async (name: string) => `kubeconfig of ${name}`,
  stopKubelet: jest.fn(),
  keep: jest.fn(async () => undefined),
};
const save = jest.fn();
const handlers: ControlHandlers = {
  states: {
    takeInitial: async () => undefined,
    take: async () => 'first',
    restore: async (name) => name === 'first',
    forget: async (name) => name === 'first',
  },
  images: {
    async load(archive) {
      if ((await text(archive)) !== 'image') throw new ClusterError('bad-file', 'invalid archive', 'save it again');
      return ['app:1', 'app:2'];
    },
    inventory: async () => ({ images: [], layers: [] }),
    archive: async (name, tag) => (name === 'team/app:1' ? Readable.from([`archive of ${tag}`]) : undefined),
  },
  notReady: ['pod a', 'pod b'],
  save,
};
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
  running = new ControlServer(socketPath, { ...node, identity }, Promise.resolve(handlers)).run(stop.signal);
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
  ['GET', '/images', '{"images":[],"layers":[]}'],
  ['GET', '/images/archive?name=team/app:1&tag=copy:1', 'archive of copy:1'],
  ['GET', '/ready', 'pod a\npod b'],
  ['POST', '/initial', ''],
  ['POST', '/snapshots', 'first'],
  ['POST', '/snapshots/first/restore', ''],
  ['DELETE', '/snapshots/first', ''],
] as const)('%s %s is only for administrators', async (method, url, expected) => {
  expect(await admin.call(method, url)).toBe(expected);
  await expect(kubelet.call(method, url)).rejects.toThrow('status 403');
});

test.each([
  ['POST', '/snapshots/other/restore'],
  ['DELETE', '/snapshots/other'],
  ['POST', '/saved'],
  ['GET', '/images/archive?name=other:1'],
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

test('an archive that is not an image is rejected', async () => {
  expect(await admin.call('POST', '/images', Readable.from(['image']))).toBe('app:1\napp:2');
  await expect(admin.call('POST', '/images', Readable.from(['other']))).rejects.toThrow('status 422');
});

test('a save works after a failed one, and its files are removed', async () => {
  const folder = temporaryDirectory('saved-');
  const file = path.join(directory, 'saved.tar');
  writeFileSync(path.join(folder, 'state'), 'the objects');
  save.mockRejectedValueOnce(new Error('cannot pause')).mockResolvedValue({ folder, files: ['state'] });
  await expect(kubelet.download('/saved', file)).rejects.toThrow('status 403');
  await expect(admin.download('/saved', file)).rejects.toThrow('cannot pause');
  await admin.download('/saved', file);
  expect(readFileSync(file, 'utf8')).toContain('the objects');
  await until(() => !existsSync(folder));
});
