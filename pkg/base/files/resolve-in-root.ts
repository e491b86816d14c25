import { lstatSync, readlinkSync } from 'node:fs';
import path from 'node:path';

/** The kernel's limit. */
const symlinksMax = 40;

/** Returns the host path of a file below `root`. Symbolic links resolve as they would in a chroot. */
export function resolveInRoot(root: string, file: string): string {
  const remaining = file.split('/');
  let resolved = '/';
  let links = 0;
  for (let name = remaining.shift(); name !== undefined; name = remaining.shift()) {
    const next = path.posix.join(resolved, name);
    // The root itself may be a link, as /proc/PID/root is.
    if (next === '/' || lstatSync(path.join(root, next), { throwIfNoEntry: false })?.isSymbolicLink() !== true) {
      resolved = next;
      continue;
    }
    if (++links > symlinksMax) throw new Error(`${file}: too many levels of symbolic links`);
    const target = readlinkSync(path.join(root, next));
    if (target.startsWith('/')) resolved = '/';
    remaining.unshift(...target.split('/'));
  }
  return path.join(root, resolved);
}
