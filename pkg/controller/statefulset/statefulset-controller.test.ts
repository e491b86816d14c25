import { controllerRevisions, persistentVolumeClaims, pods, statefulSets } from '../../client/resources.ts';
import type { StatefulSet } from '../../generated/types/apps-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { revisionHash, templatePatch } from '../history/revision-data.ts';
import { withRig, type ControllerRig } from '../testing/rig.ts';
import { volumeClaimsOf } from './stateful-pod.ts';
import { statefulSetController } from './statefulset-controller.ts';

const db = (image: string, extra: object = {}): StatefulSet =>
  ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { namespace: 'x', name: 'db' },
    spec: {
      replicas: 3,
      serviceName: 'db',
      selector: { matchLabels: { app: 'db' } },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } },
      podManagementPolicy: 'OrderedReady',
      template: { metadata: { labels: { app: 'db' } }, spec: { containers: [{ name: 'c', image }] } },
      volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: {} }],
      ...extra,
    },
    status: {},
  }) as unknown as StatefulSet;
const shown = (rig: ControllerRig): string =>
  rig.server
    .all(pods)
    .map((pod) => `${pod.metadata.name ?? ''}:${pod.spec.containers[0]?.image ?? ''}`)
    .sort()
    .join(' ');
function ready(rig: ControllerRig): void {
  for (const pod of rig.server.all(pods)) {
    if (pod.status.conditions === undefined)
      rig.server.change(
        pods,
        `x/${pod.metadata.name ?? ''}`,
        (old) => ({ ...old, status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } }) as Pod,
      );
  }
}

test('pods are created in order, updated from the highest ordinal down to the partition, and scaled down in reverse; claims are kept', async () => {
  await withRig([statefulSetController], async (rig) => {
    rig.server.seed(statefulSets, db('v1'));
    await rig.until('the first', () => shown(rig) === 'db-0:v1');
    expect(rig.server.get(pods, 'x/db-0')).toMatchObject({
      metadata: { labels: { 'apps.kubernetes.io/pod-index': '0', 'statefulset.kubernetes.io/pod-name': 'db-0' } },
      spec: {
        hostname: 'db-0',
        subdomain: 'db',
        volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data-db-0' } }],
      },
    });
    ready(rig);
    await rig.until('the second', () => shown(rig) === 'db-0:v1 db-1:v1');
    await rig.until('the third', () => {
      ready(rig);
      return (
        shown(rig) === 'db-0:v1 db-1:v1 db-2:v1' && rig.server.get(statefulSets, 'x/db')?.status.readyReplicas === 3
      );
    });
    rig.server.change(
      statefulSets,
      'x/db',
      (old) =>
        ({
          ...old,
          spec: { ...db('v2').spec, updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 1 } } },
        }) as StatefulSet,
    );
    await rig.until('two updated', () => {
      ready(rig);
      return (
        shown(rig) === 'db-0:v1 db-1:v2 db-2:v2' && rig.server.get(statefulSets, 'x/db')?.status.updatedReplicas === 2
      );
    });
    const { currentRevision, updateRevision } = rig.server.get(statefulSets, 'x/db')?.status ?? {};
    expect(currentRevision).not.toBe(updateRevision);
    rig.server.change(
      statefulSets,
      'x/db',
      (old) =>
        ({
          ...old,
          spec: { ...old.spec, updateStrategy: { type: 'RollingUpdate', rollingUpdate: { partition: 0 } } },
        }) as StatefulSet,
    );
    await rig.until('complete', () => {
      ready(rig);
      return rig.server.get(statefulSets, 'x/db')?.status.currentRevision === updateRevision;
    });
    rig.server.change(statefulSets, 'x/db', (old) => ({ ...old, spec: { ...old.spec, replicas: 1 } }));
    await rig.until('one left', () => shown(rig) === 'db-0:v2');
    expect(rig.server.all(persistentVolumeClaims)).toHaveLength(3);
    expect(
      rig.server
        .all(controllerRevisions)
        .map(({ revision }) => revision)
        .sort(),
    ).toEqual([1, 2]);
    await rig.until('the event', () =>
      rig.events().includes('SuccessfulCreate: Create Pod db-2 in StatefulSet db successful'),
    );
  });
});

test('claims that are deleted with the set, or with the pod when scaling down', async () => {
  await withRig([statefulSetController], async (rig) => {
    const owners = (): string =>
      rig.server
        .all(persistentVolumeClaims)
        .map(
          ({ metadata }) =>
            `${metadata.name ?? ''}:${metadata.ownerReferences?.map(({ kind, name }) => `${kind}/${name}`).join() ?? ''}`,
        )
        .sort()
        .join(' ');
    rig.server.seed(
      statefulSets,
      db('v1', {
        replicas: 2,
        podManagementPolicy: 'Parallel',
        persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete', whenScaled: 'Delete' },
      }),
    );
    await rig.until('owned by the set', () => owners() === 'data-db-0:StatefulSet/db data-db-1:StatefulSet/db');
    rig.server.change(statefulSets, 'x/db', (old) => ({ ...old, spec: { ...old.spec, replicas: 1 } }));
    await rig.until(
      'one deleted with its pod',
      () => owners() === 'data-db-0:StatefulSet/db data-db-1:Pod/db-1' && rig.server.all(pods).length === 1,
    );
  });
});

test('a deleted claim is recreated for a pending pod; a matching pod without an ordinal in its name is not adopted', async () => {
  await withRig([statefulSetController], async (rig) => {
    rig.server.seed(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'x', name: 'other', labels: { app: 'db' } },
      spec: { containers: [] },
      status: {},
    } as unknown as Pod);
    rig.server.seed(statefulSets, db('v1', { replicas: 1 }));
    await rig.until('created', () => rig.server.get(pods, 'x/db-0') !== undefined);
    rig.server.remove(persistentVolumeClaims, 'x/data-db-0');
    await rig.until('recreated', () => rig.server.get(persistentVolumeClaims, 'x/data-db-0') !== undefined);
    expect(rig.server.get(pods, 'x/other')?.metadata.ownerReferences).toBeUndefined();
  });
});

describe('a pending pod whose claim is being deleted', () => {
  async function holdSecondPod(rig: ControllerRig, podManagementPolicy: string): Promise<void> {
    rig.server.seed(statefulSets, db('v1', { replicas: 2, podManagementPolicy }));
    await rig.until('the first pod', () => rig.server.get(pods, 'x/db-0') !== undefined);
    rig.server.change(pods, 'x/db-0', (old) => {
      return { ...old, status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] } } as Pod;
    });
    await rig.until('the second pod', () => rig.server.get(pods, 'x/db-1') !== undefined);
    rig.server.change(pods, 'x/db-1', (old) => ({ ...old, status: { phase: 'Pending' } }) as Pod);
    rig.server.change(persistentVolumeClaims, 'x/data-db-1', (old) => {
      return { ...old, metadata: { ...old.metadata, deletionTimestamp: '2020-01-01T00:00:00Z', finalizers: ['a/b'] } };
    });
    await rig.until('the claim is seen', () => rig.server.get(statefulSets, 'x/db')?.status.replicas === 2);
  }

  test.each(['OrderedReady', 'Parallel'])('is removed by a scale-down, with %s', async (policy) => {
    await withRig([statefulSetController], async (rig) => {
      await holdSecondPod(rig, policy);
      rig.server.change(statefulSets, 'x/db', (old) => ({ ...old, spec: { ...old.spec, replicas: 1 } }));
      await rig.until('scaled down', () => shown(rig) === 'db-0:v1');
    });
  });

  test.each(['OrderedReady', 'Parallel'])('does not keep a lower replica from returning, with %s', async (policy) => {
    await withRig([statefulSetController], async (rig) => {
      await holdSecondPod(rig, policy);
      rig.server.remove(pods, 'x/db-0');
      await rig.until('recreated', () => shown(rig) === 'db-0:v1 db-1:v1');
    });
  });
});

test('a pod that is adopted gets the labels with its name and its ordinal', async () => {
  await withRig([statefulSetController], async (rig) => {
    rig.server.seed(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'x', name: 'db-1', labels: { app: 'db' } },
      spec: { containers: [] },
      status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] },
    } as unknown as Pod);
    rig.server.seed(statefulSets, db('v1', { replicas: 2, podManagementPolicy: 'Parallel' }));
    const labels = (): Readonly<Record<string, string>> => rig.server.get(pods, 'x/db-1')?.metadata.labels ?? {};
    await rig.until('named', () => labels()['statefulset.kubernetes.io/pod-name'] === 'db-1');
    expect(labels()['apps.kubernetes.io/pod-index']).toBe('1');
  });
});

test('Parallel: all pods are created at once', async () => {
  await withRig([statefulSetController], async (rig) => {
    rig.server.seed(statefulSets, db('v1', { podManagementPolicy: 'Parallel' }));
    await rig.until('all', () => shown(rig) === 'db-0:v1 db-1:v1 db-2:v1');
  });
});

test("the hash of a revision is upstream's", () => {
  const template = {
    metadata: { labels: { app: 'x' } },
    spec: {
      containers: [
        {
          name: 'c',
          image: 'registry.k8s.io/pause:3.10',
          imagePullPolicy: 'IfNotPresent',
          resources: {},
          terminationMessagePath: '/dev/termination-log',
          terminationMessagePolicy: 'File',
        },
      ],
      dnsPolicy: 'ClusterFirst',
      restartPolicy: 'Always',
      schedulerName: 'oracle-none',
      securityContext: {},
      terminationGracePeriodSeconds: 30,
    },
  };
  expect(revisionHash(templatePatch(template as never), undefined)).toBe('5dc9d4c658');
});

test('a pod whose update waits for a failed creation still counts as current', async () => {
  await withRig([statefulSetController], async (rig) => {
    const set = (image: string): StatefulSet => db(image, { replicas: 2, podManagementPolicy: 'Parallel' });
    const status = (): StatefulSet['status'] | undefined => rig.server.get(statefulSets, 'x/db')?.status;
    rig.server.seed(statefulSets, set('v1'));
    await rig.until('both exist', () => status()?.replicas === 2);
    rig.server.change(pods, 'x/db-0', (old) => ({ ...old, metadata: { ...old.metadata, labels: {} } }));
    await rig.until('one is released', () => status()?.replicas === 1);
    rig.server.change(statefulSets, 'x/db', (old) => ({ ...old, spec: set('v2').spec }));
    await rig.until('the update is seen', () => status()?.updateRevision !== status()?.currentRevision);
    expect(status()?.currentReplicas).toBe(1);
  });
});

test('a set that is being deleted does not report a revision that is gone', async () => {
  await withRig([statefulSetController], async (rig) => {
    const metadata = { namespace: 'x', name: 'db', deletionTimestamp: '2020-01-01T00:00:00Z', finalizers: ['a/b'] };
    const status = { replicas: 0, currentRevision: 'db-old', updateRevision: 'db-new' };
    rig.server.seed(statefulSets, { ...db('v2'), metadata, status });
    await rig.until('the status', () => rig.server.get(statefulSets, 'x/db')?.status.currentRevision === 'db-new');
  });
});

test.each([
  [false, ['Backup', 'StatefulSet']],
  [true, ['Backup']],
])('a claim gets the metadata of its template, whose owner has controller=%s', (controller, ownerKinds) => {
  const copied = { annotations: { note: 'a' }, finalizers: ['example.test/backup'] };
  const metadata = { ...copied, name: 'data', ownerReferences: [{ kind: 'Backup', name: 'b', uid: 'u', controller }] };
  const set = db('v1', {
    volumeClaimTemplates: [{ metadata, spec: {} }],
    persistentVolumeClaimRetentionPolicy: { whenDeleted: 'Delete' },
  });
  const [claim] = volumeClaimsOf({ ...set, metadata: { ...set.metadata, uid: 'db' } }, 0);
  expect(claim?.metadata).toMatchObject({ ...copied, name: 'data-db-0' });
  expect(claim?.metadata.ownerReferences?.map(({ kind }) => kind)).toEqual(ownerKinds);
});
