import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import { attempt } from '../../base/errors.ts';

/** Returns the trimmed text of a small file, or '' if it cannot be read, as when its process has exited. */
export function readValue(file: string): string {
  return attempt(() => readFileSync(file, 'utf8').trim()) ?? '';
}

/** Returns the fields of each line of a file such as /etc/passwd. */
export function readRows(file: string): readonly (readonly string[])[] {
  return readValue(file)
    .split('\n')
    .map((line) => line.split(':'));
}

export function currentBootId(): string {
  return readValue('/proc/sys/kernel/random/boot_id');
}

/** Lists a directory, or returns nothing if it cannot be read. */
export function listDirectory(directory: string): readonly string[] {
  return attempt(() => readdirSync(directory)) ?? [];
}

export function isSameDirectory(a: string, b: string): boolean {
  return a === b || attempt(() => realpathSync(a) === realpathSync(b)) === true;
}

export function allPids(): readonly number[] {
  return listDirectory('/proc').map(Number).filter(Number.isInteger);
}

/** Returns the one-letter state of a process, such as R or T, or undefined if it does not exist. */
export function processState(pid: number, proc = '/proc'): string | undefined {
  const stat = readValue(`${proc}/${pid}/stat`);
  // The state follows the command name, which may itself contain parentheses.
  return stat === '' ? undefined : stat[stat.lastIndexOf(') ') + 2];
}

export function isRunning(pid: number, proc = '/proc'): boolean {
  return !['Z', 'X', undefined].includes(processState(pid, proc));
}

export function childPids(pid: number, proc = '/proc'): readonly number[] {
  return listDirectory(`${proc}/${pid}/task`)
    .flatMap((thread) => readValue(`${proc}/${pid}/task/${thread}/children`).split(' '))
    .filter(Boolean)
    .map(Number);
}

/** Sends a signal, unless the process has exited already. */
export function signalProcess(pid: number, signal: NodeJS.Signals | number): void {
  attempt(() => process.kill(pid, signal), 'ESRCH');
}
