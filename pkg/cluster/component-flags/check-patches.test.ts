import { checkKubeadmPatches, patchedFields } from './check-patches.ts';

const kind = 'KubeletConfiguration';
const kubeadmPatches = [{ kind, node: 'm-k8s', fields: { maxPods: 50 } }];

test('patches apply to a kubeadm cluster without a warning', () => {
  expect(checkKubeadmPatches({ kubeadmPatches })).toEqual([]);
  expect(patchedFields({ kubeadmPatches }, kind)).toMatchObject({ maxPods: 50 });
});

test('a quick cluster rejects patches', () => {
  expect(checkKubeadmPatches({ quick: true })).toEqual([]);
  expect(() => checkKubeadmPatches({ quick: true, kubeadmPatches })).toThrow('does not use kubeadm');
});
