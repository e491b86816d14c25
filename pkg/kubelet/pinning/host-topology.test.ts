import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { numaNodes } from './numa-nodes.ts';
import { hostCpus } from './host-cpus.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('system-');
});

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [name, text] of Object.entries(files)) {
    await mkdir(path.dirname(path.join(directory, name)), { recursive: true });
    await writeFile(path.join(directory, name), `${text}\n`);
  }
}

test('reads the topology from sysfs, skipping offline CPUs', async () => {
  await write({ 'cpu/online': '0-1,3', 'node/node0/cpulist': '0', 'node/node1/cpulist': '1,3' });
  for (const [id, siblings, socket] of [
    [0, '0', 0],
    [1, '1,3', 1],
    [3, '1,3', 1],
  ])
    await write({
      [`cpu/cpu${id}/topology/thread_siblings_list`]: `${siblings}`,
      [`cpu/cpu${id}/topology/physical_package_id`]: `${socket}`,
      [`cpu/cpu${id}/cache/index0/level`]: '1',
      [`cpu/cpu${id}/cache/index3/level`]: '3',
      [`cpu/cpu${id}/cache/index3/shared_cpu_list`]: `${siblings}`,
    });
  expect(hostCpus(directory)).toEqual([
    { id: 0, core: 0, socket: 0, numaNode: 0, cache: 0 },
    { id: 1, core: 1, socket: 1, numaNode: 1, cache: 1 },
    { id: 3, core: 1, socket: 1, numaNode: 1, cache: 1 },
  ]);
});

test('a VM without topology information has one node of single cores', async () => {
  await write({ 'cpu/online': '0-1' });
  expect(hostCpus(directory)).toEqual([0, 1].map((id) => ({ id, core: id, socket: 0, numaNode: 0, cache: 0 })));
});

test('reads the memory of NUMA nodes', async () => {
  expect(numaNodes(1000, directory)).toEqual([{ id: 0, memoryBytes: 1000, hugePages: new Map(), distances: [10] }]);
  await write({
    'node/online': '0',
    'node/node0/meminfo': 'Node 0 MemTotal:       16 kB\nNode 0 MemFree:        1 kB',
    'node/node0/distance': '10',
    'node/node0/hugepages/hugepages-2048kB/nr_hugepages': '3',
  });
  expect(numaNodes(1000, directory)).toEqual([
    { id: 0, memoryBytes: 16_384, hugePages: new Map([[2 ** 21, 3 * 2 ** 21]]), distances: [10] },
  ]);
});
