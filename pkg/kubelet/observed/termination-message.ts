import { open } from 'node:fs/promises';
import path from 'node:path';
import { isNotFound } from '../../base/errors.ts';
import type { ContainerStatus } from '../../cri/client/messages.ts';
import { messagePathAnnotation, messagePolicyAnnotation } from '../contracts/labels.ts';
import { lastLines } from '../logs/log-reader.ts';

const messageBytesMax = 4096;
const fallbackBytesMax = 2048;
const fallbackLines = 80;

/**
 * Returns the termination message of an exited container. With FallbackToLogsOnError, a failed container without a
 * message gets the end of its log.
 */
export async function terminationMessage(status: ContainerStatus): Promise<string> {
  const wanted = path.resolve('/', status.annotations[messagePathAnnotation] ?? '');
  const mount = status.mounts.find(
    ({ container_path: target }) => target !== '/' && path.resolve('/', target) === wanted,
  );
  const text = mount === undefined ? '' : await readEnd(mount.host_path);
  if (text !== '' || status.exitCode === 0 || status.annotations[messagePolicyAnnotation] !== 'FallbackToLogsOnError')
    return text;
  return lastLines(status.logPath, fallbackLines, fallbackBytesMax);
}

async function readEnd(file: string): Promise<string> {
  try {
    const handle = await open(file, 'r');
    try {
      const buffer = Buffer.alloc(messageBytesMax);
      const start = Math.max(0, (await handle.stat()).size - messageBytesMax);
      const { bytesRead } = await handle.read(buffer, 0, messageBytesMax, start);
      return buffer.toString('utf8', 0, bytesRead);
    } finally {
      await handle.close();
    }
  } catch (err) {
    if (isNotFound(err)) return '';
    throw err;
  }
}
