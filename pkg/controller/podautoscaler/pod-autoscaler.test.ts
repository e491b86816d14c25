import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ClientError } from '../../client/client-error.ts';
import { deployments as deploymentResource } from '../../client/resources.ts';
import type { HorizontalPodAutoscaler, MetricSpec, MetricTarget } from '../../generated/types/autoscaling-v2.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { type ControllerRig, withFeatures, withRig } from '../testing/rig.ts';
import { proposalOf } from './metrics.ts';
import { autoscalers, podAutoscalerController } from './pod-autoscaler-controller.ts';
import { PodSelectors } from './pod-selectors.ts';
import { replicasFor } from './replica-count.ts';
import { limitReplicas, type ScalingHistory } from './scaling-rules.ts';

const startTime = '2020-01-01T00:00:00Z';
const now = '2020-01-01T01:00:00Z';
const pod = (name: string, phase = 'Running', cpu = '100m'): Pod =>
  ({
    metadata: { name, labels: { app: 'web' } },
    spec: { containers: [{ name: 'c', resources: cpu === '' ? {} : { requests: { cpu } } }] },
    status: {
      phase,
      startTime,
      conditions: [{ type: 'Ready', status: phase === 'Running' ? 'True' : 'False', lastTransitionTime: startTime }],
    },
  }) as unknown as Pod;
const half = { type: 'Utilization', averageUtilization: 50 };
const usual = { tolerance: { down: 0.1, up: 0.1 }, nowMs: Date.parse(now) };

/** `used` is each pod's CPU usage in millicores, by pod name. */
const count = (
  target: MetricTarget,
  pods: readonly Pod[],
  used: Readonly<Record<string, number>>,
  features = featuresOfVersion('1.38'),
): number =>
  replicasFor({
    ...usual,
    features,
    current: pods.length,
    resource: 'cpu',
    container: undefined,
    target,
    pods,
    samples: new Map(
      Object.entries(used).map(([name, milli]) => [
        name,
        { milli: BigInt(milli), atMs: usual.nowMs, windowMs: 15_000 },
      ]),
    ),
  }).replicas;

const withSpec = (base: Pod, spec: Partial<Pod['spec']>): Pod => ({ ...base, spec: { ...base.spec, ...spec } });
const withSidecar = withSpec(pod('a'), {
  initContainers: [{ name: 'log', restartPolicy: 'Always', resources: { requests: { cpu: '100m' } } }],
});
const withOwnRequests = withSpec(pod('a', 'Running', ''), { resources: { requests: { cpu: '200m' } } });

test.each<[string, MetricTarget, readonly Pod[], Readonly<Record<string, number>>, number]>([
  ['twice the target', half, [pod('a'), pod('b')], { a: 100, b: 100 }, 4],
  ['within the tolerance', half, [pod('a'), pod('b')], { a: 52, b: 50 }, 2],
  ['a third', half, [pod('a'), pod('b'), pod('d')], { a: 16, b: 16, d: 16 }, 1],
  ['when scaling down, a pod without metrics counts with its full request', half, [pod('a'), pod('b')], { a: 10 }, 2],
  ['when scaling up, an unready pod counts as idle', half, [pod('a'), pod('b', 'Pending')], { a: 100 }, 2],
  ['an amount', { type: 'AverageValue', averageValue: '50m' }, [pod('a', 'Running', '')], { a: 150 }, 3],
  ["a sidecar's request counts", half, [withSidecar], { a: 100 }, 1],
  ["the whole pod's request counts before its containers'", half, [withOwnRequests], { a: 200 }, 2],
])('%s', (_, target, pods, used, expected) => {
  expect(count(target, pods, used)).toBe(expected);
});

test.each([
  ['1.37', 1],
  ['1.38', 2],
] as const)('in %s, a pod with pod-level requests and overhead needs %d replicas', (version, expected) => {
  const pods = [withSpec(withOwnRequests, { overhead: { cpu: '200m' } })];
  expect(count(half, pods, { a: 200 }, featuresOfVersion(version))).toBe(expected);
});

test('errors when no replica count can be computed', () => {
  expect(() => count(half, [], {})).toThrow('no pods returned by selector while calculating replica count');
  expect(() => count(half, [pod('a', 'Pending')], {})).toThrow(
    'did not receive metrics for targeted pods (pods might be unready)',
  );
  expect(() => count(half, [pod('a', 'Running', '')], { a: 1000 })).toThrow(
    'missing request for cpu in container c of Pod a',
  );
});

test('an autoscaler with a missing or ambiguous selector', () => {
  const selectors = new PodSelectors(defaultFeatures);
  const all = [pod('a')];
  expect(selectors.select('shop/one', '', all)).toMatchObject({ event: 'SelectorRequired' });
  expect(selectors.select('shop/one', 'app=web', all)).toEqual(all);
  expect(selectors.select('other/two', 'app=web', all)).toEqual(all);
  expect(selectors.select('shop/two', 'app', all)).toMatchObject({
    event: 'AmbiguousSelector',
    message: 'pods by selector app are controlled by more than one HPA (e.g. [shop/one shop/two])',
  });
  selectors.forget('shop/one');
  expect(selectors.select('shop/two', 'app', all)).toEqual(all);
});

test('bounds, the stabilization window for scaling down, and scaling policies', () => {
  const autoscaler = (spec: object = {}): HorizontalPodAutoscaler =>
    ({ spec: { minReplicas: 2, maxReplicas: 20, ...spec } }) as unknown as HorizontalPodAutoscaler;
  const noHistory: ScalingHistory = { proposals: [], changes: [] };
  const limited = (current: number, proposed: number, history = noHistory, spec: object = {}): string => {
    const {
      replicas,
      stabilized,
      limited: { reason },
    } = limitReplicas(autoscaler(spec), current, proposed, history, 1_000_000);
    return `${replicas} ${stabilized.reason} ${reason}`;
  };
  const lastMinute = { proposals: [{ replicas: 8, atMs: 940_000 }], changes: [] };
  const withWindow = (windowMs: number): number =>
    limitReplicas(autoscaler(), 8, 3, lastMinute, 1_000_000, windowMs).replicas;
  expect([withWindow(120_000), withWindow(30_000)]).toEqual([8, 3]);
  expect(limited(3, 5)).toBe('5 ReadyForNewScale DesiredWithinRange');
  expect(limited(3, 9)).toBe('6 ReadyForNewScale ScaleUpLimit');
  expect(limited(15, 25)).toBe('20 ReadyForNewScale TooManyReplicas');
  expect(limited(5, 1)).toBe('2 ReadyForNewScale TooFewReplicas');
  expect(
    limited(5, 3, {
      proposals: [
        { replicas: 4, atMs: 900_000 },
        { replicas: 9, atMs: 1 },
      ],
      changes: [],
    }),
  ).toBe('4 ScaleDownStabilized DesiredWithinRange');
  const slowly = {
    behavior: { scaleUp: { selectPolicy: 'Max', policies: [{ type: 'Pods', value: 2, periodSeconds: 60 }] } },
  };
  expect(limited(5, 9, { proposals: [], changes: [{ by: 1, atMs: 990_000 }] }, slowly)).toBe(
    '6 ReadyForNewScale ScaleUpLimit',
  );
});

describe('custom and external metrics', () => {
  const items = (values: readonly string[]): object => ({
    items: values.map((value, i) => ({
      describedObject: { kind: 'Pod', name: `p${i}` },
      timestamp: '2020-01-01T00:00:00Z',
      value,
    })),
  });
  const requested: string[] = [];
  /** Responds to each path that starts with a key, and with 404 to the rest. */
  const client = (responses: Readonly<Record<string, object>>): ApiClient =>
    ({
      raw: (_: string, path: string) => {
        requested.push(decodeURIComponent(path));
        const key = Object.keys(responses).find((start) => path.startsWith(start));
        return key === undefined
          ? Promise.reject(
              new ClientError('notFound', 'the server could not find the requested resource', {
                status: 404,
                reason: 'NotFound',
              }),
            )
          : Promise.resolve(responses[key]);
      },
    }) as unknown as ApiClient;
  const query = {
    features: defaultFeatures,
    ...usual,
    namespace: 'shop',
    current: 2,
    present: 2,
    selector: 'app=web',
    pods: [pod('p0'), pod('p1')],
  };
  const propose = (metric: object, responses: Readonly<Record<string, object>>) =>
    proposalOf(client(responses), metric as MetricSpec, query, new AbortController().signal);
  const custom = { '/apis/custom.metrics.k8s.io/v1beta2/': items(['30', '10']), '/apis/custom.metrics.k8s.io': {} };
  const deployments = { resources: [{ name: 'deployments', kind: 'Deployment' }] };
  const target = { type: 'AverageValue', averageValue: '5' };

  test.each([
    [
      'each pod',
      { pods: { metric: { name: 'rps' }, target } },
      custom,
      8,
      'pods metric rps',
      '/apis/custom.metrics.k8s.io/v1beta2/namespaces/shop/pods/*/rps?labelSelector=app=web',
    ],
    [
      'an object, shared by the pods',
      {
        object: {
          describedObject: { kind: 'Deployment', apiVersion: 'apps/v1', name: 'x' },
          metric: { name: 'rps' },
          target: { type: 'Value', value: '10' },
        },
      },
      { ...custom, '/apis/custom.metrics.k8s.io/v1beta2/': items(['30']), '/apis/apps/v1': deployments },
      6,
      'Deployment metric rps',
      '/apis/custom.metrics.k8s.io/v1beta2/namespaces/shop/deployments.apps/x/rps',
    ],
    [
      'the outside: the sum of its series',
      { external: { metric: { name: 'queue', selector: { matchLabels: { q: 'a' } } }, target } },
      { '/apis/external.metrics.k8s.io/': items(['7', '6']) },
      3,
      'external metric queue(&LabelSelector{MatchLabels:map[string]string{q: a,},MatchExpressions:[]LabelSelectorRequirement{},})',
      '/apis/external.metrics.k8s.io/v1beta1/namespaces/shop/queue?labelSelector=q=a',
    ],
  ])('%s', async (_, metric, responses, replicas, name, path) => {
    requested.length = 0;
    expect(await propose(metric, responses)).toMatchObject({ kind: 'replicas', replicas, name });
    expect(requested.at(-1)).toBe(path);
  });

  test.each([
    ['1.36', 'unable to get metric rps: Namespace on shop shop/unable to fetch'],
    ['1.37', 'unable to get metric rps on Namespace shop/shop: unable to fetch'],
  ] as const)('the error of an Object metric in %s', async (version, start) => {
    const object = { describedObject: { kind: 'Namespace', name: 'shop' }, metric: { name: 'rps' }, target };
    const versioned = { ...query, features: featuresOfVersion(version) };
    const proposal = await proposalOf(client({}), { type: 'Object', object }, versioned, new AbortController().signal);
    expect(proposal).toMatchObject({ cause: expect.stringContaining(start) as unknown });
  });

  test('the error names a missing API', async () => {
    expect(await propose({ pods: { metric: { name: 'rps' }, target } }, {})).toMatchObject({
      reason: 'FailedGetPodsMetric',
      cause:
        'unable to get metric rps: unable to fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered',
    });
    expect(await propose({ external: { metric: { name: 'queue' }, target } }, {})).toMatchObject({
      cause:
        'unable to get external metric shop/queue/nil: unable to fetch metrics from external metrics API: the server could not find the requested resource (get queue.external.metrics.k8s.io)',
    });
  });
});

test('in 1.37, the error of an ambiguous selector names two autoscalers', () => {
  const selectors = new PodSelectors(featuresOfVersion('1.37'));
  for (const key of ['shop/one', 'shop/two']) selectors.set(key, 'app');
  expect(selectors.select('shop/three', 'app', [pod('a')])).toMatchObject({
    message: 'pods by selector app are controlled by more than one HPA (e.g. [shop/one shop/two])',
  });
});

describe('scaling to zero in 1.37', () => {
  const controller = withFeatures(featuresOfVersion('1.37'), podAutoscalerController);
  const setQueue = ({ server }: ControllerRig, value: string): void => {
    server.documents.set('/apis/external.metrics.k8s.io/v1beta1/namespaces/x/queue', { items: [{ value }] });
  };
  const start = (rig: ControllerRig, replicas: number, queue: string): void => {
    setQueue(rig, queue);
    const metadata = { namespace: 'x', name: 'web' };
    const selector = { matchLabels: { app: 'web' } };
    rig.server.seed(deploymentResource, { metadata, spec: { replicas, selector }, status: { replicas } });
    const target = { type: 'AverageValue', averageValue: '10' };
    const policies = [{ type: 'Pods', value: 9, periodSeconds: 1 }];
    const rules = { stabilizationWindowSeconds: 0, selectPolicy: 'Max', policies };
    const spec = {
      scaleTargetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' },
      minReplicas: 0,
      maxReplicas: 5,
      metrics: [{ type: 'External', external: { metric: { name: 'queue' }, target } }],
      behavior: { scaleUp: rules, scaleDown: rules },
    };
    rig.server.seed(autoscalers, { metadata, spec, status: {} });
  };
  /** Waits for a sync of this generation. Returns the target's replicas and the condition. */
  const synced = async (rig: ControllerRig, generation: number, type = 'ScaledToZero'): Promise<string> => {
    const status = () => rig.server.get(autoscalers, 'x/web')?.status;
    await rig.until(`generation ${generation}`, () => status()?.observedGeneration === generation);
    const condition = status()?.conditions?.find((each) => each.type === type);
    const { replicas } = rig.server.get(deploymentResource, 'x/web')?.spec ?? {};
    return `${replicas ?? 0} ${condition?.status} ${condition?.reason} ${condition?.observedGeneration}`;
  };
  const edit = ({ server }: ControllerRig, changes: object): void => {
    server.change(autoscalers, 'x/web', (old) => ({ ...old, spec: { ...old.spec, ...changes } }));
  };

  test.each([
    ['the metric rises', '25', { maxReplicas: 6 }, '3 False NotScaledToZero 2'],
    ['minReplicas is raised', '0', { minReplicas: 2 }, '2 False NotScaledToZero 2'],
  ])('an idle target is scaled to zero, and back when %s', async (_, queue, changes, expected) => {
    await withRig([controller], async (rig) => {
      start(rig, 1, '0');
      expect(await synced(rig, 1)).toBe('0 True ScaledToZero 1');
      setQueue(rig, queue);
      edit(rig, changes);
      expect(await synced(rig, 2)).toBe(expected);
    });
  });

  test.each([
    [0.1, /^3 /],
    [0.3, /^2 /],
  ])(
    "with the manager's tolerance of %d, a metric that is a quarter too high gives %s",
    async (autoscalerTolerance, expected) => {
      const tuned: typeof controller = (context) =>
        controller({ ...context, tuning: { ...context.tuning, autoscalerTolerance } });
      await withRig([tuned], async (rig) => {
        start(rig, 2, '25');
        expect(await synced(rig, 1)).toMatch(expected);
      });
    },
  );

  const frequent: typeof controller = (context) =>
    controller({ ...context, tuning: { ...context.tuning, autoscalerPeriodMs: 20 } });
  const untilReplicas = (rig: ControllerRig, count: number) =>
    rig.until(`${count} replicas`, () => (rig.server.get(deploymentResource, 'x/web')?.spec.replicas ?? 0) === count);
  const failStatusUpdateAt = ({ server }: ControllerRig, count: number) => {
    const hasCount = () => (server.get(deploymentResource, 'x/web')?.spec.replicas ?? 0) === count;
    server.failNext(1, 409, 'Conflict', (_, path) => path.includes('/web/status') && hasCount());
  };

  test.each([1, 0])('the target returns from zero after a status update failed at %i replicas', async (count) => {
    await withRig([frequent], async (rig) => {
      failStatusUpdateAt(rig, count);
      start(rig, 1, '0');
      await untilReplicas(rig, 0);
      setQueue(rig, '25');
      await untilReplicas(rig, 3);
      edit(rig, { maxReplicas: 6 });
      expect(await synced(rig, 2)).toMatch('3 False NotScaledToZero');
    });
  });

  test('the condition is corrected if the status update failed after scaling up', async () => {
    await withRig([frequent], async (rig) => {
      start(rig, 1, '0');
      await untilReplicas(rig, 0);
      failStatusUpdateAt(rig, 3);
      setQueue(rig, '25');
      await untilReplicas(rig, 3);
      edit(rig, { maxReplicas: 6 });
      expect(await synced(rig, 2)).toMatch('3 False NotScaledToZero');
    });
  });

  test('a target that a user scaled to zero stays there', async () => {
    await withRig([controller], async (rig) => {
      start(rig, 0, '25');
      expect(await synced(rig, 1, 'ScalingActive')).toBe('0 False ScalingDisabled 1');
    });
  });
});
