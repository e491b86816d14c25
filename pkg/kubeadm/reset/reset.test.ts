import { mkdirSync, symlinkSync } from 'node:fs';
import { afterEach, expect, test } from '@jest/globals';
import { completeReset } from '../config/defaults.ts';
import type { ShellResult } from '../../base/shell/persistent-shell.ts';
import { runPhases } from '../phases/phase.ts';
import { createFixture, type NodeFixture } from '../testing/fixture.ts';
import { resetPhases } from './reset-phases.ts';

let fixture: NodeFixture;
afterEach(() => fixture.remove());

/** Returns a node with a user's disk mounted for a pod. With `busy`, unmounting fails. */
function node({ busy = false } = {}): { readonly mounts: string[]; readonly ran: string[] } {
  const mounts: string[] = [];
  const ran: string[] = [];
  const reply = (code: number, stdout = '', stderr = ''): Promise<ShellResult> =>
    Promise.resolve({ code, stdout, stderr });
  fixture = createFixture({
    run: (program, args) => {
      ran.push([program, ...args].join(' '));
      if (program === 'findmnt')
        return reply(0, ['/', ...mounts].map((row) => row.replaceAll(' ', '\\x20')).join('\n'));
      if (program !== 'umount') return reply(0);
      if (busy) return reply(32, '', 'target is busy');
      mounts.splice(mounts.indexOf(args.at(-1) ?? ''), 1);
      return reply(0);
    },
  });
  return { mounts, ran };
}

function reset(): Promise<void> {
  const context = { ...fixture.context, reset: completeReset({}), ignoredChecks: new Set<string>() };
  return runPhases(resetPhases, context, { only: ['cleanup-node'] });
}

test.each(['coxswain', 'kindnet'])("removes the network %s and its bridge, but keeps Podman's", async (name) => {
  const { ran } = node();
  await fixture.files.write(`/etc/cni/net.d/10-${name}.conflist`, '{}');
  await fixture.files.write('/etc/cni/net.d/87-podman-bridge.conflist', '{}');
  await reset();
  expect(await fixture.files.list('/etc/cni/net.d')).toEqual(['87-podman-bridge.conflist']);
  expect(ran.splice(0)).toContain('ip link delete cni0');
  // A bridge with that name now belongs to other software.
  await reset();
  expect(ran.join()).not.toContain('ip link');
});

test('unmounts volumes below the target of a symlinked /var/lib/kubelet', async () => {
  const { mounts } = node();
  const disk = fixture.files.resolve('/data/kubelet');
  mkdirSync(disk, { recursive: true });
  mkdirSync(fixture.files.resolve('/var/lib'), { recursive: true });
  symlinkSync(disk, fixture.files.resolve('/var/lib/kubelet'));
  await fixture.files.write('/data/kubelet/pods/1/own', '');
  mounts.push(`${disk}/pods/1/holiday photos`);
  await reset();
  expect([mounts, await fixture.files.list('/data/kubelet')]).toEqual([[], []]);
});

test('fails if a volume stays mounted, and deletes nothing in it', async () => {
  const { mounts } = node({ busy: true });
  await fixture.files.write('/var/lib/kubelet/pods/1/photos/1.jpg', 'the only copy');
  mounts.push(fixture.files.resolve('/var/lib/kubelet/pods/1/photos'));
  await expect(reset()).rejects.toThrow('the contents of /var/lib/kubelet are not deleted');
  expect(fixture.lines.join('\n')).toContain('target is busy');
  expect(await fixture.files.read('/var/lib/kubelet/pods/1/photos/1.jpg')).toBe('the only copy');
});

test('warns that pods may still run if the container runtime does not respond', async () => {
  const reply = { code: 1, stdout: '', stderr: 'connection refused' };
  fixture = createFixture({
    run: (program) => Promise.resolve(program === 'ctr' ? reply : { code: 0, stdout: '', stderr: '' }),
  });
  await reset();
  expect(fixture.lines.join('\n')).toContain('which may still run: connection refused');
});

test('detects a mount in the certificate directory before deleting anything', async () => {
  const { mounts, ran } = node();
  await fixture.files.write('/etc/kubernetes/pki/archive/old.key', '');
  await fixture.files.write('/etc/kubernetes/admin.conf', '');
  mounts.push(fixture.files.resolve('/etc/kubernetes/pki/archive'));
  await expect(reset()).rejects.toThrow('file systems are mounted there');
  expect([fixture.files.exists('/etc/kubernetes/admin.conf'), ran.length]).toEqual([true, 1]);
});

test("deletes etcd's data only if kubeadm ran etcd, even after an interrupted reset", async () => {
  node();
  await fixture.files.write('/var/lib/etcd/default/member', 'of an external etcd');
  await reset();
  expect(fixture.files.exists('/var/lib/etcd/default/member')).toBe(true);
  const pod = { spec: { volumes: [{ name: 'etcd-data', hostPath: { path: '/data/etcd' } }] } };
  await fixture.files.write('/etc/kubernetes/manifests/etcd.yaml', JSON.stringify(pod));
  await fixture.files.write('/data/etcd/member', '');
  const stopped = {
    ...fixture.context.host,
    processes: () => {
      throw new Error('killed');
    },
  };
  const context = { ...fixture.context, host: stopped, reset: completeReset({}), ignoredChecks: new Set<string>() };
  await expect(runPhases(resetPhases, context, { only: ['cleanup-node'] })).rejects.toThrow('killed');
  expect(fixture.files.exists('/etc/kubernetes/manifests/etcd.yaml')).toBe(false);
  await reset();
  expect([await fixture.files.list('/data/etcd'), await fixture.files.list('/etc/kubernetes')]).toEqual([
    [],
    ['manifests'],
  ]);
});

/** Creates a node whose container `web` gets a task before each of this many deletions. Returns its containers. */
function nodeWithStartingContainer(refusals: number): Set<string> {
  const containers = new Set(['web']);
  fixture = createFixture({
    run: async (_program, args) => {
      const command = args.join(' ');
      if (command.includes('containers list')) return { code: 0, stdout: 'web\n', stderr: '' };
      if (command.endsWith('containers delete web')) {
        if (refusals-- > 0) return { code: 1, stdout: '', stderr: 'cannot delete a non stopped container' };
        containers.delete('web');
      }
      return { code: 0, stdout: '', stderr: '' };
    },
  });
  return containers;
}

test('removes a container that was starting when the kubelet stopped', async () => {
  const containers = nodeWithStartingContainer(1);
  await reset();
  expect([...containers]).toEqual([]);
  expect(fixture.lines.join('\n')).not.toContain('WARNING');
});

test('warns about a container that it cannot remove', async () => {
  nodeWithStartingContainer(Infinity);
  await reset();
  expect(fixture.lines.join('\n')).toContain('failed to remove the container web, which may still run: cannot delete');
});
