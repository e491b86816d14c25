import type { Pod } from '../../generated/types/core-v1.ts';
import { evictionText, type EvictionCause } from './eviction-message.ts';

const mebibyte = 2 ** 20;
const resources = { requests: { memory: '2Mi' } };
const pod = {
  metadata: { name: 'web' },
  spec: {
    resources,
    containers: [{ name: 'within', resources }, { name: 'stopped' }],
    initContainers: [{ name: 'sidecar' }],
  },
} as unknown as Pod;
const cause: EvictionCause = {
  threshold: { signal: 'memory.available', amount: '100Mi', graceMs: 0, reclaim: '0' },
  supply: { available: 50 * mebibyte, capacity: 1000 * mebibyte },
  containers: new Map([
    ['within', 2 * mebibyte],
    ['sidecar', mebibyte],
  ]),
  used: 3 * mebibyte,
};

test('an eviction names the pod, and the containers that use more than they request', () => {
  expect(evictionText(pod, cause)).toEqual({
    message:
      'The node was low on resource: memory. Threshold quantity: 100Mi, available: 50Mi. ' +
      'Pod web was using 3Mi, request is 2Mi, has larger consumption of memory. ' +
      'Container sidecar was using 1Mi, request is 0, has larger consumption of memory. ',
    annotations: {
      offending_pod: 'web',
      offending_pod_usage: '3Mi',
      offending_containers: 'sidecar',
      offending_containers_usage: '1Mi',
      starved_resource: 'memory',
    },
  });
});

test('the message leaves out what was not measured', () => {
  const { message } = evictionText(pod, { ...cause, supply: undefined, used: undefined, containers: new Map() });
  expect(message).toBe('The node was low on resource: memory. ');
});
