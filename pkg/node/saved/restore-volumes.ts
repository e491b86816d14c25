import { readdir } from 'node:fs/promises';
import path from 'node:path';
import { claimDirectoriesRoot } from '../../api/claim-directories.ts';
import { extractTar } from '../../base/archive/extract-tar.ts';
import type { TarRules } from '../../base/archive/tar-filter.ts';
import { isNotFound } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import { OptionError } from '../../base/option-error.ts';
import { isBelow, kubeletRoot } from './volume-paths.ts';

/** A regular file counts as content. */
function hasContent(entry: string): Promise<boolean> {
  return readdir(entry).then(
    (names) => names.length > 0,
    (err: unknown) => !isNotFound(err),
  );
}

/**
 * Extracts a saved cluster's volumes into the node's file system at `root`. A mount that has files belongs to the user,
 * and stays as it is. Only the file systems that lead to the kubelet's directory are the node's own.
 */
export async function restoreVolumes(
  archive: AsyncIterable<Buffer>,
  mountPoints: readonly string[],
  { root = '/', ...rules }: TarRules & { readonly root?: string } = {},
): Promise<void> {
  const userMounts = mountPoints.filter((mountPoint) => mountPoint !== '/' && !isBelow(kubeletRoot, [mountPoint]));
  const claims = path.join(root, claimDirectoriesRoot);
  if (!isBelow(claimDirectoriesRoot, userMounts)) {
    // Discard data from an earlier run of this container.
    await removeTree(claims);
  } else if (await hasContent(claims)) {
    throw new OptionError(
      `--from would replace the mounted files in ${claimDirectoriesRoot}; mount an empty directory`,
    );
  }

  const exclusions = ['--anchored', '--no-wildcards'];
  for (const mountPoint of userMounts.filter((each) => !isBelow(claimDirectoriesRoot, [each]))) {
    if (await hasContent(path.join(root, mountPoint))) exclusions.push(`--exclude=${mountPoint.slice(1)}`);
  }
  await extractTar(archive, root, { ...rules, wrap: (tar) => [...tar, ...exclusions] }).catch((cause: unknown) => {
    throw new Error('cannot extract the volumes of the saved cluster', { cause });
  });
}
