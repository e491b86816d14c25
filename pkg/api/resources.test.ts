import type { Pod } from '../generated/types/core-v1.ts';
import { podLimits, podRequests } from './resources.ts';

const status = (name: string, allocated: string, held: string) => ({
  name,
  image: '',
  imageID: '',
  ready: true,
  restartCount: 0,
  allocatedResources: { cpu: allocated },
  resources: { requests: { cpu: held }, limits: { cpu: held } },
});

const resizing: Pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'p' },
  spec: {
    containers: [
      { name: 'a', resources: { requests: { cpu: '1' }, limits: { cpu: '1' } } },
      { name: 'b', resources: { requests: { cpu: '100m' }, limits: { cpu: '100m' } } },
    ],
  },
  status: { containerStatuses: [status('a', '500m', '500m'), status('b', '100m', '300m')] },
};

describe('podRequests and podLimits', () => {
  test('during a resize the largest of desired, allocated and actual requests counts, per container', () => {
    expect(podRequests(resizing)).toEqual({ cpu: '1100m' });
    expect(podRequests(resizing, { withStatusAs: '1.36' })).toEqual({ cpu: '1300m' });
    expect(podLimits(resizing, { withStatusAs: '1.36' })).toEqual({ cpu: '1300m' });
  });

  test('in 1.37 the largest total counts', () => {
    const options = { withStatusAs: '1.37' } as const;
    expect(podRequests(resizing, options)).toEqual({ cpu: '1100m' });
    expect(podLimits(resizing, options)).toEqual({ cpu: '1100m' });
    const shrinking = {
      ...resizing,
      status: { containerStatuses: [status('a', '2', '500m'), status('b', '100m', '1')] },
    };
    expect(podRequests(shrinking, options)).toEqual({ cpu: '2100m' });
    expect(podLimits(shrinking, options)).toEqual({ cpu: '1500m' });
    const conditions = [{ type: 'PodResizePending', status: 'True', reason: 'Infeasible' }];
    expect(podRequests({ ...resizing, status: { ...resizing.status, conditions } }, options)).toEqual({ cpu: '800m' });
  });

  test('an infeasible resize does not count', () => {
    const rejected: Pod = {
      ...resizing,
      status: { ...resizing.status, conditions: [{ type: 'PodResizePending', status: 'True', reason: 'Infeasible' }] },
    };
    expect(podRequests(rejected, { withStatusAs: '1.36' })).toEqual({ cpu: '800m' });
    const deferred: Pod = {
      ...resizing,
      status: { ...resizing.status, conditions: [{ type: 'PodResizePending', status: 'True', reason: 'Deferred' }] },
    };
    expect(podRequests(deferred, { withStatusAs: '1.36' })).toEqual({ cpu: '1300m' });
  });

  test('pod-level resources follow the same rule, and the overhead is added once', () => {
    const whole: Pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'p' },
      spec: { containers: [{ name: 'a' }], resources: { requests: { cpu: '1' } }, overhead: { cpu: '100m' } },
      status: { allocatedResources: { cpu: '2100m' }, resources: { requests: { cpu: '1600m' } } },
    };
    expect(podRequests(whole, { withStatusAs: '1.36' })).toEqual({ cpu: '2100m' });
    expect(podRequests(whole)).toEqual({ cpu: '1100m' });
  });
});
