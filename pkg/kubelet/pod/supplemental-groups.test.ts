import { nodes } from '../../client/resources.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';

describe('supplementalGroupsPolicy: Strict', () => {
  let rig: KubeletRig;
  beforeEach(async () => {
    rig = new KubeletRig();
    await rig.prepare();
  });
  afterEach(async () => rig.end());

  const securityContext = {
    runAsUser: 1000,
    runAsGroup: 3000,
    fsGroup: 2000,
    supplementalGroups: [4000],
    supplementalGroupsPolicy: 'Strict',
  } as const;

  test('is passed to a runtime that supports it, and the status reports the groups', async () => {
    // The previous kubelet ran with an older runtime.
    rig.startKubelet();
    await rig.until('the node is known', () => rig.server.get(nodes, 'w1') !== undefined);
    await rig.stopKubelet();
    rig.runtime.supplementalGroupsPolicy = true;
    rig.startKubelet();
    await rig.until(
      'the node tells what its runtime can do',
      () => rig.server.get(nodes, 'w1')?.status.features?.supplementalGroupsPolicy === true,
    );
    rig.run('strict', { securityContext });
    await rig.until('it runs', () => rig.isReady('strict'));
    const wanted = { supplemental_groups: [2000, 4000], supplemental_groups_policy: 'Strict' };
    expect(rig.runtime.sandboxConfigs.at(-1)?.linux.security_context).toMatchObject(wanted);
    expect(rig.runtime.named('strict')[0]?.config.linux.security_context).toMatchObject(wanted);
    expect(rig.pod('strict')?.status?.containerStatuses?.[0]?.user).toEqual({
      linux: { uid: 1000, gid: 3000, supplementalGroups: [3000, 2000, 4000] },
    });
  });

  test('is rejected if the runtime does not support it', async () => {
    rig.startKubelet();
    rig.run('strict', { securityContext });
    await rig.until('it failed', () => rig.pod('strict')?.status?.phase === 'Failed');
    expect(rig.pod('strict')?.status?.reason).toBe('SupplementalGroupsPolicyNotSupported');
  });
});
