import { formatVersionFor, type SavedTraits } from './cluster-file.ts';

const quick: SavedTraits = { kubernetesVersion: '1.36', isQuick: true, hasKindNames: false, hasOwnAddresses: false };

test.each<[string, Partial<SavedTraits>, number]>([
  ['a quick cluster', {}, 2],
  ['another Kubernetes version', { kubernetesVersion: '1.35' }, 3],
  ['another node network', { hasOwnAddresses: true }, 4],
  ["kind's node names", { hasKindNames: true, hasOwnAddresses: true }, 5],
  ['a kubeadm cluster', { isQuick: false }, 5],
])('a snapshot of %s gets the version of the first release that restores it whole', (_, traits, version) => {
  expect(formatVersionFor({ ...quick, ...traits })).toBe(version);
});
