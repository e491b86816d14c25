import { Features } from '../api/features/features.ts';
import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import { nodes, podDisruptionBudgets, pods, resourceSlices } from '../client/resources.ts';
import type { Container, PodSpec } from '../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../generated/types/policy-v1.ts';
import type { Device } from '../generated/types/resource-v1.ts';
import { schedulerConfig } from './config/config-file.ts';
import { deviceSteps, driver, gpu, one, seedNodes } from './testing/device-steps.ts';
import { SchedulerRig } from './testing/scheduler-rig.ts';

test('a configuration of 1.38 can have the settings for pod groups', () => {
  const plugins = { multiPoint: { enabled: [{ name: 'DeferredPodScheduling' }] }, placementFeasible: {} };
  const config = schedulerConfig({
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    percentageOfPlacementsToScore: 0,
    profiles: [{ schedulerName: 'mine', percentageOfPlacementsToScore: 50, plugins }],
  });
  expect(config.profiles).toMatchObject([{ schedulerName: 'mine' }]);
});

describe('a running scheduler', () => {
  let rig: SchedulerRig;
  function start(version: KubernetesVersion): void {
    rig = new SchedulerRig({ features: new Features(version, {}, version) });
  }
  afterEach(() => rig.end());

  const preempted = (): readonly string[] => rig.recordedEvents.filter((event) => event.startsWith('Preempted'));

  describe('with a deferred resize', () => {
    /** Adds a pod on n1 that holds one CPU, and waits for more. */
    function addGrowing(name: string, priority: number, cpu: string, spec: Partial<PodSpec> = {}): void {
      rig.pod(name, priority, cpu, 'n1', spec);
      const held = { cpu: '1' };
      const status = {
        phase: 'Running',
        conditions: [{ type: 'PodResizePending', status: 'True', reason: 'Deferred' }],
        containerStatuses: [
          {
            name: 'c',
            image: 'i',
            imageID: '',
            ready: true,
            restartCount: 0,
            allocatedResources: held,
            resources: { requests: held },
          },
        ],
      } as const;
      rig.server.change(pods, `x/${name}`, (pod) => ({ ...pod, status }));
    }
    function startFullNode(version: KubernetesVersion): void {
      start(version);
      rig.node('n1', { cpu: '3', pods: '3' });
      rig.node('n2', { cpu: '8', pods: '110' });
      rig.pod('low', 1, '1', 'n1');
      rig.pod('middle', 5, '1', 'n1');
    }
    const isEvaluated = (name: string): boolean =>
      rig.get(name)?.status.conditions?.some(({ type }) => type === 'SchedulerEvaluationCompleted') === true;

    test('1.38 preempts the least important pod, waits for it, and then reports that the resize fits', async () => {
      startFullNode('1.38');
      addGrowing('web', 10, '2');
      await rig.pass(20);
      expect(preempted()).toEqual(['Preempted low']);
      if (rig.get('low') !== undefined) rig.server.remove(pods, 'x/low');
      await rig.until('the resize fits', () => isEvaluated('web'));
      expect(preempted()).toEqual(['Preempted low']);
      expect(rig.get('web')?.status.nominatedNodeName).toBeUndefined();
    });

    test('1.37 preempts nothing', async () => {
      startFullNode('1.37');
      addGrowing('web', 10, '2');
      await rig.pass(20);
      expect(rig.recordedEvents).toEqual([]);
    });

    test.each([
      [10, { preemptionPolicy: 'Never' }, 'not eligible due to preemptionPolicy=Never'],
      [1, {}, 'No preemption victims found'],
    ] as const)('a pod of priority %d with %j gets one event', async (priority, spec, cause) => {
      startFullNode('1.38');
      addGrowing('web', priority, '2', spec);
      await rig.pass(5);
      rig.server.change(pods, 'x/low', (pod) => ({ ...pod, metadata: { ...pod.metadata, labels: { a: 'b' } } }));
      await rig.pass(5);
      expect(rig.recordedNotes).toEqual([expect.stringContaining(cause)]);
    });

    test('the node can disable the preemption', async () => {
      startFullNode('1.38');
      const setOwners = (...disableResizePreemption: readonly string[]): void => {
        rig.server.change(nodes, 'n1', (node) => ({
          ...node,
          spec: { podPreemptionPolicy: { disableResizePreemption } },
        }));
      };
      setOwners('example.test/autoscaler');
      addGrowing('web', 10, '2');
      await rig.pass(5);
      expect(rig.recordedEvents).toEqual(['FailedScheduling web']);
      setOwners();
      await rig.until('a pod is preempted', () => preempted().length === 1);
    });

    test('other deferred resizes count with what they hold', async () => {
      start('1.38');
      rig.node('n1', { cpu: '3', pods: '110' });
      addGrowing('other', 1, '3');
      addGrowing('web', 10, '2');
      await rig.until('the resize fits', () => isEvaluated('web'));
      expect(preempted()).toEqual([]);
    });
  });

  test.each([
    ['1.37', 'Preempted guarded'],
    ['1.38', 'Preempted free'],
  ] as const)('with a budget for a whole namespace, %s: %s', async (version, event) => {
    start(version);
    rig.node('n1', { cpu: '2', pods: '110' });
    rig.pod('guarded', 1, '1', 'n1');
    rig.pod('free', 2, '1', 'n1');
    rig.server.seed(podDisruptionBudgets, {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { namespace: 'x', name: 'all' },
      spec: { selector: {} },
      status: { disruptionsAllowed: 1, currentHealthy: 2, desiredHealthy: 1, expectedPods: 2 },
    } as PodDisruptionBudget);
    rig.pod('urgent', 10, '1');
    await rig.until('a pod is preempted', () => preempted().length > 0);
    expect(preempted()).toEqual([event]);
  });

  test.each([
    ['1.37', 'n1'],
    ['1.38', 'n2'],
  ] as const)('with an empty selector in a spread constraint, %s chooses %s', async (version, nodeName) => {
    start(version);
    rig.node('n1', { cpu: '64', pods: '110' });
    rig.node('n2', { cpu: '1', pods: '110' });
    rig.pod('first', 0, '1', 'n1');
    const spread = {
      maxSkew: 1,
      topologyKey: 'kubernetes.io/hostname',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: {},
    } as const;
    rig.pod('second', 0, '1', undefined, { topologySpreadConstraints: [spread] });
    await rig.until('it is bound', () => rig.get('second')?.spec.nodeName !== undefined);
    expect(rig.get('second')?.spec.nodeName).toBe(nodeName);
  });

  describe('with devices', () => {
    const { slice, claim, user, results, isPlaced, rejected } = deviceSteps(() => rig);
    function startWithNodes(version: KubernetesVersion): void {
      start(version);
      seedNodes(rig);
    }
    function declare(feature: string): void {
      rig.server.change(nodes, 'n1', (node) => ({ ...node, status: { ...node.status, declaredFeatures: [feature] } }));
    }
    const withCpus = (name: string): Device =>
      gpu(name, 'a', { nodeAllocatableResources: { cpu: { mapping: { deviceMultiplier: '2' } } } });

    test.each([
      ['1.37', false],
      ['1.38', true],
    ] as const)("%s finds a capacity by its name with the driver's domain: %s", async (version, isFound) => {
      startWithNodes(version);
      slice('n1', [gpu('a', 'a', { capacity: { memory: { value: '8Gi' } } })]);
      claim('c', one({ capacity: { requests: { [`${driver}/memory`]: '1Gi' } } }));
      user('p', ['c']);
      await rig.pass(5);
      expect(isPlaced('p')).toBe(isFound);
    });

    test('copies skipNodeOperations, once the node supports it', async () => {
      startWithNodes('1.38');
      slice('n1', [gpu('a', 'a')]);
      rig.server.change(resourceSlices, 'n1-1', (old) => ({
        ...old,
        spec: { ...old.spec, skipNodeOperations: ['*'] as const },
      }));
      claim('c', one());
      user('p', ['c']);
      await rejected('p', 'cannot allocate all claims');
      declare('DRAOptionalNodeOperations');
      await rig.until('p is bound', () => isPlaced('p'));
      expect(results('c')[0]?.skipNodeOperations).toEqual(['*']);
    });

    test('counts the CPUs of a device against its node, and lets no other pod share them', async () => {
      startWithNodes('1.38');
      slice('n1', [withCpus('a'), withCpus('b')]);
      claim('first', one());
      claim('second', one());
      user('p', ['first']);
      await rejected('p', "didn't match Pod's required features");
      declare('DRAExtraNodeAllocatableResources');
      await rig.until('p is bound', () => isPlaced('p'));
      user('q', ['second']);
      await rejected('q', '1 Insufficient cpu');
      user('sharer', ['first']);
      await rejected('sharer', 'another pod uses it');
      rig.server.remove(pods, 'x/sharer');
      rig.server.remove(pods, 'x/p');
      await rig.pass(15);
      expect(isPlaced('q')).toBe(true);
    });

    test('records what the pod and each container get', async () => {
      startWithNodes('1.38');
      declare('DRAExtraNodeAllocatableResources');
      const cpu = {
        mapping: { capacityKey: 'cores', capacityMultiplier: '500m' },
        overhead: { perPod: '100m', perContainer: '10m' },
      };
      slice('n1', [
        gpu('a', 'a', {
          allowMultipleAllocations: true,
          capacity: { cores: { value: '8' } },
          nodeAllocatableResources: { cpu },
        }),
      ]);
      const using = (name: string): Container => ({ name, image: 'i', resources: { claims: [{ name: 'gpu' }] } });
      const specFor = (resourceClaimName: string): Partial<PodSpec> => ({
        resourceClaims: [{ name: 'gpu', resourceClaimName }],
        initContainers: [using('init')],
        containers: [using('a'), using('b'), { name: 'idle', image: 'i' }],
      });
      for (const name of ['c', 'd']) claim(name, one({ capacity: { requests: { cores: '2' } } }));
      rig.pod('p', 0, '0', undefined, specFor('c'));
      await rig.until('p is bound', () => isPlaced('p'));
      const ofContainer = { requests: { cpu: '10m' }, limits: { cpu: '1110m' } };
      expect(rig.get('p')?.status.extraNodeAllocatableResources).toEqual([
        { containerName: '', requests: { cpu: '1120m' }, limits: { cpu: '1120m' } },
        ...['init', 'a', 'b'].map((containerName) => ({ containerName, ...ofContainer })),
      ]);
      rig.pod('tight', 0, '0', undefined, { ...specFor('d'), resources: { requests: { cpu: '1' } } });
      await rejected('tight', 'the pod-level request for cpu is less');
    });
  });
});
