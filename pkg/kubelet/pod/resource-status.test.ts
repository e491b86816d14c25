import type { ResourceRequirements } from '../../generated/types/core-v1.ts';
import { containerResourceStatus } from './resource-status.ts';
import type { RuntimeContainer } from './runtime-state.ts';

function actualResources(resources: ResourceRequirements, inRuntime: RuntimeContainer['resources']): unknown {
  const running = { state: 'CONTAINER_RUNNING', resources: inRuntime } as RuntimeContainer;
  return containerResourceStatus({ name: 'main', resources }, running, undefined).resources;
}

test("a container's limits include those that it gets from its pod", () => {
  const inRuntime = { cpu_quota: 50_000, cpu_period: 100_000, memory_limit_in_bytes: 2 ** 20 };
  expect(actualResources({ limits: { memory: '1Mi' } }, inRuntime)).toEqual({ limits: { cpu: '500m', memory: '1Mi' } });
  expect(actualResources({ limits: { cpu: '500m' } }, inRuntime)).toEqual({ limits: { cpu: '500m', memory: '1Mi' } });
});

test('a container without a CPU request does not get one from its minimal shares', () => {
  const resources = { limits: { memory: '1Mi' }, requests: { memory: '1Mi' } };
  expect(actualResources(resources, { cpu_shares: 2, memory_limit_in_bytes: 2 ** 20 })).toEqual(resources);
});

test('a memory limit is reported in whole bytes', () => {
  expect(actualResources({ limits: { memory: '107374182400m' } }, { memory_limit_in_bytes: 107_374_183 })).toEqual({
    limits: { memory: '107374183' },
  });
});
