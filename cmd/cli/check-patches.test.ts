import { checkKubeadmPatches, patchedFields } from './check-patches.ts';

const kind = 'KubeletConfiguration';
const kubeadmPatches = [{ kind, node: 'm-k8s', fields: { maxPods: 50 } }];

test('patches apply to a kubeadm cluster without a warning', () => {
  expect(checkKubeadmPatches({ kubeadmPatches })).toEqual([]);
  expect(patchedFields({ kubeadmPatches }, kind)).toMatchObject({ maxPods: 50 });
});

test('a quick cluster warns about patches if it has any', () => {
  expect(checkKubeadmPatches({ quick: true })).toEqual([]);
  expect(checkKubeadmPatches({ quick: true, kubeadmPatches })).toEqual([
    expect.stringContaining('does not use kubeadm'),
  ]);
  expect(patchedFields({ quick: true, kubeadmPatches }, kind)).toEqual({});
});
