import { errorMessage } from '../../../base/errors.ts';
import { stub } from '../../../base/testing/stub.ts';
import { CriError } from '../../../cri/client/cri-error.ts';
import type { PersistentVolumeClaim } from '../../../generated/types/core-v1.ts';
import { expandClaim } from './expand-claim.ts';

/** The volume has grown to 2Gi, and this node has mounted it with 1Gi. */
async function expandWith(failure: CriError['code'] | undefined, status: object = {}) {
  let claim = stub<PersistentVolumeClaim>({
    metadata: {},
    spec: {},
    status: { capacity: { storage: '1Gi' }, allocatedResourceStatuses: { storage: 'NodeResizePending' }, ...status },
  });
  const objects = {
    claim: async () => claim,
    volume: async () => ({ spec: { capacity: { storage: '2Gi' } } }),
    setClaimStatus: async (updated: PersistentVolumeClaim) => (claim = updated),
  };
  const result = await expandClaim(stub(objects), claim, { nowMs: 0, size: '1Gi' }, async () => {
    if (failure !== undefined) throw new CriError(failure, 'refused');
  }).catch(errorMessage);
  return { result, status: claim.status };
}

const unchanged = { isDone: false, size: '1Gi' };
const expanded = { isDone: true, size: '2Gi' };
const conditions = [{ type: 'Unused' }, { type: 'NodeResizeError', message: 'earlier' }];

test('records the new size, and removes only the conditions of the resize', async () => {
  expect(await expandWith(undefined, { conditions })).toEqual({
    result: expanded,
    status: { capacity: { storage: '2Gi' }, conditions: [{ type: 'Unused' }] },
  });
});

test.each([
  ['outOfRange', 'refused', 'NodeResizeInfeasible', 'failed to expand pvc with refused'],
  ['failed', 'refused', 'NodeResizeInProgress', 'failed to expand pvc with refused'],
  ['unavailable', 'refused', 'NodeResizeInProgress', 'earlier'],
  ['failedPrecondition', unchanged, 'NodeResizeInProgress', 'earlier'],
] as const)("reports the driver's error %s", async (code, result, storage, message) => {
  expect(await expandWith(code, { conditions })).toMatchObject({
    result,
    status: { allocatedResourceStatuses: { storage }, conditions: [{ type: 'Unused' }, { message }] },
  });
});

test.each([
  [undefined, expanded],
  ['failedPrecondition', unchanged],
  ['failed', 'refused'],
] as const)('follows an expansion that another node has completed, with the error %s', async (code, result) => {
  expect(await expandWith(code, { capacity: { storage: '2Gi' } })).toMatchObject({ result });
});
