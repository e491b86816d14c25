import { readFileSync } from 'node:fs';
import { attempt } from '../../base/errors.ts';

export interface MountPoint {
  readonly path: string;
  /** The file system, as MAJOR:MINOR. */
  readonly device: string;
  /** The directory of that file system that is mounted. */
  readonly root: string;
  readonly isReadOnly: boolean;
  /** Whether it is unmounted together with the mount that it was copied from. */
  readonly isSlave: boolean;
}

function decode(field: string): string {
  const bytes = field.replace(/\\([0-7]{3})/g, (_, digits: string) => String.fromCharCode(parseInt(digits, 8)));
  return Buffer.from(bytes, 'latin1').toString();
}

/** Parses /proc/PID/mountinfo, which must have been read as Latin-1. */
export function parseMountPoints(text: string): readonly MountPoint[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => {
      const [, , device = '', root = '', path = '', options = '', ...tags] = (line.split(' - ')[0] ?? '').split(' ');
      return {
        path: decode(path),
        device,
        root: decode(root),
        isReadOnly: options.split(',').includes('ro'),
        isSlave: tags.some((tag) => tag.startsWith('master:')),
      };
    });
}

/** Returns the mounts that a process sees, or none on a host without /proc. */
export function mountPoints(pid: number | 'self' = 'self'): readonly MountPoint[] {
  return parseMountPoints(attempt(() => readFileSync(`/proc/${pid}/mountinfo`, 'latin1'), 'ENOENT') ?? '');
}
