import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { pathOnDisk } from '../../model/state/node-disk.ts';
import { arrangeDisk } from './adopt-nodes.ts';
import { addedPaths, type FileChange } from './copy-nodes.ts';

/** Parses the output of `docker diff`. */
function changesOf(...lines: readonly string[]): readonly FileChange[] {
  return lines.map((line) => ({ Kind: 'CAD'.indexOf(line.charAt(0)), Path: line.slice(2) }));
}

test('an added directory is copied whole, and a changed or deleted file of the image not at all', () => {
  const changes = changesOf('C /etc', 'C /etc/passwd', 'D /etc/group', 'A /etc/own', 'A /data', 'A /data/file');
  expect(addedPaths(changes, [])).toEqual(['/etc/own', '/data']);
});

test("the files around a mount are copied without the host's files in it", () => {
  const changes = changesOf('A /srv', 'A /srv/share', 'A /srv/shared-not', 'A /srv/own', 'A /srv/own/file');
  expect(addedPaths(changes, ['/srv/share'])).toEqual(['/srv/shared-not', '/srv/own']);
});

test("the files of a boot are left out, including the user's registry logins", () => {
  const changes = changesOf('A /root/.docker', 'A /root/.docker/config.json', 'A /run/mount', 'A /var/lib/cni/results');
  expect(addedPaths(changes, [])).toEqual([]);
});

test('a node finds the files of its container at the same paths', async () => {
  const work = temporaryDirectory('conversion-');
  const copy = path.join(work, 'copy');
  const disk = path.join(work, 'disk');
  const kept = {
    '/data/file': 'a hostPath volume',
    '/etc/containerd/certs.d/own.example/hosts.toml': 'a mirror of the user',
    '/etc/kubernetes/admin.conf': 'a kubeconfig',
    '/opt/cni/bin/flannel': 'a plugin',
    '/srv/file': 'a file',
    '/tmp/file': 'another hostPath volume',
    '/var/lib/coxswain/volumes/pvc-1/file': 'a volume',
  };
  const files = {
    ...kept,
    '/etc/containerd/certs.d/localhost:5001/hosts.toml': '# Written by Coxswain.\n',
    '/root/notes': 'notes',
    '/var/lib/containerd/blob': 'an image',
    '/var/lib/kubelet/config.yaml': 'maxPods: 20\nresolvConf: /run/systemd/resolve/resolv.conf\n',
  };
  for (const [file, content] of Object.entries(files)) {
    mkdirSync(path.dirname(copy + file), { recursive: true });
    writeFileSync(copy + file, content);
  }
  await arrangeDisk(copy, disk);
  const read = (file: string): string => readFileSync(pathOnDisk(disk, file), 'utf8');
  for (const [file, content] of Object.entries(kept)) expect(read(file)).toBe(content);
  expect(read('/var/lib/root/notes')).toBe('notes');
  expect(read('/var/lib/kubelet/config.yaml')).toBe('maxPods: 20\n');
  expect(readdirSync(pathOnDisk(disk, '/etc/containerd/certs.d'))).toEqual(['own.example']);
  expect(readdirSync(pathOnDisk(disk, '/var/lib'))).not.toContain('containerd');
  expect(statSync(pathOnDisk(disk, '/tmp')).mode & 0o7777).toBe(0o1777);
});
