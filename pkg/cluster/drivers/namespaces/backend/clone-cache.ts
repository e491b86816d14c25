import { realpathSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { removePath } from '../../../host/removal.ts';
import { buildEntries } from '../../../host/rootfs.ts';
import { pathInToolbox, toolboxFor } from '../../../host/toolbox.ts';
import { cacheOf, referenceOnlyNames } from '../../../model/state/layout.ts';
import { referencedEntry } from '../../../model/state/tree-reference.ts';

/**
 * Copies a cluster's cache to `target`, which is missing or a symbolic link. It uses hard links unless the target is on
 * another file system. So it copies only the build outputs, whose files are replaced and never written to.
 */
export async function cloneCache(stateDirectory: string, target: string): Promise<void> {
  const toolbox = toolboxFor(stateDirectory);
  const source = cacheOf(stateDirectory);
  const names = (await buildEntries(source, 'all')).toSorted();
  const entriesIn = (directory: string): readonly string[] => names.map((name) => path.join(directory, name));
  const linkablePath = (directory: string): string => (toolbox.hasTools ? pathInToolbox(directory) : directory);
  const fresh = `${target}.new-${process.pid}`;
  const startOver = async (): Promise<void> => {
    await removePath(fresh);
    await mkdir(fresh, { mode: 0o700 });
  };

  await startOver();
  const linking = await toolbox.run(['cp', '-al', '-t', linkablePath(fresh), ...entriesIn(linkablePath(source))]);
  if (linking.code !== 0) {
    await startOver();
    // A reference from another file system would not keep its tree.
    const trees = entriesIn(source)
      .filter((entry) => !referenceOnlyNames.test(path.basename(entry)))
      .map((entry) => (referencedEntry(entry) === undefined ? entry : realpathSync(entry)));
    await toolbox.mustRun(['cp', '-a', '-t', fresh, ...trees]);
    await toolbox.sync(fresh);
  }
  await rm(target, { force: true });
  await rename(fresh, target);
}
