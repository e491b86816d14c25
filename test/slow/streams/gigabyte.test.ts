import { statSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { create } from 'tar';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { stdoutFrames } from '../../robustness/streams/node-rig.ts';
import { Receiver, Sender } from '../../robustness/streams/peers.ts';
import { nodeCommandOutput, routes, Workbench } from '../../robustness/streams/routes.ts';

const gigabyte = 2 ** 30;
/** For the client and all servers together, including buffers that await garbage collection. */
const memoryGrowthBytesMax = 300 * 2 ** 20;

let workbench: Workbench;
let receiver: Receiver;

beforeEach(async () => {
  workbench = await new Workbench().start();
  receiver = new Receiver();
});
afterEach(() => workbench.stop());

/** Returns by how much the memory of this process grows during the transfer. */
async function memoryGrowthBytes(transfer: Promise<unknown>): Promise<number> {
  const startBytes = process.memoryUsage.rss();
  let peakBytes = startBytes;
  const sampler = setInterval(() => (peakBytes = Math.max(peakBytes, process.memoryUsage.rss())), 20);
  await transfer.finally(() => clearInterval(sampler));
  return peakBytes - startBytes;
}

/** Returns a directory with the file `large`, which takes no space on the disk. */
function directoryWithLargeFile(): string {
  const directory = temporaryDirectory('cp-');
  writeFileSync(path.join(directory, 'large'), '');
  truncateSync(path.join(directory, 'large'), gigabyte);
  return directory;
}

describe('a gigabyte needs constant memory', () => {
  test.each(Object.entries(routes))('%s', async (_, route) => {
    const transfer = route(workbench, new Sender(gigabyte), receiver);
    expect(await memoryGrowthBytes(transfer)).toBeLessThan(memoryGrowthBytesMax);
    expect(receiver.receivedBytes).toBe(gigabyte);
  });

  test('a command on a node of the docker driver', async () => {
    const transfer = nodeCommandOutput(new Sender(gigabyte), receiver);
    expect(await memoryGrowthBytes(transfer)).toBeLessThan(memoryGrowthBytesMax);
    expect(receiver.receivedBytes).toBe(gigabyte);
  });

  test('kubectl cp to a pod', async () => {
    workbench.rig.process = (engine, [program]) => {
      if (program === 'tar') engine.pipe(receiver).on('close', () => engine.end());
      else engine.end();
    };
    const { exitCode } = workbench.kubectl(`cp ${directoryWithLargeFile()}/large box:/tmp`);
    expect(await memoryGrowthBytes(exitCode)).toBeLessThan(memoryGrowthBytesMax);
    expect(await exitCode).toBe(0);
    expect(receiver.receivedBytes).toBeGreaterThan(gigabyte);
  });

  test('kubectl cp from a pod', async () => {
    const directory = directoryWithLargeFile();
    const archive = Readable.from(create({ cwd: directory, maxReadSize: 2 ** 16 }, ['large']));
    workbench.rig.process = (engine) => void pipeline(archive, stdoutFrames, engine).catch(() => undefined);
    const { exitCode } = workbench.kubectl(`cp box:large ${directory}/copy`);
    expect(await memoryGrowthBytes(exitCode)).toBeLessThan(memoryGrowthBytesMax);
    expect(await exitCode).toBe(0);
    expect(statSync(path.join(directory, 'copy')).size).toBe(gigabyte);
  });
});
