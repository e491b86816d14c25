import { afterEach, expect, test } from '@jest/globals';
import { createFixture, type NodeFixture } from '../testing/fixture.ts';
import { lastLogLine } from './health.ts';

let fixture: NodeFixture;
afterEach(() => fixture.remove());

test('the last log line of a component comes from its newest container with output', async () => {
  fixture = createFixture();
  const pod = '/var/log/pods/kube-system_kube-apiserver-m-k8s_1/kube-apiserver';
  expect(await lastLogLine(fixture.files, 'kube-apiserver')).toBeUndefined();
  await fixture.files.write(`${pod}/2.log`, '2026-12-20T18:28:45.6Z stderr F older\n');
  await fixture.files.write(
    `${pod}/10.log`,
    "2026-12-20T18:28:45.6Z stderr F a\n2026-12-20T18:28:46Z stderr F error: unknown option '--b'\n",
  );
  await fixture.files.write(`${pod}/11.log`, '');
  expect(await lastLogLine(fixture.files, 'kube-apiserver')).toBe("error: unknown option '--b'");
  expect(await lastLogLine(fixture.files, 'etcd')).toBeUndefined();
});
