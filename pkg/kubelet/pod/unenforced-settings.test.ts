import { webPod } from '../testing/web-pod.ts';
import { unenforcedSettings, type NodeAbilities } from './unenforced-settings.ts';

function warnings(abilities: NodeAbilities, container: object, securityContext?: object): readonly string[] {
  const pod = webPod({ securityContext, initContainers: [{ name: 'init', ...container }] });
  return unenforcedSettings(pod, abilities).map(({ reason, message }) => `${reason}: ${message.split(':')[0]}`);
}

test('a limit warns only if the node does not enforce it', () => {
  const limited = { resources: { limits: { cpu: '1', memory: '1Gi' } } };
  expect(warnings({ unenforcedLimits: ['cpu'] }, limited)).toEqual(['LimitsNotEnforced: CPU limits are not enforced']);
  expect(warnings({ unenforcedLimits: ['cpu'] }, { resources: { requests: { cpu: '1' } } })).toEqual([]);
  expect(warnings({ unenforcedLimits: ['memory'] }, limited)).toEqual([
    'LimitsNotEnforced: Memory limits are not enforced',
  ]);
  expect(warnings({ unenforcedLimits: [] }, limited)).toEqual([]);
});

test("a warning explains why the sandbox of a pod with an ID beyond the node's range fails", () => {
  const context = { runAsUser: 1000, fsGroup: 100_000 };
  expect(warnings({ unenforcedLimits: [], mappedIds: 65_537 }, {}, context)).toEqual([
    'UserIDsNotMapped: Cannot use the ID 100000',
  ]);
  expect(warnings({ unenforcedLimits: [] }, {}, context)).toEqual([]);
});

test('every pod warns on a node with a single ID, because its entry point may switch users', () => {
  expect(warnings({ unenforcedLimits: [], mappedIds: 1 }, {})).toEqual([
    'UserIDsNotMapped: A program that switches users fails',
  ]);
  expect(warnings({ unenforcedLimits: [], mappedIds: 1, substitutesRoot: true }, {})).toEqual([
    expect.stringContaining('stays root'),
  ]);
  expect(warnings({ unenforcedLimits: [], mappedIds: 65_537 }, {})).toEqual([]);
});
