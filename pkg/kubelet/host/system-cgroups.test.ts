import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { SystemCgroups } from './system-cgroups.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('proc-');
});

function runs(pid: string, comm: string, cgroup: string): void {
  mkdirSync(path.join(directory, pid), { recursive: true });
  writeFileSync(path.join(directory, pid, 'comm'), `${comm}\n`);
  writeFileSync(path.join(directory, pid, 'cgroup'), cgroup);
}

test('finds the kubelet and runtime cgroups with v1 and v2, even after a runtime restart', () => {
  const cgroups = new SystemCgroups('unix:///run/containerd/containerd.sock', directory);
  runs('self', 'kubelet', '9:cpu:/a\n4:memory:/system.slice/kubelet.service\n0::/b\n');
  runs('70', 'containerd-shim', '0::/system.slice/containerd.service\n');
  expect(cgroups.names()).toEqual({ kubelet: '/system.slice/kubelet.service' });
  runs('80', 'containerd', '0::/system.slice/containerd.service\n');
  expect(cgroups.names().runtime).toBe('/system.slice/containerd.service');
  runs('80', 'bash', '0::/user.slice\n');
  runs('90', 'containerd', '0::/runtime\n');
  expect(cgroups.names().runtime).toBe('/runtime');
  runs('90', 'containerd', '0::/\n');
  expect(cgroups.names()).toEqual({ kubelet: '/system.slice/kubelet.service' });
});
