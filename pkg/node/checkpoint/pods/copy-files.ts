import { mkdir, writeFile } from 'node:fs/promises';
import { tarCreateFlags, tarEnvironment, tarExtractFlags } from '../../../base/archive/extract-tar.ts';
import { mustRun } from '../../../cluster/host/run-command.ts';
import { scriptCommand } from '../../../cluster/host/shell-script.ts';

export async function runScript([shell, ...args]: readonly [string, ...string[]]): Promise<string> {
  return mustRun(shell, args, { env: tarEnvironment() });
}

/** Writes names in Latin-1 for the options of tar and find that read them from a file. */
export async function writeNames(file: string, names: readonly string[]): Promise<void> {
  await writeFile(file, names.map((name) => `${name}\0`).join(''), 'latin1');
}

/** `selection` has the arguments that tell tar which files to copy. `mounts` are left out. */
export async function copyFiles(
  source: string,
  target: string,
  mounts: readonly string[],
  selection: readonly string[],
): Promise<void> {
  const exclusions = ['--anchored', '--no-wildcards', ...mounts.map((mount) => `--exclude=./${mount}`)];
  const pack = ['-C', source, ...tarCreateFlags, '--record-size=64K', ...exclusions, ...selection];
  const unpack = ['-C', target, ...tarExtractFlags, '--record-size=64K'];
  await mkdir(target, { recursive: true });
  await runScript(scriptCommand('copy-with-tar.sh', [String(pack.length), ...pack, ...unpack]));
}
