import { lstat, readFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { nodeDirectory } from '../model/state/layout.ts';
import { pathOnDisk } from '../model/state/node-disk.ts';

/**
 * Reports whether a node's copy of a file such as /etc/passwd has only the host's lines and those that each boot
 * writes. Such a file is not saved, so that a node on another host gets that host's lines.
 */
export function hasOnlyHostLines(copy: string, host: string, written: RegExp): boolean {
  const lines = new Set(host.split('\n'));
  return copy.split('\n').every((line) => lines.has(line) || written.test(line));
}

/** The lines that each boot writes to these files of a node. */
export const writtenAtBoot = {
  passwd: /^root:.*:\/var\/lib\/root:/,
  hosts: /^[\d.]+ ([mw]\d*-k8s|\S+-(control-plane|worker)\d*|host\.coxswain\.internal( \S+)*)$/,
};

/**
 * Lists the nodes' copies of `rootfs` files that only the boot has changed, relative to `root`. Another release has its
 * own.
 */
export async function filesOfBoot(
  root: string,
  nodeNames: readonly string[],
  rootfs: string,
): Promise<readonly string[]> {
  const files: string[] = [];
  for (const node of nodeNames) {
    const etc = pathOnDisk(nodeDirectory(root, node), '/etc');
    files.push(path.join(etc, 'hostname'));
    for (const [name, written] of Object.entries(writtenAtBoot)) {
      const file = path.join(etc, name);
      const stats = await lstat(file).catch(ignoreErrno('ENOENT'));
      if (stats?.isFile() !== true) continue;
      const hostText = await readFile(path.join(rootfs, 'etc', name), 'utf8');
      if (hasOnlyHostLines(await readFile(file, 'utf8'), hostText, written)) files.push(file);
    }
  }
  return files.map((file) => path.relative(root, file));
}
