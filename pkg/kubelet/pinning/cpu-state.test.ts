import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { readCpuState, writeCpuState } from './cpu-state.ts';

let directory: string;
let file: string;
beforeEach(() => {
  directory = temporaryDirectory('cpu-state-');
  file = path.join(directory, 'cpu_manager_state');
});

test.each([
  ['without policy', { policyName: 'none', defaultCpuSet: '', checksum: 1353318690 }, { shared: [], exclusive: {} }],
  [
    'with containers',
    {
      policyName: 'none',
      defaultCpuSet: '1-3',
      entries: { pod: { container1: '4-6', container2: '1-3' } },
      checksum: 3610638499,
    },
    { shared: [1, 2, 3], exclusive: { pod: { container1: [4, 5, 6], container2: [1, 2, 3] } } },
  ],
])('reads an upstream checkpoint and writes the same checksum: %s', async (_, stored, assignments) => {
  await writeFile(file, JSON.stringify(stored));
  expect(await readCpuState(file, 'none')).toEqual(assignments);
  await writeCpuState(file, 'none', assignments);
  expect(await readCpuState(file, 'none')).toEqual(assignments);
});

test('rejects a corrupt checkpoint or one of another policy with instructions, but accepts a missing one', async () => {
  expect(await readCpuState(file, 'static')).toBeUndefined();
  await writeCpuState(file, 'none', { shared: [], exclusive: {} });
  await expect(readCpuState(file, 'static')).rejects.toThrow(
    `could not restore state from checkpoint: configured policy "static" differs from state checkpoint policy "none", please drain this node and delete the CPU manager checkpoint file "${file}" before restarting Kubelet`,
  );
  await writeFile(file, JSON.stringify({ policyName: 'static', defaultCpuSet: '0-1', checksum: 1353318690 }));
  await expect(readCpuState(file, 'static')).rejects.toThrow('checkpoint is corrupted, please drain');
});
