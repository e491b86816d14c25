import type { Pod } from '../../generated/types/core-v1.ts';
import { containerSecurity } from './security.ts';
import { countMappedIds, unenforcedSettings, type NodeAbilities } from './unenforced-settings.ts';

function warnings(abilities: NodeAbilities, container: object, securityContext?: object): readonly string[] {
  const pod = { spec: { securityContext, containers: [{}], initContainers: [container] } } as unknown as Pod;
  return unenforcedSettings(pod, abilities).map(({ reason, message }) => `${reason}: ${message.split(':')[0]}`);
}

test('limits, but not requests, warn on a node without cgroups', () => {
  const limited = { resources: { limits: { memory: '32Mi' } } };
  expect(warnings({ enforcesLimits: false }, limited)).toEqual([expect.stringMatching(/^LimitsNotEnforced/)]);
  expect(warnings({ enforcesLimits: false }, { resources: { requests: { cpu: '1' } } })).toEqual([]);
  expect(warnings({ enforcesLimits: true }, limited)).toEqual([]);
});

test('IDs warn when the user namespace lacks them', () => {
  const [container, pod] = [{ securityContext: { runAsUser: 1000, runAsNonRoot: true } }, { fsGroup: 100_000 }];
  expect(warnings({ enforcesLimits: true, mappedIds: 1 }, container, pod)).toEqual([
    'UserIDsNotMapped: Cannot apply runAsUser, fsGroup, runAsNonRoot',
  ]);
  expect(warnings({ enforcesLimits: true, mappedIds: 65_537 }, container, pod)).toEqual([
    'UserIDsNotMapped: Cannot apply fsGroup',
  ]);
  expect(warnings({ enforcesLimits: true }, container, pod)).toEqual([]);
});

test('mapped IDs are counted up to the first gap', () => {
  expect(countMappedIds('         0       1000          1\n')).toBe(1);
  expect(countMappedIds('1 100000 65536\n0 1000 1\n70000 300000 5\n')).toBe(65_537);
});

test('every pod warns on a node with a single ID, because its entry point may switch users', () => {
  expect(warnings({ enforcesLimits: true, mappedIds: 1 }, {})).toEqual(['UserIDsNotMapped: Cannot switch users']);
  expect(warnings({ enforcesLimits: true, mappedIds: 65_537 }, {})).toEqual([]);
});

test('a capability that the node lacks is omitted, with a warning', () => {
  const container = {
    name: 'c',
    securityContext: { capabilities: { add: ['NET_ADMIN', 'CAP_SYS_TIME', 'sys_boot'] } },
  };
  const missingCapabilities = ['SYS_BOOT', 'SYS_RESOURCE', 'SYS_TIME'];
  expect(warnings({ enforcesLimits: true, missingCapabilities }, container)).toEqual([
    'CapabilitiesNotAvailable: Cannot add SYS_BOOT, SYS_TIME',
  ]);
  const pod = { metadata: {}, spec: { containers: [container] } } as unknown as Pod;
  const rules = { seccompRoot: '', seccompDefault: false, missingCapabilities };
  const { capabilities } = containerSecurity(pod, container, { uid: 0, username: '' }, rules);
  expect(capabilities?.add_capabilities).toEqual(['NET_ADMIN']);
});
