import type { ContainerStats } from '../../cri/client/messages.ts';
import { containerNameLabel, podNameLabel, podNamespaceLabel, podUidLabel } from '../contracts/labels.ts';
import { parseNetDev } from '../host/network-counters.ts';
import { CpuRates, resourceMetrics, statsSummary, type SummaryInputs } from './stats-summary.ts';

const nowMs = Date.parse('2026-11-20T14:00:00Z');
const row = {
  containerId: 'c1',
  name: 'web',
  labels: { [podUidLabel]: 'u', [podNameLabel]: 'web-0', [podNamespaceLabel]: 'shop', [containerNameLabel]: 'web' },
  timestampNs: nowMs * 1e6,
  cpuNs: 2e9,
  workingSetBytes: 50,
  writableLayerBytes: 3,
  writableLayerInodes: 2,
} as unknown as ContainerStats;

const waited = { total: 12, avg10: 1.5, avg60: 0.5, avg300: 0.1 };
const faults = { rssBytes: 30, pageFaults: 9, majorPageFaults: 2 };
const pressure = { some: waited, full: waited };

const space = { capacityBytes: 100, availableBytes: 60, inodes: 10, inodesFree: 7 };

/** The pod's usage exceeds its running container's, because it includes the sandbox and an earlier instance. */
const inputs = (cpuNs: number, atMs = nowMs): SummaryInputs => ({
  stats: [row],
  pods: [
    {
      uid: 'u',
      namespace: 'shop',
      name: 'web-0',
      cgroup: '/kubepods/podu',
      startTime: '2026-11-20T13:00:00Z',
      cpuNs,
      memoryBytes: 90,
      workingSetBytes: 70,
      ...faults,
      networks: parseNetDev('\n\neth0: 500 4 1 0 0 0 0 0 600 5 2 0 0 0 0 0'),
    },
  ],
  claims: [
    {
      uid: 'u',
      namespace: 'shop',
      claim: 'data-web-0',
      volume: 'data',
      directory: '/data',
      capacityBytes: 100,
      availableBytes: 60,
      usedBytes: 40,
      inodes: 10,
      inodesFree: 7,
      inodesUsed: 3,
    },
  ],
  ownVolumes: [
    { uid: 'u', volume: 'cache', directory: '/cache', isOnDisk: true, ...space, usedBytes: 7, inodesUsed: 2 },
    { uid: 'u', volume: 'token', directory: '/token', isOnDisk: false, ...space, usedBytes: 1, inodesUsed: 1 },
  ],
  storage: {
    logs: new Map([['c1', { bytes: 5, inodes: 1 }]]),
    logDisk: { capacityBytes: 20, availableBytes: 9, inodes: 30, freeInodes: 25 },
    imageDisk: { capacityBytes: 40, availableBytes: 8, inodes: 50, freeInodes: 45 },
    images: { bytes: 11, inodes: 4 },
  },
  system: [
    {
      name: 'pods',
      cpuNs,
      memoryBytes: 80,
      workingSetBytes: 60,
      ...faults,
      memoryLimitBytes: 100,
      pressures: { cpu: pressure },
      swap: { usedBytes: 5 },
    },
  ],
  memoryLimits: new Map([
    ['u', 200],
    ['c1', 0],
  ]),
  processes: new Map([['u', 4]]),
  pressures: new Map([['c1', { cpu: pressure }]]),
  swap: new Map([
    ['node', { usedBytes: 30, limitBytes: 100 }],
    ['u', { usedBytes: 12 }],
    ['c1', { usedBytes: 10, limitBytes: 25 }],
  ]),
  node: {
    nodeName: 'w1',
    startMs: nowMs - 60_000,
    nowMs: atMs,
    cpuNs: 9e9,
    memory: { totalBytes: 1000, usageBytes: 400, workingSetBytes: 300, ...faults },
    disk: { capacityBytes: 10, availableBytes: 4, inodes: 9, freeInodes: 5 },
    networks: [],
    pressures: { io: pressure },
    processIds: { available: 90, capacity: 100 },
  },
});

test('/metrics/resource has the node, its containers and its pods', () => {
  const text = resourceMetrics(inputs(3e9), new Map([['c1', nowMs - 1000]]));
  const samples = text.split('\n').filter((line) => !line.startsWith('#') && line !== '');
  const container = '{container="web",namespace="shop",pod="web-0"}';
  expect(samples).toEqual([
    `node_cpu_usage_seconds_total 9 ${nowMs}`,
    `node_memory_working_set_bytes 300 ${nowMs}`,
    `node_swap_usage_bytes 30 ${nowMs}`,
    `container_cpu_usage_seconds_total${container} 2 ${nowMs}`,
    `container_memory_working_set_bytes${container} 50 ${nowMs}`,
    `container_swap_usage_bytes${container} 10 ${nowMs}`,
    `container_swap_limit_bytes${container} 25 ${nowMs}`,
    `container_start_time_seconds${container} ${(nowMs - 1000) / 1000}`,
    `pod_cpu_usage_seconds_total{namespace="shop",pod="web-0"} 3 ${nowMs}`,
    `pod_memory_working_set_bytes{namespace="shop",pod="web-0"} 70 ${nowMs}`,
    `pod_swap_usage_bytes{namespace="shop",pod="web-0"} 12 ${nowMs}`,
    'resource_scrape_error 0',
  ]);
});

test('/stats/summary has node, pod and container swap, even if it is zero', () => {
  const time = '2026-11-20T14:00:00Z';
  const of = (given: SummaryInputs): unknown => {
    const { node, pods } = statsSummary(given, new CpuRates(), new Map());
    const [pod] = pods as readonly {
      readonly swap: object;
      readonly containers: readonly { readonly swap: object }[];
    }[];
    return [(node as { readonly swap: object }).swap, pod?.swap, pod?.containers[0]?.swap];
  };
  expect(of(inputs(3e9))).toEqual([
    { time, swapAvailableBytes: 70, swapUsageBytes: 30 },
    { time, swapUsageBytes: 12 },
    { time, swapAvailableBytes: 15, swapUsageBytes: 10 },
  ]);
  const none = { time, swapAvailableBytes: 0, swapUsageBytes: 0 };
  expect(of({ ...inputs(3e9), swap: new Map() })).toEqual([none, none, none]);
});

test('/stats/summary has file systems, system containers and pressure stall information', () => {
  const { node, pods } = statsSummary(inputs(3e9), new CpuRates(), new Map());
  const time = '2026-11-20T14:00:00Z';
  const images = { time, capacityBytes: 40, availableBytes: 8, inodes: 50, inodesFree: 45 };
  const imageFs = { ...images, usedBytes: 11, inodesUsed: 4 };
  expect(node).toMatchObject({
    io: { time, psi: pressure },
    memory: { time, availableBytes: 700, usageBytes: 400, workingSetBytes: 300, ...faults },
    runtime: { imageFs, containerFs: imageFs },
    systemContainers: [
      {
        name: 'pods',
        startTime: '2026-11-20T13:59:00Z',
        cpu: { usageCoreNanoSeconds: 3e9, psi: pressure },
        memory: { time, availableBytes: 40, usageBytes: 80, workingSetBytes: 60, ...faults },
        swap: { time, swapUsageBytes: 5 },
      },
    ],
  });
  expect(pods).toMatchObject([
    {
      containers: [
        {
          cpu: { psi: pressure },
          rootfs: { ...images, usedBytes: 3, inodesUsed: 2 },
          logs: { time, capacityBytes: 20, availableBytes: 9, usedBytes: 5, inodes: 30, inodesFree: 25, inodesUsed: 1 },
        },
      ],
    },
  ]);
});

test('/stats/summary has pod usage rates and PVC usage', () => {
  const time = '2026-11-20T14:00:10Z';
  const rates = new CpuRates();
  const started = new Map([['c1', nowMs - 60_000]]);
  statsSummary(inputs(3e9), rates, started);
  const { node, pods } = statsSummary(inputs(4e9, nowMs + 10_000), rates, started);
  expect(node).toMatchObject({ memory: { availableBytes: 700, usageBytes: 400, workingSetBytes: 300 } });
  expect(pods).toEqual([
    expect.objectContaining({
      podRef: { name: 'web-0', namespace: 'shop', uid: 'u' },
      startTime: '2026-11-20T13:00:00Z',
      cpu: { time, usageNanoCores: 1e8, usageCoreNanoSeconds: 4e9 },
      memory: { time, availableBytes: 130, usageBytes: 90, workingSetBytes: 70, ...faults },
      containers: [expect.objectContaining({ name: 'web', startTime: '2026-11-20T13:59:00Z' })],
      network: {
        time,
        name: 'eth0',
        rxBytes: 500,
        rxErrors: 1,
        txBytes: 600,
        txErrors: 2,
        interfaces: [{ name: 'eth0', rxBytes: 500, rxErrors: 1, txBytes: 600, txErrors: 2 }],
      },
      // Counts only the pod's volumes that are on the node's file system.
      'ephemeral-storage': {
        time,
        capacityBytes: 10,
        availableBytes: 4,
        usedBytes: 7 + 5 + 3,
        inodes: 9,
        inodesFree: 5,
        inodesUsed: 2 + 1 + 2,
      },
      process_stats: { process_count: 4 },
      volume: [
        { time, name: 'cache', ...space, usedBytes: 7, inodesUsed: 2 },
        { time, name: 'token', ...space, usedBytes: 1, inodesUsed: 1 },
        {
          time,
          name: 'data',
          pvcRef: { name: 'data-web-0', namespace: 'shop' },
          capacityBytes: 100,
          availableBytes: 60,
          usedBytes: 40,
          inodes: 10,
          inodesFree: 7,
          inodesUsed: 3,
        },
      ],
    }),
  ]);
});

test('the first /stats/summary has the average CPU usage since each start', () => {
  const { pods } = statsSummary(inputs(3.6e9), new CpuRates(), new Map([['c1', nowMs - 60_000]]));
  const anyRate = { usageNanoCores: expect.any(Number) as number };
  expect(pods).toMatchObject([{ cpu: { usageNanoCores: 1e6 }, containers: [{ cpu: anyRate }] }]);
});
