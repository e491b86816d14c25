import { stub } from '../../base/testing/stub.ts';
import type { CgroupUsage } from '../cgroups/cgroup-usage.ts';
import type { DiskUse, HostUsage } from '../host/host-info.ts';
import { SignalObserver } from './signal-observations.ts';

test.each([
  { hasOwnMemory: false, hostBytes: 5_000, usedBytes: 900, available: 5_000 },
  { hasOwnMemory: true, hostBytes: 5_000, usedBytes: 900, available: 100 },
  { hasOwnMemory: true, hostBytes: 5_000, usedBytes: 1_100, available: 0 },
  { hasOwnMemory: true, hostBytes: 50, usedBytes: 900, available: 50 },
])(
  'the available memory follows the size of the node: %j',
  async ({ hasOwnMemory, hostBytes, usedBytes, available }) => {
    const observer = new SignalObserver({
      hostInfo: { memoryBytes: 1_000, hasOwnMemory },
      usage: stub<HostUsage>({
        availableMemoryBytes: () => hostBytes,
        diskUse: () => stub<DiskUse>({ capacityBytes: 0, inodes: 0 }),
        processIds: () => ({ available: 1, capacity: 1 }),
      }),
      rootDir: '/',
      cri: { imageFilesystems: async () => [] },
      cgroups: {
        memory: async () => undefined,
        nodeUsage: async () => stub<CgroupUsage>({ workingSetBytes: usedBytes }),
      },
    });
    expect((await observer.all())['memory.available']).toEqual({ available, capacity: 1_000 });
  },
);
