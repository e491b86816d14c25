import { readFile } from 'node:fs/promises';
import path from 'node:path';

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
      const mounts = (await read('proc/self/mountinfo'))
        .split('\n')
        .map((line) => line.split(' '))
        .filter(([, , , , point]) => point !== undefined && `${directory}/`.startsWith(path.join(point, '/')));
      // The innermost mount, and the last one if several share its mount point.
      const mount = mounts.toSorted((a, b) => (a[4]?.length ?? 0) - (b[4]?.length ?? 0)).at(-1);
      return mount?.at(-1)?.split(',').includes('seclabel') === true;
    },
  };
}
