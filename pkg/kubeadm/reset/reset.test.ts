import { mkdirSync, symlinkSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import { completeReset } from '../config/defaults.ts';
import type { ShellResult } from '../../base/persistent-shell.ts';
import { runPhases } from '../phases/phase.ts';
import { makeRig, type Rig } from '../testing/fixture.ts';
import { resetPhases } from './reset-phases.ts';

const own = '/etc/cni/net.d/10-coxswain.conflist';
let rig: Rig;
afterEach(() => rig.remove());

/** A node with a disk that is somebody's, mounted for a pod, and programs that answer as `busy` has it. */
function node({ busy = false } = {}): { readonly mounts: string[]; readonly ran: string[] } {
  const mounts: string[] = [];
  const ran: string[] = [];
  const answer = (code: number, stdout = '', stderr = ''): Promise<ShellResult> =>
    Promise.resolve({ code, stdout, stderr });
  rig = makeRig({
    run: (program, args) => {
      ran.push([program, ...args].join(' '));
      if (program === 'findmnt')
        return answer(0, ['/', ...mounts].map((row) => row.replaceAll(' ', '\\x20')).join('\n'));
      if (program !== 'umount') return answer(0);
      if (busy) return answer(32, '', 'target is busy');
      mounts.splice(mounts.indexOf(args.at(-1) ?? ''), 1);
      return answer(0);
    },
  });
  return { mounts, ran };
}

function reset(): Promise<void> {
  const context = { ...rig.context, reset: completeReset({}), ignoredChecks: new Set<string>() };
  return runPhases(resetPhases, context, { only: ['cleanup-node'] });
}

test('the pod network of kubeadm goes with its bridge; those of Podman and nerdctl stay', async () => {
  const { ran } = node();
  await rig.files.write(own, '{}');
  await rig.files.write('/etc/cni/net.d/87-podman-bridge.conflist', '{}');
  await reset();
  expect(await rig.files.list('/etc/cni/net.d')).toEqual(['87-podman-bridge.conflist']);
  expect(ran.splice(0)).toContain('ip link delete cni0');
  // A bridge of that name is now another program's.
  await reset();
  expect(ran.join()).not.toContain('ip link');
});

test('volumes are unmounted where a linked /var/lib/kubelet really lies', async () => {
  const { mounts } = node();
  const disk = rig.files.resolve('/data/kubelet');
  mkdirSync(disk, { recursive: true });
  mkdirSync(rig.files.resolve('/var/lib'), { recursive: true });
  symlinkSync(disk, rig.files.resolve('/var/lib/kubelet'));
  await rig.files.write('/data/kubelet/pods/1/own', '');
  mounts.push(`${disk}/pods/1/holiday photos`);
  await reset();
  expect([mounts, await rig.files.list('/data/kubelet')]).toEqual([[], []]);
});

test('what stays mounted is an error, and nothing in it is deleted', async () => {
  const { mounts } = node({ busy: true });
  await rig.files.write('/var/lib/kubelet/pods/1/photos/1.jpg', 'the only copy');
  mounts.push(rig.files.resolve('/var/lib/kubelet/pods/1/photos'));
  await expect(reset()).rejects.toThrow('the contents of /var/lib/kubelet are not deleted');
  expect(rig.lines.join('\n')).toContain('target is busy');
  expect(await rig.files.read('/var/lib/kubelet/pods/1/photos/1.jpg')).toBe('the only copy');
});

test('says that pods may still run when the container runtime does not answer', async () => {
  const answer = { code: 1, stdout: '', stderr: 'connection refused' };
  rig = makeRig({
    run: (program) => Promise.resolve(program === 'ctr' ? answer : { code: 0, stdout: '', stderr: '' }),
  });
  await reset();
  expect(rig.lines.join('\n')).toContain('which may still run: connection refused');
});

test('a file system among the certificates is found before anything is deleted', async () => {
  const { mounts, ran } = node();
  await rig.files.write('/etc/kubernetes/pki/archive/old.key', '');
  await rig.files.write('/etc/kubernetes/admin.conf', '');
  mounts.push(rig.files.resolve('/etc/kubernetes/pki/archive'));
  await expect(reset()).rejects.toThrow('file systems are mounted there');
  expect([rig.files.exists('/etc/kubernetes/admin.conf'), ran.length]).toEqual([true, 1]);
});

test("etcd's data goes only where kubeadm ran it, also when a reset was interrupted", async () => {
  node();
  await rig.files.write('/var/lib/etcd/default/member', 'of an external etcd');
  await reset();
  expect(rig.files.exists('/var/lib/etcd/default/member')).toBe(true);
  const pod = { spec: { volumes: [{ name: 'etcd-data', hostPath: { path: '/data/etcd' } }] } };
  await rig.files.write('/etc/kubernetes/manifests/etcd.yaml', JSON.stringify(pod));
  await rig.files.write('/data/etcd/member', '');
  const stopped = {
    ...rig.context.host,
    processes: () => {
      throw new Error('killed');
    },
  };
  const context = { ...rig.context, host: stopped, reset: completeReset({}), ignoredChecks: new Set<string>() };
  await expect(runPhases(resetPhases, context, { only: ['cleanup-node'] })).rejects.toThrow('killed');
  expect(rig.files.exists('/etc/kubernetes/manifests/etcd.yaml')).toBe(false);
  await reset();
  expect([await rig.files.list('/data/etcd'), await rig.files.list('/etc/kubernetes')]).toEqual([[], ['manifests']]);
});
