import type { ContainerStats } from '../../cri/client/messages.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { ReadableLimits } from '../cgroups/cgroup-tree.ts';
import type { ContainerResize } from '../pod/container-resize.ts';
import { containerAmounts, podResources, cpuQuotaUs, cpuShares } from '../pod/resources.ts';
import { noUsage } from '../testing/memory-cgroups.ts';
import { PodResizer } from './pod-resizer.ts';

const sized = (name: string, cpu: string, memory: string): Container => ({
  name,
  resources: { requests: { cpu, memory }, limits: { cpu, memory } },
});
const podOf = (...containers: readonly Container[]): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'p', uid: 'u' },
  spec: { containers },
  status: {},
});

function limitsOf(pod: Pod): ReadableLimits {
  const amounts = podResources(pod);
  return {
    cpuShares: cpuShares(amounts.cpuMilli),
    cpuQuotaUs: cpuQuotaUs(amounts.cpuLimitMilli ?? 0),
    memoryBytes: amounts.memoryLimitBytes ?? 0,
  };
}

/** Resizes a pod from `before` to `after` and returns the writes in order. */
async function resize(
  before: Pod,
  after: Pod,
  { podUsage = 0, usage = 0, fails = '' } = {},
): Promise<{ readonly log: readonly string[]; readonly error?: string }> {
  const log: string[] = [];
  const resizes = after.spec.containers.map(
    (container, index): ContainerResize => ({
      container,
      id: container.name,
      from: containerAmounts(before.spec.containers[index]?.resources, undefined),
      to: containerAmounts(container.resources, after.spec.resources),
    }),
  );
  const resizer = new PodResizer({
    limitFiles: { resize: () => undefined },
    cri: {
      updateContainerResources: async (id, { cpu_quota: quota, memory_limit_in_bytes: memory }) => {
        if (id === fails) throw new Error('the runtime refuses');
        log.push(`${id} cpu=${quota} memory=${(memory ?? 0) / 2 ** 20}`);
      },
      // As on a node without cgroups, where this is the host's usage.
      listContainerStats: async () =>
        after.spec.containers.map(({ name }) => ({ containerId: name, usageBytes: 2 ** 40 }) as ContainerStats),
    },
    cgroups: {
      limits: limitsOf,
      throttle: async () => undefined,
      read: async () => limitsOf(before),
      usage: async (_, id) => ({ ...noUsage, memoryBytes: id === undefined ? podUsage : usage }),
      set: async (_, limits) => {
        log.push(
          `pod ${Object.entries(limits)
            .map(([name, value]) => `${name}=${name === 'memoryBytes' ? value / 2 ** 20 : value}`)
            .join()}`,
        );
      },
    },
    cache: { inspectAgain: () => undefined },
    rules: { memoryCapacityBytes: 2 ** 32, cpuQuota: true, oomGroup: false },
  });
  try {
    await resizer.apply(after, resizes, async () => undefined);
    return { log };
  } catch (err) {
    return { log, error: (err as Error).message };
  }
}

describe('PodResizer', () => {
  test('a growing pod is resized before its containers, and decreases come first', async () => {
    const { log } = await resize(
      podOf(sized('a', '100m', '20Mi'), sized('b', '200m', '40Mi')),
      podOf(sized('a', '400m', '60Mi'), sized('b', '100m', '30Mi')),
    );
    expect(log).toEqual([
      'pod memoryBytes=90',
      'b cpu=20000 memory=30',
      'a cpu=10000 memory=60',
      'pod cpuQuotaUs=50000',
      'pod cpuShares=512',
      'b cpu=10000 memory=30',
      'a cpu=40000 memory=60',
    ]);
  });

  test('a shrinking pod is resized after its containers', async () => {
    const { log } = await resize(podOf(sized('a', '400m', '60Mi')), podOf(sized('a', '100m', '30Mi')));
    expect(log).toEqual([
      'a cpu=40000 memory=30',
      'pod memoryBytes=30',
      'a cpu=10000 memory=30',
      'pod cpuShares=102',
      'pod cpuQuotaUs=10000',
    ]);
  });

  test('a memory limit below the current usage is rejected without any change', async () => {
    expect(
      await resize(podOf(sized('a', '1', '60Mi')), podOf(sized('a', '2', '30Mi')), {
        podUsage: 41,
        usage: 40 * 2 ** 20,
      }),
    ).toEqual({
      log: [],
      error:
        'cannot decrease memory limits: attempting to set container "a" memory limit (31457280) below current usage (41943040)',
    });
    expect(
      (
        await resize(podOf(sized('a', '1', '60Mi')), podOf(sized('a', '1', '30Mi')), {
          podUsage: 2 ** 25,
          usage: 2 ** 25,
        })
      ).error,
    ).toMatch(/^cannot decrease memory limits: \[attempting to set pod memory limit \(31457280\) .*, attempting/);
  });

  test('pod limits apply to containers without their own, and correct values are not written', async () => {
    const bare = {
      ...podOf({ name: 'a' }),
      spec: {
        containers: [{ name: 'a' }],
        resources: { requests: { cpu: '1' }, limits: { cpu: '1', memory: '64Mi' } },
      },
    };
    expect((await resize(podOf({ name: 'a' }), bare)).log).toEqual([
      'a cpu=0 memory=64',
      'pod memoryBytes=64',
      'pod cpuShares=1024',
      'a cpu=100000 memory=64',
      'pod cpuQuotaUs=100000',
    ]);
    expect((await resize(bare, { ...bare, spec: { ...bare.spec, containers: [] } })).log).toEqual([]);
  });

  test('stops at the first failure: the pod keeps the limits that its containers may still need', async () => {
    const { log, error } = await resize(
      podOf(sized('a', '1', '60Mi'), sized('b', '1', '60Mi')),
      podOf(sized('a', '1', '50Mi'), sized('b', '1', '40Mi')),
      { fails: 'a' },
    );
    expect(error).toBe('the runtime refuses');
    expect(log).toEqual(['b cpu=100000 memory=40']);
  });
});
