import { existsSync } from 'node:fs';
import path from 'node:path';
import { stub } from '../base/testing/stub.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';
import { type CsiMethod, type CsiOutcome, ModelCsiDriver } from './testing/model-csi-driver.ts';

jest.setTimeout(240_000);

let rig: KubeletRig;
let driver: ModelCsiDriver;
let resume: (outcome: CsiOutcome) => void;

beforeEach(async () => {
  rig = new KubeletRig();
  driver = new ModelCsiDriver();
  rig.mounter = { below: async (directory) => driver.mountsBelow(directory) };
  await rig.start();
  const { csiDrivers, objects } = rig.kubelet.parts;
  csiDrivers.get = () => driver;
  csiDrivers.need = () => driver;
  objects.csiDriver = async () => stub({ spec: { attachRequired: false, requiresRepublish: true } });
  objects.claim = async () => stub({ metadata: {}, spec: { volumeName: 'pv' }, status: { phase: 'Bound' } });
  objects.volume = async () => stub({ metadata: { name: 'pv' }, spec: { csi: { driver: 'd', volumeHandle: 'h' } } });
});
afterEach(async () => {
  resume('ok');
  await rig.end();
  expect(driver.violations).toEqual([]);
});

function hang(hanging: CsiMethod): void {
  const outcome = new Promise<CsiOutcome>((resolve) => {
    resume = resolve;
  });
  driver.answer = (method) => (method === hanging ? outcome : 'ok');
}

function runPod(): void {
  rig.run('db', {
    containers: [{ name: 'db', image: 'db:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  });
}

test.each([
  ['stage', ['stage', 'unstage']],
  ['publish', ['stage', 'publish', 'unpublish', 'unstage']],
  ['unstage', ['stage', 'publish', 'unpublish', 'unstage']],
] as const)('a pod is deleted while the call to %s its volume hangs', async (method, expected) => {
  hang(method);
  runPod();
  await rig.until('it is ready or blocked', () => rig.isReady('db') || driver.calls.includes(`${method} h`));
  const directory = path.join(rig.directory, 'pods', String(rig.pod('db')?.metadata.uid));
  await rig.delete('db');
  await rig.until('it is gone', () => rig.pod('db') === undefined);
  resume('ok');
  await rig.until('nothing remains', () => driver.calls.includes('unstage h') && !existsSync(directory));
  expect([...new Set(driver.calls)]).toEqual(expected.map((call) => `${call} h`));
  expect(rig.events.filter((event) => event.includes('FailedMount'))).toEqual([]);
});

test('a pod stays until its volume is unpublished', async () => {
  hang('unpublish');
  runPod();
  await rig.until('it is ready', () => rig.isReady('db'));
  await rig.delete('db');
  await rig.until('the driver is called', () => driver.calls.includes('unpublish h'));
  await rig.advanceSeconds(10);
  expect(rig.pod('db')).toBeDefined();
  resume('ok');
  await rig.until('it is gone', () => rig.pod('db') === undefined);
});

test('containers restart while a call to republish their volume hangs', async () => {
  runPod();
  await rig.until('it is ready', () => rig.isReady('db'));
  hang('publish');
  rig.kubelet.parts.workers.volumesChanged(String(rig.pod('db')?.metadata.uid));
  await rig.until('the driver is called', () => driver.busy.has('h'));
  rig.runtime.loseSandboxes();
  await rig.until('it has restarted', () => rig.pod('db')?.status?.containerStatuses?.[0]?.restartCount === 1);
  expect(driver.busy.has('h')).toBe(true);
});
