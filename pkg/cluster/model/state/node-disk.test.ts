import { pathOnDisk } from './node-disk.ts';

test.each([
  ['/etc', '/node/etc/upper'],
  ['/etc/kubernetes/pki', '/node/etc/upper/kubernetes/pki'],
  ['/opt/cni/bin/flannel', '/node/cni/upper/flannel'],
  ['/var/lib/kubelet', '/node/var-lib/kubelet'],
  ['/var/library', '/node/disk/%/upper/var/library'],
])('a disk stores %s at %s', (file, stored) => {
  expect(pathOnDisk('/node', file)).toBe(stored);
});
