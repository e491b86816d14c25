import { createWriteStream, statSync } from 'node:fs';
import { type FileHandle, open, readdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import type { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { Clock } from '../../base/clock.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';

export interface RotationLimits {
  readonly containerLogMaxBytes: number;
  readonly containerLogMaxFiles: number;
}

/** The suffix of files that are being compressed. */
const unfinished = '.tmp';
const chunkBytes = 64 * 1024;

/** Returns 20261120-140000, the suffix of a rotated log, which sorts by time. */
export function rotationStamp(nowMs: number): string {
  return new Date(nowMs).toISOString().slice(0, 19).replace(/[-:]/g, '').replace('T', '-');
}

/**
 * Renames logs that exceed the limit, makes the runtime open new ones, deletes the oldest and compresses all rotated
 * logs except the latest, which may still be read:
 *
 *   0.log    0.log.20261120-140010    0.log.20261120-140000.gz
 */
export async function rotateLogs(
  states: readonly PodRuntimeState[],
  limits: RotationLimits,
  deps: { readonly cri: Pick<ContainerRuntime, 'reopenContainerLog'>; readonly clock: Clock },
): Promise<void> {
  for (const container of states.flatMap(({ containers }) => containers)) {
    if (container.state !== 'CONTAINER_RUNNING' || container.logPath === '') continue;
    // Synchronous, because the thread pool would cost ten times as much per call.
    const size = statSync(container.logPath, { throwIfNoEntry: false })?.size;
    // The kubelet was killed after renaming the log, so the runtime still writes to the renamed file.
    if (size === undefined) await deps.cri.reopenContainerLog(container.id);
    if (size === undefined || size < limits.containerLogMaxBytes) continue;
    const rotated = `${container.logPath}.${rotationStamp(deps.clock.nowMs())}`;
    await rename(container.logPath, rotated);
    try {
      await deps.cri.reopenContainerLog(container.id);
    } catch (err) {
      await rename(rotated, container.logPath);
      throw err;
    }
    await removeRotated(container.logPath, limits.containerLogMaxFiles);
  }
}

async function removeRotated(log: string, filesMax: number): Promise<void> {
  const directory = path.dirname(log);
  const prefix = `${path.basename(log)}.`;
  const found = (await readdir(directory)).filter((name) => name.startsWith(prefix)).sort();
  const rotated = found.filter((name) => !name.endsWith(unfinished));
  // If the original still exists, the kubelet was killed right after it finished compressing.
  const copied = rotated.filter((name) => rotated.includes(`${name}.gz`));
  for (const name of copied) rotated.splice(rotated.indexOf(name), 1);
  const doomed = [
    ...copied,
    ...found.filter((name) => name.endsWith(unfinished)),
    ...rotated.splice(0, Math.max(0, rotated.length - (filesMax - 1))),
  ];
  for (const name of doomed) await rm(path.join(directory, name), { force: true });
  for (const name of rotated.slice(0, -1)) if (!name.endsWith('.gz')) await compress(path.join(directory, name));
}

/**
 * Compresses a file. The result gets its final name when it is complete. Uses one fixed buffer, to keep memory usage
 * low.
 */
async function compress(file: string): Promise<void> {
  const source = await open(file, 'r');
  try {
    const gzip = createGzip();
    const written = pipeline(gzip, createWriteStream(`${file}${unfinished}`, { mode: 0o640 }));
    await Promise.all([written, feed(source, gzip)]);
  } finally {
    await source.close();
  }
  await rename(`${file}${unfinished}`, `${file}.gz`);
  await rm(file, { force: true });
}

/** Waits until each chunk is written before the buffer is reused. */
async function feed(source: FileHandle, target: Writable): Promise<void> {
  const buffer = Buffer.alloc(chunkBytes);
  for (;;) {
    const { bytesRead } = await source.read(buffer, 0, chunkBytes, null);
    if (bytesRead === 0) break;
    await new Promise<void>((resolve, reject) => {
      target.write(buffer.subarray(0, bytesRead), (err) =>
        err === null || err === undefined ? resolve() : reject(err),
      );
    });
  }
  target.end();
}
