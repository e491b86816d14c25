import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../base/assert.ts';
import { noteRollback } from '../base/rollbacks.ts';
import { configMaps, pods } from '../client/resources.ts';
import { statusBeforeStart } from './pod/container-status.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

let rig: KubeletRig;
let uid: string;

const rollback = () => must(rig.kubelet.parts.rollback, 'the kubelet has an API server');
const webStatus = () => must(rig.pod('web')?.status?.containerStatuses?.[0], 'the pod has a status');

function bootPlan(uids: readonly string[] = []) {
  return { directory: path.join(rig.directory, 'checkpoint'), startingPods: uids, retriedPods: uids, lateFiles: [] };
}

function ownFiles(containerId: string) {
  const directory = path.join(rig.directory, 'layers', containerId.replace(/.*\//, ''));
  mkdirSync(directory, { recursive: true });
  return directory;
}

async function finish(call: Promise<void>) {
  let isSettled = false;
  void Promise.allSettled([call]).then(() => (isSettled = true));
  await rig.until('the call returns', () => isSettled);
  await call;
}

async function clearWeb(restartCount = 0, losingSandbox: readonly string[] = []) {
  await finish(rollback().holdStarts());
  await finish(rollback().clearPods([uid], losingSandbox));
  const containerStatuses = [statusBeforeStart({ ...webStatus(), restartCount })];
  rig.server.change(pods, 'default/web', (pod) => ({
    ...pod,
    status: { phase: 'Pending' as const, containerStatuses },
  }));
}

async function crashWeb() {
  const { containerID } = webStatus();
  rig.runtime.exit('web', 1);
  await rig.until('it runs again', () => rig.isReady('web') && webStatus().containerID !== containerID);
}

beforeEach(async () => {
  rig = new KubeletRig();
  rig.runtime.upperDirectory = ownFiles;
  await rig.start();
  rig.run('web', { volumes: [{ name: 'cache', emptyDir: {} }] });
  await rig.until('it is ready', () => rig.isReady('web'));
  uid = String(rig.pod('web')?.metadata.uid);
});
afterEach(() => rig.end());

test('nothing starts during a hold, and everything does when the rollback dies', async () => {
  await finish(rollback().holdStarts());
  rig.run('new');
  rig.runtime.exit('web', 1);
  await rig.advanceSeconds(5);
  expect(rig.runtime.running).toEqual([]);
  expect(readdirSync(path.join(rig.directory, 'pods'))).toEqual([uid]);
  await finish(rollback().end());
  await rig.until('both run', () => rig.runtime.running.length === 2);
});

test('a pod terminates during a hold', async () => {
  await finish(rollback().holdStarts());
  await rig.delete('web');
  await rig.until('it is gone', () => rig.pod('web') === undefined);
});

test('a cleared pod keeps its sandbox and its emptyDir, and has new logs and the restart count of its object', async () => {
  const trace = path.join(rig.directory, 'pods', uid, 'volumes/kubernetes.io~empty-dir/cache/trace');
  writeFileSync(trace, '');
  await crashWeb();
  await crashWeb();
  await clearWeb(1);
  await rig.advanceSeconds(2);
  expect(rig.runtime.named('web')).toEqual([]);
  await finish(rollback().releaseStarts(bootPlan()));
  await rig.until('it is ready', () => rig.isReady('web'));
  expect(rig.runtime.sandboxConfigs).toHaveLength(1);
  expect(existsSync(trace)).toBe(true);
  expect(readdirSync(path.join(rig.directory, 'logs', `default_web_${uid}`, 'web'))).toEqual(['1.log']);
  expect(webStatus().restartCount).toBe(1);
  expect(webStatus().lastState).toEqual({});
});

test('a pod that a failed checkpoint has shut down keeps its status, and starts again whatever its policy', async () => {
  rig.run('once', { restartPolicy: 'Never' });
  await rig.until('it is ready', () => rig.isReady('once'));
  const containerOfOnce = () => rig.pod('once')?.status?.containerStatuses?.[0]?.containerID;
  const former = containerOfOnce();
  writeFileSync(path.join(ownFiles(String(former)), 'seed'), '');
  await finish(rollback().holdStarts());
  await finish(rollback().shutDownPods([String(rig.pod('once')?.metadata.uid)], bootPlan().directory));
  await rig.advanceSeconds(5);
  expect(rig.runtime.running).toHaveLength(1);
  expect(rig.events.filter((event) => event.startsWith('Killing'))).toHaveLength(1);
  expect(rig.isReady('once')).toBe(true);
  await finish(rollback().end());
  await rig.until('it runs again', () => rig.isReady('once') && containerOfOnce() !== former);
  expect(rig.runtime.running).toHaveLength(2);
  expect(readdirSync(ownFiles(String(containerOfOnce())))).toEqual(['seed']);
});

test('a pod that gets a new sandbox keeps its emptyDir', async () => {
  const trace = path.join(rig.directory, 'pods', uid, 'volumes/kubernetes.io~empty-dir/cache/trace');
  writeFileSync(trace, '');
  await clearWeb(0, [uid]);
  await finish(rollback().end());
  await rig.until('it is ready', () => rig.isReady('web'));
  expect(rig.runtime.sandboxConfigs).toHaveLength(2);
  expect(existsSync(trace)).toBe(true);
});

test('a pod has its files if its checkpoint dies between two trials', async () => {
  writeFileSync(path.join(ownFiles(String(webStatus().containerID)), 'seed'), '');
  await finish(rollback().holdStarts());
  await finish(rollback().shutDownPods([uid], bootPlan().directory));
  await clearWeb();
  await finish(rollback().releaseStarts(bootPlan([uid])));
  await rig.until('it is ready', () => rig.isReady('web'));
  await clearWeb();
  await finish(rollback().end());
  await rig.until('it is ready again', () => rig.isReady('web'));
  expect(readdirSync(ownFiles(String(webStatus().containerID)))).toEqual(['seed']);
});

test('a checkpoint right after a rollback has the files of a container that had restarted earlier', async () => {
  writeFileSync(path.join(ownFiles(String(webStatus().containerID)), 'seed'), '');
  for (const directory of ['first', 'second'].map((name) => path.join(rig.directory, name))) {
    await finish(rollback().holdStarts());
    await finish(rollback().shutDownPods([uid], directory));
    await clearWeb(1);
    await finish(rollback().releaseStarts({ ...bootPlan([uid]), directory }));
    await rig.until('it is ready', () => rig.isReady('web'));
    await finish(rollback().finishBoots());
    await finish(rollback().end());
  }
  expect(readdirSync(ownFiles(String(webStatus().containerID)))).toEqual(['seed']);
});

test.each([
  ['has run for a while', 5, ['seed']],
  ['is in a crash loop', 0, []],
])('a checkpoint right after the restart of a container that %s', async (_, runSeconds, expectedFiles) => {
  await rig.advanceSeconds(runSeconds);
  await crashWeb();
  writeFileSync(path.join(ownFiles(String(webStatus().containerID)), 'seed'), '');
  await finish(rollback().holdStarts());
  await finish(rollback().shutDownPods([uid], bootPlan().directory));
  await clearWeb(1);
  await finish(rollback().releaseStarts(bootPlan([uid])));
  await rig.until('it is ready', () => rig.isReady('web'));
  expect(readdirSync(ownFiles(String(webStatus().containerID)))).toEqual(expectedFiles);
});

test('a pod whose files cannot be saved keeps running', async () => {
  rig.runtime.upperDirectory = undefined;
  await finish(rollback().holdStarts());
  await expect(finish(rollback().shutDownPods([uid], bootPlan().directory))).rejects.toThrow('of pod default/web');
  expect(rig.runtime.running).toHaveLength(1);
});

test('the pods of a rollback start without a pull, and pull at their next restart', async () => {
  rig.run('latest', { containers: [{ name: 'latest', image: 'app', imagePullPolicy: 'Always' }] });
  await rig.until('it is ready', () => rig.isReady('latest'));
  const latestUid = String(rig.pod('latest')?.metadata.uid);
  rig.runtime.takeCalls();
  await finish(rollback().holdStarts());
  await finish(rollback().clearPods([latestUid], []));
  await finish(rollback().releaseStarts(bootPlan([latestUid])));
  await rig.until('it runs again', () => rig.runtime.running.length === 2);
  expect(rig.runtime.takeCalls()).not.toHaveProperty('pullImage');
  await finish(rollback().finishBoots());
  await finish(rollback().end());
  rig.runtime.exit('latest', 1);
  await rig.until('it pulls', () => 'pullImage' in rig.runtime.takeCalls());
});

test('a cleared pod whose sandbox has died gets another', async () => {
  await finish(rollback().holdStarts());
  rig.runtime.loseSandboxes();
  await clearWeb();
  await finish(rollback().end());
  await rig.until('it is ready', () => rig.isReady('web'));
  expect(webStatus().restartCount).toBe(0);
});

test('exits leave no trace until the rollback ends', async () => {
  await clearWeb();
  await finish(rollback().releaseStarts(bootPlan([uid])));
  await rig.until('it is ready', () => rig.isReady('web'));
  for (let count = 0; count < 3; count++) await crashWeb();
  expect(await rollback().isRetrying()).toBe(true);
  expect(webStatus().restartCount).toBe(0);
  expect(webStatus().lastState).toEqual({});
  await rig.advanceSeconds(5);
  expect(await rollback().isRetrying()).toBe(false);
  await finish(rollback().end());
  await crashWeb();
  expect(webStatus().restartCount).toBe(1);
  expect(rig.events.filter((event) => event.startsWith('BackOff'))).toEqual([]);
});

test('a pod does not start with an object that was cached before the rollback', async () => {
  const { objects } = rig.kubelet.parts;
  const metadata = { namespace: 'default', name: 'web' };
  rig.server.seed(configMaps, { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { color: 'red' } });
  await objects.configMap('default', 'web', 300);
  rig.server.change(configMaps, 'default/web', (configMap) => ({ ...configMap, data: { color: 'blue' } }));
  noteRollback();
  expect((await objects.configMap('default', 'web', 300))?.data).toEqual({ color: 'blue' });
});

test('the disk pressure of a test does not keep pods from returning', async () => {
  const { diskBytes } = rig.free;
  rig.free.diskBytes = 0;
  await rig.until('the pod is evicted', () => rig.pod('web')?.status?.phase === 'Failed');
  await finish(rollback().holdStarts());
  rig.free.diskBytes = diskBytes;
  rig.run('returning');
  noteRollback();
  await finish(rollback().releaseStarts(bootPlan()));
  await rig.advanceSeconds(3);
  expect(rig.isReady('returning')).toBe(true);
});
