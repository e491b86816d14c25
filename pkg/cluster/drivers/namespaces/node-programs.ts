/** Copies what nodes run into the state directory. A package manager may replace the installation at any time. */
import { chmodSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { rename, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { makeReadableDirectory } from '../../../base/files/readable-directory.ts';
import { ignoreErrno } from '../../../base/errors.ts';
import { temporaryName } from '../../../base/files/replace-file.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { linkTree } from '../../host/link-tree.ts';
import { removePath } from '../../host/removal.ts';
import type { SandboxPaths } from '../../host/sandbox-process.ts';
import { linkOrCopy } from '../../images/oci/oci-layout.ts';
import { provideNodeCommands } from '../../rootfs/bundle-files.ts';
import { binFiles, bundleCommands, markerTool, toolCommands } from '../../model/state/layout.ts';
import { hasText } from '../../model/state/stored-file.ts';
import { startScript } from './start-script.ts';

/**
 * A running shell keeps the file that it has opened. The file is not synced, because each start compares it. These
 * small writes would take ten times as long through the thread pool.
 */
function writeScript(file: string, text: string): void {
  if (hasText(file, text)) return;
  makeReadableDirectory(path.dirname(file));
  const temporary = temporaryName(file);
  try {
    writeFileSync(temporary, text);
    chmodSync(temporary, 0o755);
    renameSync(temporary, file);
  } catch (err) {
    rmSync(temporary, { force: true });
    throw err;
  }
}

/** Copies deploy/node, and links its tools into the nodes' PATH. */
export async function installScripts({ bin, scripts }: SandboxPaths, deployDirectory: string): Promise<void> {
  const linkOf = (tool: string): string => path.relative(bin, path.join(scripts, 'tools', tool));
  // This link comes first, because "delete" only empties a directory that it recognizes as a cluster's.
  makeReadableDirectory(bin);
  await symlink(linkOf(markerTool), path.join(bin, markerTool)).catch(ignoreErrno('EEXIST'));
  const source = path.join(deployDirectory, 'node');
  const names = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter(
    (name) => !name.endsWith('.test.ts') && statSync(path.join(source, name)).isFile(),
  );
  for (const name of names) writeScript(path.join(scripts, name), readFileSync(path.join(source, name), 'utf8'));
  for (const name of toolCommands) {
    const tool = path.join(bin, name);
    await rm(`${tool}.new`, { force: true });
    await symlink(linkOf(name), `${tool}.new`);
    await rename(`${tool}.new`, tool);
  }
}

/** Gives the nodes the commands of a build. */
export async function installCommands({ bin }: SandboxPaths, cache: string, bundle: string): Promise<void> {
  if (!existsSync(bundle))
    throw new ClusterError('missing-program', `${bundle} does not exist`, 'install Coxswain again');
  makeReadableDirectory(bin);
  const commands = await provideNodeCommands(cache, bundle);
  // A build writes new files, so a hard link keeps what the nodes are running.
  await linkOrCopy(commands.bundle, binFiles.bundle.pathIn(bin));
  const programs = binFiles.programs.pathIn(bin);
  await removePath(`${programs}.new`);
  await linkTree(path.join(path.dirname(commands.bundle), 'coxswain'), `${programs}.new`);
  chmodSync(`${programs}.new`, 0o755);
  await removePath(programs);
  await rename(`${programs}.new`, programs);
  for (const name of bundleCommands) writeScript(path.join(bin, name), startScript(bin, name));
}
