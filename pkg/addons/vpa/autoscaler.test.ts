import { afterEach, describe, expect, test } from '@jest/globals';
import type { JsonObject } from '../../base/json.ts';
import { noteRollback } from '../../base/rollbacks.ts';
import { pods } from '../../client/resources.ts';
import { settled } from '../../client/testing/virtual-time.ts';
import { configurationName, webhookConfigurations } from './admission/registration.ts';
import { namespace, VpaRig } from './testing/vpa-rig.ts';
import { checkpoints } from './types.ts';

let rig: VpaRig;
const begin = async (spec: JsonObject, replicas?: number, resources?: JsonObject): Promise<void> => {
  rig = new VpaRig(replicas, resources);
  rig.autoscale(spec);
  rig.start();
  await settled();
};
afterEach(() => rig.end());
const mode = (updateMode: string, more: JsonObject = {}): JsonObject => ({ updatePolicy: { updateMode, ...more } });

describe('recommendations', () => {
  test('with mode Off, the status has a recommendation within the policy and no pod changes', async () => {
    await begin({
      ...mode('Off'),
      resourcePolicy: {
        containerPolicies: [
          {
            containerName: '*',
            controlledResources: ['cpu'],
            minAllowed: { cpu: '100m' },
            maxAllowed: { cpu: '500m' },
          },
        ],
      },
    });
    await rig.use('545m', '300Mi', 30);
    expect(rig.recommended()).toEqual({
      containerName: 'app',
      lowerBound: { cpu: '500m' },
      target: { cpu: '500m' },
      uncappedTarget: { cpu: '627m' },
      upperBound: { cpu: '500m' },
    });
    expect(rig.autoscaler().status?.conditions).toEqual([
      { type: 'RecommendationProvided', status: 'True', lastTransitionTime: '2026-01-01T00:00:15Z' },
    ]);
    expect(rig.pods()).toHaveLength(2);
    expect(rig.reasons()).toEqual([]);
  });

  test('an idle container gets the minimum immediately', async () => {
    await begin(mode('Off'));
    await rig.use('1m', '1Mi', 2);
    expect(rig.recommended()['target']).toEqual({ cpu: '25m', memory: '262144k' });
  });

  test('a removed container gets no recommendation and no share of the pod minimum', async () => {
    rig = new VpaRig();
    rig.autoscale(mode('Off'));
    rig.api.seed(checkpoints, {
      apiVersion: 'autoscaling.k8s.io/v1',
      kind: 'VerticalPodAutoscalerCheckpoint',
      metadata: { namespace, name: 'web-old' },
      spec: { containerName: 'old', vpaObjectName: 'web' },
      status: { version: 'v3', totalSamplesCount: 60, lastSampleStart: '2025-12-31T23:00:00Z' },
    } as never);
    rig.start();
    await rig.use('1m', '1Mi', 2);
    expect(rig.autoscaler().status?.recommendation?.containerRecommendations).toMatchObject([
      { containerName: 'app', target: { cpu: '25m', memory: '262144k' } },
    ]);
  });

  test('a restarted process resumes with the same history', async () => {
    await begin(mode('Off'));
    await rig.use('800m', '700Mi', 60);
    const before = rig.recommended()['target'];
    expect(before).toEqual({ cpu: '920m', memory: expect.any(String) });
    await rig.end();
    expect(rig.api.get(checkpoints, `${namespace}/web-app`)?.status).toMatchObject({
      version: 'v3',
      totalSamplesCount: 120,
    });
    rig.start();
    await rig.use('1m', '1Mi', 3);
    expect(rig.recommended()['target']).toEqual(before);
  });

  test('an OOM-killed container gets more memory', async () => {
    await begin(mode('Off'), 2, { requests: { memory: '1Gi' } });
    await rig.use('10m', '300Mi', 5);
    const small = rig.recommended()['uncappedTarget'];
    const killed = { reason: 'OOMKilled', exitCode: 137, finishedAt: '2026-01-01T00:05:00Z' };
    for (const pod of rig.pods())
      rig.api.change(pods, `${namespace}/${pod.metadata.name}`, (old) => ({
        ...old,
        status: { ...old.status, containerStatuses: [{ name: 'app', lastState: { terminated: killed } } as never] },
      }));
    await rig.use('10m', '300Mi', 3);
    const large = rig.recommended()['uncappedTarget'];
    expect([small, large]).toEqual([
      { cpu: '25m', memory: '380258472' },
      { cpu: '25m', memory: '1555165137' },
    ]);
  });

  test.each([
    [
      'a target that does not exist',
      'nobody',
      {},
      'Cannot read targetRef. Reason: Deployment shop/nobody does not exist',
    ],
    ['a field that is not supported', 'web', { startupBoost: {} }, 'spec.startupBoost: startupBoost is not supported'],
  ])('the status names %s', async (_, target, spec, message) => {
    rig = new VpaRig();
    rig.autoscale({ ...mode('Off'), ...spec }, 'web', target);
    rig.start();
    await rig.use('1m', '1Mi', 1);
    expect(rig.autoscaler().status?.conditions).toContainEqual(
      expect.objectContaining({ type: 'ConfigUnsupported', status: 'True', message }),
    );
  });

  test('the status explains why there is no recommendation', async () => {
    await begin(mode('Off'));
    rig.api.failNext(100, 404, 'NotFound', (_, path) => path.includes('metrics.k8s.io'));
    await rig.use('1m', '1Mi', 1);
    expect(rig.autoscaler().status?.conditions).toEqual([
      {
        type: 'RecommendationProvided',
        status: 'False',
        reason: 'NoMetrics',
        message: 'The API metrics.k8s.io is not served: install metrics-server',
        lastTransitionTime: '2026-01-01T00:00:00Z',
      },
    ]);
  });

  test('without autoscalers, an hour passes with no requests other than watches', async () => {
    rig = new VpaRig();
    rig.start();
    await settled();
    rig.transport.takeCalls();
    await rig.use('1m', '1Mi', 60);
    expect(Object.keys(rig.transport.takeCalls()).filter((call) => !call.startsWith('watch'))).toEqual([]);
  });
});

describe('updates', () => {
  test('half of the pods are evicted at a time, and both they and the autoscaler have an event', async () => {
    await begin(mode('Recreate'));
    await rig.use('900m', '500Mi', 60);
    expect(rig.pods()).toHaveLength(1);
    expect(rig.reasons()).toEqual(['EvictedByVPA', 'EvictedPod']);
  });

  test('a pod is resized in place where that is possible, with its limits in proportion', async () => {
    await begin(mode('InPlaceOrRecreate'), 2, { requests: { cpu: '100m' }, limits: { cpu: '200m' } });
    await rig.use('900m', '1Mi', 60);
    expect(rig.pods().map(({ spec }) => spec.containers[0]?.resources)).toEqual([
      { requests: { cpu: '1038m', memory: '262144k' }, limits: { cpu: '2076m' } },
      { requests: { cpu: '1038m', memory: '262144k' }, limits: { cpu: '2076m' } },
    ]);
    expect(rig.reasons()).toEqual(['InPlaceResizedByVPA', 'InPlaceResizedByVPA']);
  });

  test('a pod that the API server does not resize is evicted', async () => {
    await begin(mode('InPlaceOrRecreate'));
    rig.api.failNext(100, 422, 'Invalid', (_, path) => path.endsWith('/resize'));
    await rig.use('900m', '500Mi', 60);
    expect(rig.reasons()).toEqual(['EvictedByVPA', 'EvictedPod']);
  });

  test('a resize that fails on a busy API server is retried, and the pod is not evicted', async () => {
    await begin(mode('InPlaceOrRecreate'));
    rig.api.failNext(3, 429, 'TooManyRequests', (_, path) => path.endsWith('/resize'));
    await rig.use('900m', '500Mi', 60);
    expect(new Set(rig.reasons())).toEqual(new Set(['InPlaceResizedByVPA']));
  });

  test.each([
    ['Initial', mode('Initial'), 2, 2],
    ['one replica', mode('Recreate'), 1, 1],
    ['one replica that may be evicted', mode('Recreate', { minReplicas: 1 }), 1, 0],
    [
      'a requirement that is not met',
      mode('Recreate', {
        evictionRequirements: [{ resources: ['cpu', 'memory'], changeRequirement: 'TargetLowerThanRequests' }],
      }),
      2,
      2,
    ],
  ])('%s: how many pods stay', async (_, spec, replicas, left) => {
    await begin(spec, replicas);
    await rig.use('900m', '500Mi', 60);
    expect(rig.pods()).toHaveLength(left);
  });

  test('a pod protected by its PodDisruptionBudget does not block another', async () => {
    await begin(mode('Recreate'));
    rig.api.failNext(1000, 429, 'TooManyRequests', (_, path) => path.endsWith('web-1-0/eviction'));
    await rig.use('900m', '500Mi', 5);
    expect(rig.pods().map(({ metadata }) => metadata.name)).toEqual(['web-1-0']);
  });

  test('registers its certificate again after a rollback has restored an earlier one', async () => {
    await begin(mode('Off'));
    rig.api.change(webhookConfigurations, configurationName, (old) => ({
      ...old,
      webhooks: [{ name: 'vpa.k8s.io', clientConfig: { caBundle: 'b3RoZXI=' } } as never],
    }));
    noteRollback();
    await rig.use('900m', '500Mi', 2);
    const { webhooks } = rig.api.get(webhookConfigurations, configurationName) ?? {};
    expect(webhooks?.[0]?.clientConfig).toEqual({ caBundle: 'YXV0aG9yaXR5' });
  });

  test('evicts nothing while another webhook admits the pods, and registers a lost certificate again', async () => {
    await begin(mode('Recreate'));
    const present = (): unknown => rig.api.get(webhookConfigurations, configurationName)?.webhooks?.[0]?.clientConfig;
    const register = (clientConfig: object): void => {
      rig.api.change(webhookConfigurations, configurationName, (old) => ({
        ...old,
        webhooks: [{ name: 'vpa.k8s.io', clientConfig } as never],
      }));
    };
    expect(present()).toMatchObject({ caBundle: 'YXV0aG9yaXR5', service: { name: 'vpa-webhook' } });
    register({ caBundle: 'b3RoZXI=' });
    await rig.use('900m', '500Mi', 60);
    expect(rig.pods()).toHaveLength(2);
    expect(present()).toEqual({ caBundle: 'b3RoZXI=' });
    register({});
    await rig.use('900m', '500Mi', 2);
    expect(present()).toEqual({ caBundle: 'YXV0aG9yaXR5' });
    expect(rig.pods()).toHaveLength(1);
  });
});

describe('admission', () => {
  const review = async (object: object, more: object = {}) =>
    rig.reviewer?.review({
      uid: 'r1',
      operation: 'CREATE',
      namespace,
      resource: { group: '', version: 'v1', resource: 'pods' },
      object: object as never,
      ...more,
    });
  const patchOf = (response: { readonly patch?: string | undefined } | undefined): unknown =>
    JSON.parse(Buffer.from(response?.patch ?? 'W10=', 'base64').toString('utf8'));
  const newPod = (): object => ({ ...rig.pods()[0], metadata: { ...rig.pods()[0]?.metadata, name: undefined } });

  test('a new pod gets the recommendation and an annotation that names the autoscaler', async () => {
    await begin(mode('Initial'));
    await rig.use('900m', '1Mi', 10);
    expect(patchOf(await review(newPod()))).toEqual([
      {
        op: 'add',
        path: '/spec/containers/0/resources',
        value: { requests: { cpu: '1038m', memory: '262144k' } },
      },
      {
        op: 'add',
        path: '/metadata/annotations',
        value: {
          vpaObservedContainers: 'app',
          vpaUpdates: 'Pod resources updated by web: container 0: cpu request, memory request',
        },
      },
    ]);
    expect(await review({ ...newPod(), metadata: { name: 'alone' } })).toEqual({ uid: 'r1', allowed: true });
  });

  test('with mode Off, the pod is unchanged', async () => {
    await begin(mode('Off'));
    await rig.use('900m', '1Mi', 10);
    expect(await review(newPod())).toEqual({ uid: 'r1', allowed: true });
  });

  test('rejects an invalid autoscaler with all its errors', async () => {
    await begin(mode('Off'));
    const resource = { group: 'autoscaling.k8s.io', version: 'v1', resource: 'verticalpodautoscalers' };
    const validate = async (spec: object): Promise<readonly string[]> => {
      const targetRef = { kind: 'Deployment', name: 'web' };
      const object = { metadata: { name: 'x' }, spec: { targetRef, ...spec } };
      const response = await review(object, { resource });
      return [String(response?.allowed), response?.status?.message ?? '', ...(response?.warnings ?? [])];
    };
    expect(await validate(mode('Recreate'))).toEqual(['true', '']);
    expect(await validate(mode('Auto'))).toEqual([
      'true',
      '',
      'spec.updatePolicy.updateMode: "Auto" is deprecated and means "Recreate". Use one of: InPlaceOrRecreate, Initial, Off, Recreate',
    ]);
    const which = 'VerticalPodAutoscaler.autoscaling.k8s.io "x" is invalid: ';
    expect(await validate(mode('InPlace', { minReplicas: 0 }))).toEqual([
      'false',
      `${which}[spec.updatePolicy.updateMode: Forbidden: InPlace is not supported; InPlaceOrRecreate is, spec.updatePolicy.minReplicas: Invalid value: 0: minReplicas has to be positive]`,
    ]);
    const policy = { containerName: 'a', minAllowed: { cpu: 2 }, maxAllowed: { cpu: '1' } };
    expect(await validate({ resourcePolicy: { containerPolicies: [policy] } })).toEqual([
      'false',
      `${which}spec.resourcePolicy.containerPolicies[0].maxAllowed[cpu]: Invalid value: "1": max resource for cpu is lower than min of "2"`,
    ]);
  });
});
