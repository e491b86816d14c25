import { describeWith, namespacesDriver, rootUser } from '../../../pkg/base/testing/host-features.ts';
import { testDataSafety } from './data-safety.ts';

describeWith(rootUser, namespacesDriver)('a kind cluster of root', () => {
  testDataSafety({
    isRootless: false,
    create: ['kind', 'create', 'cluster', '--name=dev'],
    volumeRoot: '/var/local-path-provisioner',
    hasKubeadm: true,
  });
});
