import { webPod } from '../testing/web-pod.ts';
import { unenforcedSettings, type NodeAbilities } from './unenforced-settings.ts';

function warnings(abilities: NodeAbilities, container: object, securityContext?: object): readonly string[] {
  const pod = webPod({ securityContext, initContainers: [{ name: 'init', ...container }] });
  return unenforcedSettings(pod, abilities).map(({ reason, message }) => `${reason}: ${message.split(':')[0]}`);
}

test('only CPU limits warn on a node without cgroups', () => {
  const limited = { resources: { limits: { cpu: '1' } } };
  expect(warnings({ hasCgroups: false }, limited)).toEqual(['LimitsNotEnforced: CPU limits are not enforced']);
  expect(warnings({ hasCgroups: false }, { resources: { requests: { cpu: '1' }, limits: { memory: '1Gi' } } })).toEqual(
    [],
  );
  expect(warnings({ hasCgroups: true }, limited)).toEqual([]);
});

test("a warning explains why the sandbox of a pod with an ID beyond the node's range fails", () => {
  const context = { runAsUser: 1000, fsGroup: 100_000 };
  expect(warnings({ hasCgroups: true, mappedIds: 65_537 }, {}, context)).toEqual([
    'UserIDsNotMapped: Cannot use the ID 100000',
  ]);
  expect(warnings({ hasCgroups: true }, {}, context)).toEqual([]);
});

test('every pod warns on a node with a single ID, because its entry point may switch users', () => {
  expect(warnings({ hasCgroups: true, mappedIds: 1 }, {})).toEqual([expect.stringMatching(/^UserIDsNotMapped/)]);
  expect(warnings({ hasCgroups: true, mappedIds: 65_537 }, {})).toEqual([]);
});
