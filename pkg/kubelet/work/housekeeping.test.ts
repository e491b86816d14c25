import { appendFileSync, readFileSync } from 'node:fs';
import { pods } from '../../client/resources.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

const minute = 60;

test('an image that no container has used for imageMaximumGCAge is removed, even if the disk is not full', async () => {
  const rig = new KubeletRig();
  rig.settings = { imageMaximumGCAge: '30m' };
  await rig.start();
  rig.run('old', { containers: [{ name: 'old', image: 'old:1' }] });
  rig.run('web', { containers: [{ name: 'web', image: 'web:1' }] });
  await rig.until('both are ready', () => rig.isReady('old') && rig.isReady('web'));
  await rig.advanceSeconds(6 * minute);
  await rig.delete('old');
  await rig.advanceSeconds(20 * minute);
  expect(await rig.runtime.listImages()).toHaveLength(2);
  await rig.advanceSeconds(20 * minute);
  expect((await rig.runtime.listImages()).flatMap(({ tags }) => tags)).toEqual(['docker.io/library/web:1']);
  await rig.end();
});

test('a kubelet that starts on a full disk removes unused images before any pod', async () => {
  const rig = new KubeletRig();
  await rig.prepare();
  await rig.runtime.imageStatus('old:1');
  let images = 1;
  Object.defineProperty(rig.free, 'diskBytes', { get: () => (images > 0 ? 2 ** 30 : 2 ** 35) });
  const { removeImage } = rig.runtime;
  rig.runtime.removeImage = async (name) => {
    images--;
    return removeImage.call(rig.runtime, name);
  };
  rig.startKubelet();
  await rig.until('the image is removed', () => images === 0);
  expect(await rig.runtime.listImages()).toEqual([]);
  expect(rig.events.filter((event) => event.startsWith('Evicted'))).toEqual([]);
  await rig.end();
});

test('an orphaned pod that cannot be stopped does not block the removal of others', async () => {
  const rig = new KubeletRig();
  await rig.start();
  for (const name of ['stuck', 'gone']) {
    rig.run(name, { containers: [{ name, image: 'busybox:1' }] });
    await rig.until('it is ready', () => rig.isReady(name));
  }
  await rig.stopKubelet();
  for (const name of ['stuck', 'gone']) rig.server.remove(pods, `default/${name}`);
  const stuck = rig.runtime.named('stuck')[0]?.id;
  const { stopContainer } = rig.runtime;
  rig.runtime.stopContainer = async (id, ...more) =>
    id === stuck ? Promise.reject(new Error('its shim is gone')) : stopContainer.call(rig.runtime, id, ...more);
  rig.startKubelet();
  await rig.until('the other one is removed', () => rig.runtime.named('gone').length === 0);
  expect(rig.runtime.named('stuck')).toHaveLength(1);
  await rig.end();
});

test('an orphaned pod that stops slowly does not block other removals or log rotation', async () => {
  const rig = new KubeletRig();
  rig.settings = { containerLogMaxSize: '10' };
  await rig.start();
  for (const name of ['slow', 'gone', 'web']) {
    rig.run(name, { containers: [{ name, image: 'busybox:1' }], terminationGracePeriodSeconds: 600 });
    await rig.until('it is ready', () => rig.isReady(name));
  }
  await rig.stopKubelet();
  for (const name of ['slow', 'gone']) rig.server.remove(pods, `default/${name}`);
  rig.runtime.busy.add('slow');
  rig.startKubelet();
  await rig.advanceSeconds(10);
  const log = rig.runtime.named('web')[0]?.logPath ?? '';
  appendFileSync(log, 'longer than ten bytes');
  await rig.advanceSeconds(20);
  expect(rig.runtime.named('gone')).toHaveLength(0);
  expect(readFileSync(log, 'utf8')).toBe('');
  rig.runtime.exit('slow', 0);
  await rig.until('the slow one is removed, too', () => rig.runtime.named('slow').length === 0);
  await rig.end();
});
