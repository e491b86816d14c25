import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { deviceTaintRulesIn, pods, resourceClaims, resourceSlices } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { DeviceTaint, DeviceToleration, ResourceClaim, ResourceSlice } from '../../generated/types/resource-v1.ts';
import type { DeviceTaintRule, DeviceTaintRuleSpec } from '../../generated/types/resource-v1beta2.ts';
import { kinds } from '../../generated/schema.ts';
import { type ControllerRig, withFeatures, withRig } from '../testing/rig.ts';
import { deviceTaintEvictionController } from './device-taint-eviction-controller.ts';

const deviceTaintRules = deviceTaintRulesIn(defaultFeatures);
const driver = 'gpu.com';
const out: DeviceTaint = { key: 'out', effect: 'NoExecute' };

function slice(name: string, generation: number, taints: readonly DeviceTaint[]): ResourceSlice {
  return {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceSlice',
    metadata: { name },
    spec: {
      driver,
      nodeName: 'n',
      pool: { name: 'n', generation, resourceSliceCount: 1 },
      devices: [{ name: 'a', taints }, { name: 'b' }],
    },
  } as unknown as ResourceSlice;
}

/** Creates a pod whose claim is allocated this device. */
function user(rig: ControllerRig, name: string, device: string, tolerations: readonly DeviceToleration[] = []): void {
  rig.server.seed(pods, {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'x', name },
    spec: { containers: [], nodeName: 'n', resourceClaims: [{ name: 'gpu', resourceClaimName: name }] },
    status: { phase: 'Running' },
  } as unknown as Pod);
  rig.server.seed(resourceClaims, {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceClaim',
    metadata: { namespace: 'x', name },
    spec: {},
    status: {
      allocation: { devices: { results: [{ request: 'r', driver, pool: 'n', device, tolerations }] } },
      reservedFor: [{ resource: 'pods', name, uid: rig.server.get(pods, `x/${name}`)?.metadata.uid }],
    },
  } as unknown as ResourceClaim);
}

const isEvicted = (rig: ControllerRig, name: string): boolean =>
  rig.server.get(pods, `x/${name}`)?.metadata.deletionTimestamp !== undefined;
const tolerating = (tolerationSeconds?: number): readonly DeviceToleration[] => [
  { operator: 'Exists', ...(tolerationSeconds === undefined ? {} : { tolerationSeconds }) },
];

test('evicts pods from a tainted device unless their claim tolerates the taint', async () => {
  await withRig([deviceTaintEvictionController(false)], async (rig) => {
    rig.server.seed(resourceSlices, slice('one', 1, []));
    user(rig, 'never', 'a', tolerating());
    user(rig, 'later', 'a', tolerating(3600));
    user(rig, 'elsewhere', 'b');
    user(rig, 'now', 'a');
    user(rig, 'expired', 'a', tolerating(300));
    const tenMinutesAgo = new Date(rig.clock.nowMs() - 600_000).toISOString();
    rig.server.change(resourceSlices, 'one', () =>
      slice('one', 1, [
        { ...out, timeAdded: tenMinutesAgo },
        { key: 'full', effect: 'NoSchedule' },
      ]),
    );
    await rig.until('both are evicted', () => isEvicted(rig, 'now') && isEvicted(rig, 'expired'));
    expect(rig.server.get(pods, 'x/now')?.status.conditions).toContainEqual(
      expect.objectContaining({
        type: 'DisruptionTarget',
        status: 'True',
        reason: 'DeletionByDeviceTaintManager',
        message: 'Device Taint manager: deleting due to NoExecute taint',
      }),
    );
    expect(['never', 'later', 'elsewhere'].filter((name) => isEvicted(rig, name))).toEqual([]);
    await rig.until('the events', () => rig.events().length === 2);
    expect(rig.events()).toEqual(Array(2).fill('DeviceTaintManagerEviction: Marking for deletion'));
  });
});

test("does not evict a pod if the pool's latest generation has no taint", async () => {
  await withRig([deviceTaintEvictionController(false)], async (rig) => {
    rig.server.seed(resourceSlices, slice('one', 1, []));
    user(rig, 'stays', 'a', tolerating(3600));
    user(rig, 'goes', 'a');
    rig.server.change(resourceSlices, 'one', () => slice('one', 1, [out]));
    await rig.until('the other one is evicted', () => isEvicted(rig, 'goes'));
    rig.server.seed(resourceSlices, slice('two', 2, []));
    await rig.until('the event', () => rig.events().includes('DeviceTaintManagerEviction: Cancelling deletion'));
    expect(isEvicted(rig, 'stays')).toBe(false);
  });
});

test.each([
  ['1.36', false],
  ['1.37', true],
] as const)('in %s, a taint on the device of an extended resource evicts its pod: %s', async (version, expected) => {
  await withRig([withFeatures(featuresOfVersion(version), deviceTaintEvictionController(false))], async (rig) => {
    user(rig, 'extended', 'a');
    const extendedResourceClaimStatus = { resourceClaimName: 'extended', requestMappings: [] };
    rig.server.change(pods, 'x/extended', (old) => ({
      ...old,
      spec: { ...old.spec, resourceClaims: [] },
      status: { ...old.status, extendedResourceClaimStatus },
    }));
    user(rig, 'claimed', 'a');
    rig.server.seed(resourceSlices, slice('one', 1, [out]));
    await rig.until('the evictions', () => isEvicted(rig, 'claimed') && (!expected || isEvicted(rig, 'extended')));
    expect(isEvicted(rig, 'extended')).toBe(expected);
  });
});

describe('DeviceTaintRules', () => {
  const served = kinds.filter(({ kind, version }) => kind === 'DeviceTaintRule' && version === 'v1beta2');
  const withRules = (body: (rig: ControllerRig) => Promise<void>): Promise<void> =>
    withRig([deviceTaintEvictionController(true)], body, served);
  const rule = (rig: ControllerRig, name: string, effect: 'NoExecute' | 'None', device?: string): void => {
    const spec: DeviceTaintRuleSpec = {
      deviceSelector: { driver, ...(device === undefined ? {} : { device }) },
      taint: { key: name, effect, timeAdded: new Date(rig.clock.nowMs()).toISOString() },
    };
    rig.server.seed(deviceTaintRules, {
      apiVersion: 'resource.k8s.io/v1beta2',
      kind: 'DeviceTaintRule',
      metadata: { name },
      spec,
    } as unknown as DeviceTaintRule);
  };
  const condition = (rig: ControllerRig, name: string): unknown => {
    const [found] = rig.server.get(deviceTaintRules, name)?.status?.conditions ?? [];
    return found && `${found.type}=${found.status} ${found.reason}: ${found.message}`;
  };

  test('a rule evicts the pods of the devices that it selects', async () => {
    await withRules(async (rig) => {
      rig.server.seed(resourceSlices, slice('one', 1, []));
      user(rig, 'goes', 'a');
      user(rig, 'later', 'a', tolerating(3600));
      user(rig, 'stays', 'b');
      rule(rig, 'broken', 'NoExecute', 'a');
      await rig.until('the pod is evicted', () => isEvicted(rig, 'goes'));
      await rig.until('the status', () => condition(rig, 'broken') !== undefined);
      expect(['later', 'stays'].filter((name) => isEvicted(rig, name))).toEqual([]);
      expect(condition(rig, 'broken')).toMatch(
        /^EvictionInProgress=True PodsPendingEviction: (1 pod needs|2 pods need) to be evicted in 1 namespace\./,
      );
    });
  });

  test('a rule without effect reports what it would do', async () => {
    await withRules(async (rig) => {
      rig.server.seed(resourceSlices, slice('one', 1, []));
      user(rig, 'p', 'a');
      await rig.until('the claim is there', () => rig.server.get(resourceClaims, 'x/p') !== undefined);
      rule(rig, 'trial', 'None');
      await rig.until('the status', () => condition(rig, 'trial') !== undefined);
      expect(condition(rig, 'trial')).toBe(
        'EvictionInProgress=False NoEffect: 2 published devices selected. 1 allocated device selected. 1 pod would be evicted in 1 namespace if the effect was NoExecute. This information will not be updated again. Recreate the DeviceTaintRule to trigger an update.',
      );
      expect(isEvicted(rig, 'p')).toBe(false);
    });
  });
});
