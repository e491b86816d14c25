import { describeWith, namespacesDriver, rootUser } from '../../../pkg/base/testing/host-features.ts';
import { testDataSafety } from '../safety/data-safety.ts';

// Only root can act as two other users.
describeWith(rootUser, namespacesDriver)('a quick cluster of an ordinary user', () => {
  testDataSafety({
    isRootless: true,
    create: ['create', 'dev', '--quick', '--driver=namespaces'],
    volumeRoot: '/var/lib/coxswain/volumes',
    hasKubeadm: false,
  });
});
