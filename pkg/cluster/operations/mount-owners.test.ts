import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { mountOwnersNotice } from './mount-owners.ts';

const mounts = [{ hostPath: temporaryDirectory('mount-'), nodePath: '/src', readOnly: false }];

test("a rootless cluster says who owns the user's directory, and what a pod needs", () => {
  expect(mountOwnersNotice({ driver: 'namespaces', mounts }, () => true)).toMatch(
    /\/src belong to root[^]*runAsUser: 0/,
  );
});

test('a cluster that keeps the owners, or mounts only files, has no notice', () => {
  const file = { hostPath: __filename, nodePath: '/audit.yaml', readOnly: true };
  expect(mountOwnersNotice({ driver: 'namespaces', mounts }, () => false)).toBeUndefined();
  expect(mountOwnersNotice({ driver: 'namespaces', mounts: [file] }, () => true)).toBeUndefined();
});
