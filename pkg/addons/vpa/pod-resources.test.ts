import { describe, expect, test } from '@jest/globals';
import type { LimitRange, Pod } from '../../generated/types/core-v1.ts';
import { containerBounds, recommendedResources } from './pod-resources.ts';
import type { ContainerPolicy, VerticalPodAutoscaler } from './types.ts';

const podWith = (resources: object): Pod =>
  ({ spec: { containers: [{ name: 'side' }, { name: 'app', resources }] } }) as unknown as Pod;

function autoscalerWith(target: object, policy: ContainerPolicy = {}): VerticalPodAutoscaler {
  return {
    metadata: {},
    spec: { resourcePolicy: { containerPolicies: [{ containerName: 'app', ...policy }] } },
    status: { recommendation: { containerRecommendations: [{ containerName: 'app', target }] } },
  } as unknown as VerticalPodAutoscaler;
}

const rangeWith = (type: string, more: object): LimitRange =>
  ({ spec: { limits: [{ type, ...more }] } }) as unknown as LimitRange;

describe('the resources of a container', () => {
  const target = { cpu: '1', memory: '1Gi' };
  const [gi, core] = [2 ** 30, 1000];
  test.each([
    ['without limits', {}, {}, { cpu: core, memory: gi }, {}],
    [
      'with limits twice its requests',
      { requests: { cpu: '100m' }, limits: { cpu: '200m' } },
      {},
      undefined,
      { cpu: 2 * core },
    ],
    ['with limits only', { limits: { cpu: '200m', memory: '1Gi' } }, {}, undefined, { cpu: core, memory: gi }],
    [
      'whose limits stay as they are',
      { requests: { cpu: '100m' }, limits: { cpu: '200m' } },
      { controlledValues: 'RequestsOnly' },
      { cpu: 200, memory: gi },
      {},
    ],
    ['that may have less', {}, { maxAllowed: { cpu: '500m' } }, { cpu: 500, memory: gi }, {}],
    ['that must have more', {}, { minAllowed: { memory: '2Gi' } }, { cpu: core, memory: 2 * gi }, {}],
  ] as const)('%s', (_, resources, policy, requests, limits) => {
    const [found, ...others] = recommendedResources(podWith(resources), autoscalerWith(target, policy), {
      min: {},
      max: {},
    });
    expect(others).toEqual([]);
    expect(found).toMatchObject({ index: 1, name: 'app', requests: requests ?? { cpu: core, memory: gi } });
    expect(found?.limits).toEqual(limits);
  });

  test('are unchanged when its policy is Off', () => {
    const autoscaler = autoscalerWith(target, { mode: 'Off' });
    expect(recommendedResources(podWith({}), autoscaler, { min: {}, max: {} })).toEqual([]);
  });

  test('fit the narrowest LimitRanges of the namespace', () => {
    const bounds = containerBounds([
      rangeWith('Container', { max: { cpu: '2' }, min: { memory: '1Gi' } }),
      rangeWith('Container', { max: { cpu: '800m' }, min: { memory: '2Gi' } }),
      rangeWith('Pod', { max: { cpu: '1m' } }),
    ]);
    expect(bounds).toEqual({ min: { memory: 2 * gi }, max: { cpu: 800 } });
    const resources = { requests: { cpu: '100m' }, limits: { cpu: '200m' } };
    const [found] = recommendedResources(podWith(resources), autoscalerWith(target), bounds);
    expect([found?.requests, found?.limits]).toEqual([{ cpu: 400, memory: 2 * gi }, { cpu: 800 }]);
  });
});
