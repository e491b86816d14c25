import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { readdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { toolboxFor } from '../host/toolbox.ts';
import { findExecutable } from '../host/find-executable.ts';
import { mustRun } from '../host/run-command.ts';
import { currentRootfs } from '../host/rootfs.ts';
import { isFullDisk } from '../model/state/disk-full.ts';
import { cacheFiles } from '../model/state/layout.ts';

export const busyboxSource = {
  path: 'pool/main/b/busybox/busybox_1.35.0.orig.tar.bz2',
  sha256: 'faeeb244c35a348a334f4a59e44626ee870fb07b6884d68c10ae8bc19f83a694',
};

/** A static BusyBox for the built-in images. */
export interface Busybox {
  readonly executable: string;
  /** The same with the nslookup of BusyBox 1.28, which the Kubernetes documentation relies on. */
  readonly legacyExecutable: string | undefined;
  readonly applets: readonly string[];
}

interface BuildFiles {
  readonly source: string;
  readonly gccScript: string;
  readonly tccScript: string;
  /** The executable that gcc compiles. */
  readonly optimized: string;
  /** The executable that tcc compiles. */
  readonly quick: string;
}

/** The name of a script's output includes the script's hash, so that a change to the script causes a rebuild. */
function outputOf(script: string, prefix: string): string {
  return `${prefix}-${createHash('sha256').update(readFileSync(script)).digest('hex').slice(0, 12)}`;
}

/** An executable that a power cut has left empty exits with 0. */
async function runs(executable: string): Promise<boolean> {
  return existsSync(executable) && (await mustRun(executable, ['--list']).catch(() => '')) !== '';
}

/** The inputs and outputs of the two builds. */
function buildFiles(cache: string, deployDirectory: string): BuildFiles {
  const gccScript = path.join(deployDirectory, 'images/build-busybox.sh');
  const tccScript = path.join(deployDirectory, 'images/build-busybox-tcc.sh');
  return {
    source: path.join(cacheFiles.debs.pathIn(cache), path.basename(busyboxSource.path)),
    gccScript,
    tccScript,
    optimized: outputOf(gccScript, path.join(cache, 'busybox')),
    quick: outputOf(tccScript, path.join(cache, 'busybox-tcc')),
  };
}

function hasCompiler(): boolean {
  const hasPrograms = ['gcc', 'make', 'bzip2'].every((name) => findExecutable(name) !== undefined);
  return hasPrograms && existsSync('/usr/include/stdio.h');
}

async function chooseExecutable(cache: string, files: BuildFiles, progress: (detail: string) => void): Promise<string> {
  const { source, gccScript, tccScript, optimized, quick } = files;
  const choice = process.env['COXSWAIN_BUSYBOX'];
  if (!(await runs(optimized))) await rm(optimized, { force: true });
  if (choice === 'source' && !existsSync(optimized) && existsSync(source) && hasCompiler()) {
    progress('compiling busybox');
    await mustRun(gccScript, [source, optimized], { fix: 'unset COXSWAIN_BUSYBOX to use the bundled compiler' });
  }
  if (existsSync(optimized)) return optimized;

  const debian = path.join(currentRootfs(cache), 'usr/bin/busybox');
  if (choice === 'debian' || !existsSync(source)) return debian;
  const isBuilt = (await runs(quick)) && (await runs(`${quick}-1.28`));
  if (!isBuilt && !existsSync(`${quick}.failed`)) {
    for (const name of await readdir(cache)) if (name.startsWith('busybox-tcc-')) await rm(path.join(cache, name));
    progress('compiling busybox');
    const { code, stderr } = await toolboxFor(cache).run([tccScript, source, quick]);
    if (code !== 0 && isFullDisk(stderr)) throw new Error(stderr);
    if (code !== 0) await writeFile(`${quick}.failed`, stderr);
  }
  return existsSync(quick) ? quick : debian;
}

/**
 * Returns the best available BusyBox: one that the host's gcc compiled (COXSWAIN_BUSYBOX=source), one that the root
 * filesystem's tcc compiles in seconds, or Debian's (COXSWAIN_BUSYBOX=debian), which lacks a third of the applets.
 */
export async function provideBusybox(
  cache: string,
  deployDirectory: string,
  progress: (detail: string) => void,
): Promise<Busybox> {
  const executable = await chooseExecutable(cache, buildFiles(cache, deployDirectory), progress);
  const legacy = `${executable}-1.28`;
  const names = (await mustRun(executable, ['--list'])).split('\n');
  return {
    executable,
    legacyExecutable: existsSync(legacy) ? legacy : undefined,
    applets: names.filter((name) => name !== '' && name !== 'busybox'),
  };
}

/** Returns a warning if `provideBusybox` has chosen a lesser BusyBox than was requested, although it had the source. */
export function busyboxFallback(cache: string, deployDirectory: string): string | undefined {
  const { optimized, quick } = buildFiles(cache, deployDirectory);
  const choice = process.env['COXSWAIN_BUSYBOX'];
  if (existsSync(optimized)) {
    if (existsSync(`${optimized}-1.28`)) return undefined;
    return `busybox:1.28 has a newer nslookup, because its own failed to compile; delete ${optimized} to try again`;
  }
  if (choice === 'debian') return undefined;
  if (existsSync(`${quick}.failed`)) {
    return (
      "the built-in images have Debian's busybox, which has fewer commands, because compiling it failed; " +
      `${quick}.failed has the output, and deleting that file repeats the build`
    );
  }
  if (choice === 'source' && existsSync(quick))
    return "the built-in busybox is not optimized; install gcc, make, bzip2 and the C library's headers";
  return undefined;
}
