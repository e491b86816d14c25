import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { leases, nodes, pods } from '../client/resources.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;

/** Returns the kinds of the objects that the API server has for the node. */
function storedKinds() {
  const objects = [...rig.server.all(nodes), ...rig.server.all(leases), ...rig.server.all(pods)];
  return objects.map(({ kind }) => kind);
}

const untilComplete = () => rig.until('the Node, its Lease and the mirror pod exist', () => storedKinds().length === 3);

beforeEach(async () => {
  rig = new KubeletRig();
  await rig.prepare();
  const staticPodPath = path.join(rig.directory, 'manifests');
  const spec = { containers: [{ name: 'static', image: 'busybox:1' }] };
  const manifest = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'static' }, spec };
  await writeFile(path.join(staticPodPath, 'static.json'), JSON.stringify(manifest));
  rig.settings = { staticPodPath, nodeStatusReportFrequency: '10s' };
  rig.startKubelet();
  await untilComplete();

  rig.server.remove(nodes, 'w1');
  await rig.advanceSeconds(1);
  // The garbage collector deletes what the Node has owned.
  rig.server.remove(leases, 'kube-node-lease/w1');
  rig.server.remove(pods, 'default/static-w1');
  await rig.advanceSeconds(60);
});
afterEach(async () => {
  await rig.end();
});

test('a deleted node gets no Node, Lease or mirror pod, and the kubelet says how to register it', () => {
  expect(storedKinds()).toEqual([]);
  expect(rig.problems).toContainEqual(expect.stringContaining('restart the kubelet to register the node again'));
});

test('a restarted kubelet registers a deleted node again', async () => {
  await rig.stopKubelet();
  rig.startKubelet();
  await untilComplete();
  expect(storedKinds()).toEqual(['Node', 'Lease', 'Pod']);
});

test('a Node that an administrator creates again owns the new Lease and mirror pod', async () => {
  const node = rig.server.seed(nodes, {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: 'w1' },
    spec: {},
    status: {},
  });
  await untilComplete();
  const owners = [...rig.server.all(leases), ...rig.server.all(pods)].map(({ metadata }) => metadata.ownerReferences);
  expect(owners).toMatchObject([[{ uid: node.metadata.uid }], [{ uid: node.metadata.uid }]]);
});
