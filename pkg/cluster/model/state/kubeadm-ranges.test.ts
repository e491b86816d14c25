import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { kubeadmRanges } from './kubeadm-ranges.ts';

const manifest = 'nodes/m-k8s/etc/upper/kubernetes/manifests/kube-controller-manager.yaml';

test.each([
  ['hosts', '', undefined],
  [
    manifest,
    '- --cluster-cidr=10.1.0.0/16,fd01::/56\n- "--service-cluster-ip-range=10.2.0.0/16,fd02::/112"\n',
    { pods: ['10.1.0.0/16', 'fd01::/56'], services: ['10.2.0.0/16', 'fd02::/112'] },
  ],
  [manifest, '- --cluster-cidr=10.1.0.0/16;x\n', { pods: ['172.16.0.0/16'], services: ['10.96.0.0/12'] }],
])('the ranges of a cluster with the file %s (%#)', (name, content, ranges) => {
  const root = temporaryDirectory('ranges-');
  mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
  writeFileSync(path.join(root, name), content);
  expect(kubeadmRanges(root, 'm-k8s')).toEqual(ranges);
});
