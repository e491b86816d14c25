import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { decodeResponse, encodeResponse, readCheckpoint, writeCheckpoint } from './checkpoint.ts';

let directory: string;
let file: string;
beforeEach(() => {
  directory = temporaryDirectory('checkpoint-');
  file = path.join(directory, 'kubelet_internal_checkpoint');
});

const entry = {
  PodUID: 'bf52b2cd-b611-4e79-86b1-280b283185c3',
  ContainerName: 'check',
  ResourceName: 'nvidia.com/gpu',
  DeviceIDs: { '-1': ['tegra'] },
  AllocResp: 'Ch8KFk5WSURJQV9WSVNJQkxFX0RFVklDRVMSBXRlZ3Jh',
};

test.each([
  [
    'no pods',
    {
      Data: {
        PodDeviceEntries: null,
        RegisteredDevices: { 'nvidia.com/gpu': ['GPU-0650a168-e770-3ea8-8ac3-8a1d419763e0'] },
      },
      Checksum: 3952659280,
    },
  ],
  [
    'one pod',
    {
      Data: { PodDeviceEntries: [entry], RegisteredDevices: { 'nvidia.com/gpu': ['tegra'] } },
      Checksum: 3660592824,
    },
  ],
])('reads an upstream checkpoint and writes the same checksum: %s', async (_, stored) => {
  await writeFile(file, JSON.stringify(stored));
  expect(await readCheckpoint(file)).toEqual(stored.Data);
  await writeCheckpoint(file, stored.Data);
  expect(await readCheckpoint(file)).toEqual(stored.Data);
});

test('rejects a corrupt checkpoint but accepts a missing one', async () => {
  expect(await readCheckpoint(file)).toBeUndefined();
  await writeFile(
    file,
    JSON.stringify({ Data: { PodDeviceEntries: [entry], RegisteredDevices: {} }, Checksum: 3660592824 }),
  );
  await expect(readCheckpoint(file)).rejects.toThrow('checkpoint is corrupted');
});

test("the plugin's response round-trips", () => {
  expect(decodeResponse(entry.AllocResp).envs).toEqual({ NVIDIA_VISIBLE_DEVICES: 'tegra' });
  expect(encodeResponse({ envs: { NVIDIA_VISIBLE_DEVICES: 'tegra' } })).toBe(entry.AllocResp);
});
