import type { Pod } from '../../generated/types/core-v1.ts';
import { pressureRejection } from './pressure-admission.ts';

function pod(spec: Partial<Pod['spec']> = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p' },
    spec: { containers: [{ name: 'c' }], ...spec },
    status: {},
  };
}
const burstable = pod({ containers: [{ name: 'c', resources: { requests: { memory: '1Mi' } } }] });
const tolerant = pod({ tolerations: [{ key: 'node.kubernetes.io/memory-pressure', operator: 'Exists' }] });
const critical = pod({ priority: 2_000_000_000 });
const none = { memory: false, disk: false, pid: false };
const message = (text: string): string => `The node had condition: [${text}]. `;

test.each([
  ['without pressure anything', none, pod(), undefined],
  ['under memory pressure a pod without requests', { ...none, memory: true }, pod(), message('MemoryPressure')],
  ['under memory pressure one with requests', { ...none, memory: true }, burstable, undefined],
  ['under memory pressure one that tolerates it', { ...none, memory: true }, tolerant, undefined],
  ['under disk pressure any', { ...none, disk: true }, burstable, message('DiskPressure')],
  ['under several', { ...none, memory: true, pid: true }, tolerant, message('MemoryPressure PIDPressure')],
  ['a critical one', { memory: true, disk: true, pid: true }, critical, undefined],
])('%s', (_, pressure, wanted, rejection) => {
  expect(pressureRejection(wanted, pressure)?.message).toBe(rejection);
});
