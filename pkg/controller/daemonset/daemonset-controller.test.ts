import { daemonSets, nodes, pods, controllerRevisions } from '../../client/resources.ts';
import type { DaemonSet } from '../../generated/types/apps-v1.ts';
import type { Node, Pod, Taint } from '../../generated/types/core-v1.ts';
import { isPodActive } from '../../api/pod.ts';
import { withRig, type ControllerRig } from '../testing/rig.ts';
import { nodeOfDaemonPod } from './daemon-pods.ts';
import { daemonSetController } from './daemonset-controller.ts';

function node(name: string, taints: readonly Taint[] = [], labels: Readonly<Record<string, string>> = {}): Node {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels },
    spec: { taints },
    status: {},
  } as unknown as Node;
}

function agent(image: string): DaemonSet {
  return {
    apiVersion: 'apps/v1',
    kind: 'DaemonSet',
    metadata: { namespace: 'x', name: 'agent' },
    spec: {
      selector: { matchLabels: { app: 'agent' } },
      updateStrategy: { type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 1, maxSurge: 0 } },
      revisionHistoryLimit: 1,
      template: { metadata: { labels: { app: 'agent' } }, spec: { containers: [{ name: 'c', image }] } },
    },
    status: {},
  } as unknown as DaemonSet;
}

function readyAll(rig: ControllerRig): void {
  for (const pod of rig.server.all(pods)) {
    if (pod.status.conditions !== undefined) continue;
    rig.server.change(
      pods,
      `x/${pod.metadata.name ?? ''}`,
      (old) =>
        ({
          ...old,
          status: {
            phase: 'Running',
            conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: '2020-01-01T00:00:00Z' }],
          },
        }) as Pod,
    );
  }
}

const placed = (rig: ControllerRig): string =>
  rig.server
    .all(pods)
    .filter(isPodActive)
    .map((pod) => `${nodeOfDaemonPod(pod)}:${pod.spec.containers[0]?.image ?? ''}`)
    .sort()
    .join(' ');
const status = (rig: ControllerRig): Partial<DaemonSet['status']> =>
  rig.server.get(daemonSets, 'x/agent')?.status ?? {};
const settled = (rig: ControllerRig, what: string): Promise<void> =>
  rig.until(what, () => {
    readyAll(rig);
    return (
      placed(rig) === what &&
      (status(rig).numberAvailable ?? 0) === what.split(' ').length &&
      status(rig).updatedNumberScheduled === what.split(' ').length
    );
  });

describe('daemonset controller', () => {
  test('one pod per eligible node; taints exclude nodes; a new node gets a pod; an update replaces pods node by node', async () => {
    await withRig([daemonSetController], async (rig) => {
      rig.server.seed(nodes, node('a'));
      rig.server.seed(nodes, node('b', [{ key: 'dedicated', value: 'db', effect: 'NoSchedule' }]));
      rig.server.seed(
        nodes,
        node('c', [
          { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' },
          { key: 'node.kubernetes.io/not-ready', effect: 'NoExecute' },
        ]),
      );
      rig.server.seed(daemonSets, agent('v1'));
      await settled(rig, 'a:v1 c:v1');
      rig.server.seed(nodes, node('d'));
      await settled(rig, 'a:v1 c:v1 d:v1');
      expect(status(rig)).toMatchObject({
        desiredNumberScheduled: 3,
        currentNumberScheduled: 3,
        numberReady: 3,
        numberMisscheduled: 0,
      });
      const template = (rig.server.get(daemonSets, 'x/agent') as DaemonSet).spec.template;
      rig.server.change(
        daemonSets,
        'x/agent',
        (old) =>
          ({
            ...old,
            spec: { ...old.spec, template: { ...template, spec: { containers: [{ name: 'c', image: 'v2' }] } } },
          }) as DaemonSet,
      );
      let fewest = 3;
      await rig.until('updated', () => {
        fewest = Math.min(fewest, rig.server.all(pods).filter(isPodActive).length);
        readyAll(rig);
        return placed(rig) === 'a:v2 c:v2 d:v2' && status(rig).updatedNumberScheduled === 3;
      });
      expect(fewest).toBe(2);
      expect(
        rig.server
          .all(controllerRevisions)
          .map(({ revision }) => revision)
          .sort(),
      ).toEqual([1, 2]);
      await rig.until('the event', () =>
        rig.events().some((text) => text.startsWith('SuccessfulDelete: Deleted pod: agent-')),
      );
    });
  });

  test('a NoExecute taint removes the pod; a rollback to an old template reuses its revision', async () => {
    await withRig([daemonSetController], async (rig) => {
      rig.server.seed(nodes, node('a'));
      rig.server.seed(nodes, node('b'));
      rig.server.seed(daemonSets, agent('v1'));
      await settled(rig, 'a:v1 b:v1');
      rig.server.change(
        nodes,
        'b',
        (old) => ({ ...old, spec: { taints: [{ key: 'out', effect: 'NoExecute' }] } }) as Node,
      );
      await settled(rig, 'a:v1');
      const set = (image: string): void => {
        rig.server.change(daemonSets, 'x/agent', (old) => ({
          ...old,
          spec: { ...old.spec, template: agent(image).spec.template },
        }));
      };
      set('v2');
      await settled(rig, 'a:v2');
      set('v1');
      await settled(rig, 'a:v1');
      expect(
        rig.server
          .all(controllerRevisions)
          .map(({ revision }) => revision)
          .sort(),
      ).toEqual([2, 3]);
    });
  });

  test('after a change of controller managers, pods of an equal revision are relabelled and none restarts', async () => {
    await withRig([daemonSetController], async (rig) => {
      const labels = (hash: string): object => ({ app: 'agent', 'controller-revision-hash': hash });
      const owner = { apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'agent', uid: 'agent-uid', controller: true };
      for (const [hash, revision, template] of [
        ['ours', 1, { ...agent('v1').spec.template, $patch: 'replace' }],
        ['theirs', 2, { $patch: 'replace', ...agent('v1').spec.template }],
      ] as const) {
        rig.server.seed(controllerRevisions, {
          apiVersion: 'apps/v1',
          kind: 'ControllerRevision',
          metadata: { namespace: 'x', name: `agent-${hash}`, labels: labels(hash), ownerReferences: [owner] },
          data: { spec: { template } },
          revision,
        } as never);
        rig.server.seed(nodes, node(hash));
        rig.server.seed(pods, {
          apiVersion: 'v1',
          kind: 'Pod',
          metadata: { namespace: 'x', name: hash, labels: labels(hash), ownerReferences: [owner] },
          spec: { nodeName: hash, containers: [{ name: 'c', image: 'v1' }] },
          status: {},
        } as never);
      }
      rig.server.seed(daemonSets, { ...agent('v1'), metadata: { namespace: 'x', name: 'agent', uid: 'agent-uid' } });
      await settled(rig, 'ours:v1 theirs:v1');
      expect(
        rig.server.all(pods).map(({ metadata }) => [metadata.name, metadata.labels?.['controller-revision-hash']]),
      ).toEqual([
        ['ours', 'theirs'],
        ['theirs', 'theirs'],
      ]);
      expect(rig.server.all(controllerRevisions).map(({ metadata }) => metadata.name)).toEqual(['agent-theirs']);
    });
  });

  test('a failed pod is replaced', async () => {
    await withRig([daemonSetController], async (rig) => {
      rig.server.seed(nodes, node('a'));
      rig.server.seed(daemonSets, agent('v1'));
      await settled(rig, 'a:v1');
      const [first] = rig.server.all(pods);
      rig.server.change(
        pods,
        `x/${first?.metadata.name ?? ''}`,
        (old) => ({ ...old, status: { phase: 'Failed' } }) as Pod,
      );
      await rig.until(
        'replaced',
        () => rig.server.all(pods).every((pod) => pod.metadata.uid !== first?.metadata.uid) && placed(rig) === 'a:v1',
      );
      await rig.until('the event', () =>
        rig.events().some((text) => text.startsWith('FailedDaemonPod: Found failed daemon pod x/agent-')),
      );
    });
  });
});

test('an old revision that still has pods counts toward the history limit', async () => {
  await withRig([daemonSetController], async (rig) => {
    const revisions = (): readonly unknown[] => rig.server.all(controllerRevisions).map(({ revision }) => revision);
    const onDelete = (image: string): DaemonSet['spec'] => ({
      ...agent(image).spec,
      updateStrategy: { type: 'OnDelete' },
    });
    rig.server.seed(nodes, node('a'));
    rig.server.seed(daemonSets, { ...agent('v1'), spec: onDelete('v1') });
    await rig.until('the pod', () => rig.server.all(pods).length === 1);
    rig.server.change(daemonSets, 'x/agent', (old) => ({ ...old, spec: onDelete('v2') }));
    await rig.until('the second revision', () => revisions().join() === '1,2');
    rig.server.change(daemonSets, 'x/agent', (old) => ({ ...old, spec: onDelete('v3') }));
    await rig.until('only the revision with the pod is kept', () => revisions().join() === '1,3');
  });
});
