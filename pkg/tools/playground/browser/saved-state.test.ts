import { expect, test } from '@jest/globals';
import { storedAt } from '../../../apiserver/contracts/stored-resources.ts';
import type { Snapshot } from '../../../libraries/embedded/core-types.ts';
import { fromSavedState, toSavedState } from './saved-state.ts';

function nodeManagedBy(...managers: readonly string[]): Snapshot {
  const managedFields = managers.map((manager, second) => ({ manager, time: `2026-01-01T00:00:0${second}Z` }));
  const node = { key: { namespace: '', name: 'a' }, object: { metadata: { name: 'a', managedFields } } };
  return fromSavedState({ nowMs: 0, resources: [{ resource: storedAt('', 'nodes'), objects: [node] }] });
}

test('an object that differs from a new cluster only in the order of its managers is omitted', () => {
  const baseline = nodeManagedBy('kube-controller-manager', 'kubelet');
  expect(toSavedState(nodeManagedBy('kubelet', 'kube-controller-manager'), 0, baseline).resources).toEqual([]);
  expect(toSavedState(nodeManagedBy('kubelet', 'kubectl'), 0, baseline).resources).toHaveLength(1);
});
