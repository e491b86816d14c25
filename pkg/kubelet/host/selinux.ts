import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { parseMountinfo } from '../../base/mountinfo.ts';

/** The SELinux policy of a node. */
export interface SeLinuxHost {
  /** The default label of container files, as USER:ROLE:TYPE:LEVEL. */
  readonly fileContext: string;
  /** Whether the file system that holds a directory stores a label for each file. */
  hasLabels(directory: string): Promise<boolean>;
}

/** Returns undefined if no policy is loaded, or if it has no contexts for containers. */
export async function readSeLinuxHost(root = '/'): Promise<SeLinuxHost | undefined> {
  const read = (file: string): Promise<string> => readFile(path.join(root, file), 'utf8').catch(() => '');
  // Until a policy is loaded, every process has the label "kernel".
  if (['', 'kernel'].includes((await read('proc/self/attr/current')).replace(/[\0\n]+$/, ''))) return undefined;
  const policy = /^\s*SELINUXTYPE\s*=\s*"?([^"\s]+)/m.exec(await read('etc/selinux/config'))?.[1] ?? '';
  const contexts =
    (await read('usr/share/containers/selinux/contexts')) ||
    (await read(`etc/selinux/${policy}/contexts/lxc_contexts`));
  const fileContext = /^\s*file\s*=\s*"?([^"\s]+)/m.exec(contexts)?.[1];
  if (fileContext === undefined) return undefined;
  return {
    fileContext,
    hasLabels: async (directory) => {
      const all = parseMountinfo(await read('proc/self/mountinfo'));
      const mounts = all.filter((mount) => `${directory}/`.startsWith(path.join(mount.path, '/')));
      // The innermost mount, and the last one if several share its mount point.
      const mount = mounts.toSorted((a, b) => a.path.length - b.path.length).at(-1);
      return mount?.fileSystemOptions.includes('seclabel') === true;
    },
  };
}
