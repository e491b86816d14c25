import type { ReplicaSet } from '../../../../pkg/generated/types/apps-v1.ts';
import type { OpenScene, Scene } from '../scene.ts';

export const scheduler: Scene = {
  program: 'kube-scheduler',
  among: 'nodes',
  sizes: [300, 3000],
  async open(size): Promise<OpenScene> {
    const { SchedulerRig } = await import('../../../../pkg/scheduler/testing/scheduler-rig.ts');
    const rig = new SchedulerRig();
    for (let i = 0; i < size; i++) rig.node(`n${i}`, { cpu: '8', memory: '16Gi', pods: '110' });
    await rig.pass(3);
    const place = (n: number): Promise<void> => {
      rig.pod(`new-${n}`, 0, '100m');
      return rig.until('the pod has a node', () => rig.get(`new-${n}`)?.spec.nodeName !== undefined);
    };
    // The scheduler evaluates 143 of 300 nodes, and 780 of 3,000.
    return { close: () => rig.end(), works: [{ name: 'place a pod', growthMax: 5.5, once: place }] };
  },
};

export const controllers: Scene = {
  program: 'kube-controller-manager',
  among: 'ReplicaSets',
  sizes: [10, 100],
  async open(size): Promise<OpenScene> {
    const { ControllerRig } = await import('../../../../pkg/controller/testing/rig.ts');
    const { replicaSetController } = await import('../../../../pkg/controller/replicaset/replicaset-controller.ts');
    const { pods, replicaSets } = await import('../../../../pkg/client/resources.ts');
    const rig = new ControllerRig();
    await rig.start(replicaSetController);
    const make = async (name: string): Promise<void> => {
      const labels = { app: name };
      const before = rig.server.all(pods).length;
      rig.server.seed(replicaSets, {
        apiVersion: 'apps/v1',
        kind: 'ReplicaSet',
        metadata: { namespace: 'default', name, uid: name, generation: 1 },
        spec: {
          replicas: 5,
          selector: { matchLabels: labels },
          template: { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'nginx:1.22.1' }] } },
        },
        status: {},
      } as unknown as ReplicaSet);
      await rig.until(
        'the controller has created its pods and reported them',
        () =>
          rig.server.all(pods).length === before + 5 &&
          rig.server.get(replicaSets, `default/${name}`)?.status?.replicas === 5,
      );
    };
    for (let i = 0; i < size; i++) await make(`there-${i}`);
    return {
      close: () => rig.end(),
      works: [{ name: 'make the pods of one', growthMax: 1.2, once: (n) => make(`new-${n}`) }],
    };
  },
};
