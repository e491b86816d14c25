import { readFileSync } from 'node:fs';
import { attempt } from '../../base/errors.ts';
import { type MountPoint, parseMountinfo } from '../../base/mountinfo.ts';

/** Returns the mounts that a process sees, or none on a host without /proc. */
export function mountPoints(pid: number | 'self' = 'self'): readonly MountPoint[] {
  return parseMountinfo(attempt(() => readFileSync(`/proc/${pid}/mountinfo`, 'utf8'), 'ENOENT') ?? '');
}
