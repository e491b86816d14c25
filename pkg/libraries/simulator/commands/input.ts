import { sleep } from '../../../base/clock.ts';
import { resolvePath } from '../files.ts';
import type { Process } from '../process.ts';
import { lineReader, readAll } from '../shell/pipe.ts';

/** The memory that a reader of /dev/zero allocates per step. */
const zeroBytes = 64 * 1024 * 1024;

export const linesOfText = (text: string): string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
export const joinLines = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

/** Reads a file, or standard input for `-`. If it cannot be read, reports that and returns undefined. */
export async function readFile(process: Process, name: string): Promise<string | undefined> {
  const { files } = process.system;
  const path = resolvePath(process.cwd, name);
  if (name === '-' || path === '/dev/stdin') return readAll(process.input);
  if (path === '/dev/zero') await allocateForever(process);
  const text = path === '/dev/null' ? '' : files.read(path);
  const reason = text === undefined && (files.isDirectory(path) ? 'Is a directory' : 'No such file or directory');
  if (reason !== false) process.err(`${process.argv[0] ?? ''}: can't open '${name}': ${reason}\n`);
  return text;
}

/** Buffers an endless file, until the memory limit kills the container. */
async function allocateForever({ system }: Process): Promise<void> {
  for (;;) {
    system.allocateMemory(zeroBytes);
    await sleep(system.clock, 100, { signal: system.killed });
  }
}

/** Passes on each file, or standard input if there are none. Returns 1 if a file could not be read, and otherwise 0. */
export async function forEachFile(
  process: Process,
  names: readonly string[],
  visit: (text: string, name: string) => void,
): Promise<number> {
  let status = 0;
  for (const name of names.length === 0 ? ['-'] : names) {
    const text = await readFile(process, name);
    if (text === undefined) status = 1;
    else visit(text, name);
  }
  return status;
}

/**
 * Passes on the lines of a file until `visit` returns false. Standard input (`-`) is streamed, so that this works on
 * `kubectl logs -f`. Returns whether the file could be read.
 */
export async function forEachLine(process: Process, name: string, visit: (line: string) => boolean): Promise<boolean> {
  if (name !== '-') {
    const text = await readFile(process, name);
    linesOfText(text ?? '').every(visit);
    return text !== undefined;
  }
  const reader = lineReader(process.input);
  for (let line = await reader.next(); line !== undefined && visit(line); line = await reader.next());
  return true;
}
