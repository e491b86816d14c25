import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { runPods } from '../testing/idempotence/others.ts';
import { events, persistentVolumeClaims, pods, statefulSets } from '../../client/resources.ts';
import { change, remove, type Step } from '../../client/testing/idempotence/steps.ts';
import { runScript } from '../testing/virtual-cluster.ts';

const name = 'statefulset-controller';
const unready = { status: { conditions: [{ type: 'Ready', status: 'False' }] } };
const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'bad' }] } };
const withoutPartition = { updateStrategy: { type: 'RollingUpdate' } };

/** Pods with the image `bad` never start. */
const runGoodPods: Step = (cluster) => {
  const isWaiting = cluster.server
    .all(pods)
    .some(
      ({ metadata, spec, status }) =>
        metadata.deletionTimestamp !== undefined || (status.phase === 'Pending' && spec.containers[0]?.image !== 'bad'),
    );
  if (!isWaiting) return;
  runPods(cluster);
  for (const { metadata, spec } of cluster.server.all(pods)) {
    if (spec.containers[0]?.image === 'bad') change(pods, metadata.name ?? '', unready)(cluster);
  }
};

test('without a partition, a stuck rollout does not spread to a replica that is lost', async () => {
  const { server } = await runScript(name, {
    steps: {
      5: change(statefulSets, 'web', { spec: { replicas: 3, ...withoutPartition } }),
      10: change(statefulSets, 'web', { spec: { template } }),
      20: remove(pods, 'web-0'),
    },
    others: runGoodPods,
  });
  const images = ['web-0', 'web-1', 'web-2'].map(
    (pod) => server.get(pods, `default/${pod}`)?.spec.containers[0]?.image,
  );
  expect(images).toEqual(['web:1', 'web:1', 'bad']);
});

test('a pod that is lost while a scale-down has to wait keeps its claim', async () => {
  const { server } = await runScript(name, {
    steps: {
      5: change(pods, 'web-0', unready),
      10: change(statefulSets, 'web', { spec: { replicas: 1 } }),
      15: remove(pods, 'web-1'),
    },
  });
  expect(server.get(pods, 'default/web-1')).toBeUndefined();
  expect(server.get(persistentVolumeClaims, 'default/data-web-1')?.metadata.name).toBe('data-web-1');
  expect(server.get(persistentVolumeClaims, 'default/data-web-1')?.metadata.ownerReferences).toBeUndefined();
});

test.each([
  ['1.34', 'create'],
  ['1.35', 'Create'],
] as const)('the events of %s start with "%s"', async (version, verb) => {
  const { server } = await runScript(name, { features: featuresOfVersion(version) });
  expect(
    server
      .all(events)
      .map(({ message }) => message)
      .slice(0, 2),
  ).toEqual([
    `${verb} Claim data-web-0 Pod web-0 in StatefulSet web success`,
    `${verb} Pod web-0 in StatefulSet web successful`,
  ]);
});
