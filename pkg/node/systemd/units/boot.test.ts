import { readdirSync } from 'node:fs';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { type NodeFixture, nodeWith } from '../testing/node-fixture.ts';
import { prepareServices } from './boot.ts';

function startedServices({ root, scripts }: NodeFixture): readonly string[] {
  const units = ['containerd', 'kubelet'].map((name) => ({ name, text: '' }));
  return prepareServices(root, scripts, units).slice(1);
}

test("a symbolic link on the node does not lead to the host's files", () => {
  const hostDirectory = temporaryDirectory('host-');
  const node = nodeWith();
  node.root.link(hostDirectory, '/etc/systemd');
  node.root.link(`../../../../../../../..${hostDirectory}`, '/usr/lib');
  expect(startedServices(node)).toEqual(['containerd', 'kubelet']);
  expect(readdirSync(hostDirectory)).toEqual([]);
});

test('a unit that cannot be read does not stop the others', () => {
  const node = nodeWith({ '/etc/systemd/system/containerd.service.d/huge.conf': '#'.repeat(2 ** 21) });
  expect(startedServices(node)).toEqual(['kubelet']);
  expect(node.root.read('/var/log/containerd.log')).toContain('huge.conf is larger than');
});

test('a unit that cannot be installed does not stop the others', () => {
  const node = nodeWith();
  node.root.link('kubelet.service.d', '/usr/lib/systemd/system/kubelet.service.d');
  expect(startedServices(node)).toEqual(['containerd']);
  expect(node.root.read('/run/services/kubelet/obstacle')).toContain('too many levels of symbolic links');
});
