import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { pathOnDisk } from '../model/state/node-disk.ts';
import { splitControlPlane } from './0014-all-in-one.ts';

const manifest = path.join(__dirname, '../../kubeadm/upgrade/testdata/all-in-one/2.5.0.yaml');

test("a disk gets a manifest for each component, and its kubeadm configuration keeps etcd's one member", async () => {
  const disk = temporaryDirectory('all-in-one-');
  const manifests = pathOnDisk(disk, '/etc/kubernetes/manifests');
  const config = pathOnDisk(disk, '/etc/kubernetes/kubeadm-config.yaml');
  cpSync(manifest, path.join(manifests, 'kube-apiserver.yaml'));
  writeFileSync(config, 'featureGates:\n  AllInOne: true\n');
  await splitControlPlane.migrateDisk?.(disk);
  expect(readdirSync(manifests)).toEqual([
    'kube-apiserver.yaml',
    'kube-controller-manager.yaml',
    'kube-scheduler.yaml',
  ]);
  expect(readFileSync(path.join(manifests, 'kube-apiserver.yaml'), 'utf8')).not.toContain('all-in-one');
  expect(readFileSync(config, 'utf8')).toBe('featureGates:\n  SingleEtcdMember: true\n');
});

test('nothing is written through a symbolic link on the disk', async () => {
  const disk = temporaryDirectory('all-in-one-');
  const outside = temporaryDirectory('outside-');
  cpSync(manifest, path.join(outside, 'kube-apiserver.yaml'));
  mkdirSync(pathOnDisk(disk, '/etc/kubernetes'), { recursive: true });
  symlinkSync(outside, pathOnDisk(disk, '/etc/kubernetes/manifests'));
  await splitControlPlane.migrateDisk?.(disk);
  expect(readdirSync(outside)).toEqual(['kube-apiserver.yaml']);
});
