import { afterEach, expect, test } from '@jest/globals';
import { makeRig, type Rig } from '../testing/fixture.ts';
import { lastLogLine } from './health.ts';

let rig: Rig;
afterEach(() => rig.remove());

test('the last words of a component are those of its newest container that spoke', async () => {
  rig = makeRig();
  const pod = '/var/log/pods/kube-system_kube-apiserver-m-k8s_1/kube-apiserver';
  expect(await lastLogLine(rig.files, 'kube-apiserver')).toBeUndefined();
  await rig.files.write(`${pod}/2.log`, '2026-12-20T18:28:45.6Z stderr F older\n');
  await rig.files.write(
    `${pod}/10.log`,
    "2026-12-20T18:28:45.6Z stderr F a\n2026-12-20T18:28:46Z stderr F error: unknown option '--b'\n",
  );
  await rig.files.write(`${pod}/11.log`, '');
  expect(await lastLogLine(rig.files, 'kube-apiserver')).toBe("error: unknown option '--b'");
  expect(await lastLogLine(rig.files, 'etcd')).toBeUndefined();
});
