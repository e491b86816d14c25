/** Finds and runs plugins: executables on PATH whose names start with `kubectl-`. */
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { attempt, errorMessage } from '../../base/errors.ts';
import { waitForForegroundChild } from '../../base/foreground-child.ts';
import { batchQuote, shellQuote } from '../../base/shell/quote.ts';
import { commands } from '../commands.ts';
import { Failure } from '../failure.ts';
import { named } from '../find-command.ts';
import type { PluginFile } from '../terminal.ts';

const prefix = 'kubectl-';
const isWindows = process.platform === 'win32';
/** On Windows, the extension makes a file executable. */
const windowsExtension = /\.(com|exe|bat|cmd)$/i;

export interface PluginCall {
  readonly file: string;
  readonly args: readonly string[];
}

/** Lists the files that are named like plugins, in the order of the search path. */
export function pluginFiles(searchPath: string): readonly PluginFile[] {
  return [...new Set(searchPath.split(path.delimiter))].flatMap((directory) =>
    namesIn(directory).flatMap((name) => {
      const file = path.join(directory, name);
      const stats = name.startsWith(prefix) ? statSync(file, { throwIfNoEntry: false }) : undefined;
      if (stats?.isFile() !== true) return [];
      return [{ file, name, isExecutable: isWindows ? windowsExtension.test(name) : (stats.mode & 0o111) !== 0 }];
    }),
  );
}

function namesIn(directory: string): readonly string[] {
  // PATH often lists directories that do not exist.
  return attempt(() => readdirSync(directory).sort()) ?? [];
}

/**
 * Returns the plugin with the longest name that matches the arguments. Built-in commands take precedence, and only
 * `create` can get new subcommands.
 */
export function findPlugin(args: readonly string[], searchPath: string): PluginCall | undefined {
  const firstFlag = args.findIndex((arg) => arg.startsWith('-'));
  const words = firstFlag < 0 ? args : args.slice(0, firstFlag);
  const [first, second = ''] = words;
  if (first === undefined || first === 'help' || first === '__complete') return undefined;
  const builtIn = named(commands, first)?.[1];
  if (builtIn !== undefined && (first !== 'create' || named(builtIn.commands ?? {}, second) !== undefined))
    return undefined;
  // As in Go, an executable is never found through a relative directory.
  const files = pluginFiles(searchPath).filter(({ file, isExecutable }) => isExecutable && path.isAbsolute(file));
  for (let count = words.length; count >= (builtIn === undefined ? 1 : 2); count--) {
    const parts = words.slice(0, count).map((word) => word.replaceAll('-', '_'));
    const found = files.find(
      ({ name }) => (isWindows ? name.replace(windowsExtension, '') : name) === prefix + parts.join('-'),
    );
    if (found !== undefined) return { file: found.file, args: args.slice(count) };
  }
  return undefined;
}

/** Writes a script that runs a command line with the script's arguments, and returns its path. */
function writeScript(directory: string, command: readonly string[]): string {
  const [name, text] = isWindows
    ? ['kubectl.cmd', `@${command.map(batchQuote).join(' ')} %*\r\n`]
    : ['kubectl', `#!/bin/sh\nexec ${command.map(shellQuote).join(' ')} "$@"\n`];
  writeFileSync(path.join(directory, name), text, { mode: 0o700 });
  return path.join(directory, name);
}

function startPlugin({ file, args }: PluginCall, env: NodeJS.ProcessEnv): ChildProcess {
  if (!isWindows || !/\.(bat|cmd)$/i.test(file)) return spawn(file, args, { stdio: 'inherit', env });
  // Only cmd.exe can run a batch file.
  const words = [file, ...args].map((word) => (/^[\w./:-]+$/.test(word) ? word : `"${word.replaceAll('"', '""')}"`));
  return spawn(words.join(' '), { stdio: 'inherit', env, shell: true });
}

/**
 * Runs a plugin on this process's terminal, and returns its exit code. `kubectl` is the command line that starts this
 * kubectl. KUBECTL_PATH must name a single executable, so it names a temporary script that runs that command line.
 */
export async function runPlugin(plugin: PluginCall, kubectl: readonly string[]): Promise<number> {
  const directory = mkdtempSync(path.join(tmpdir(), 'kubectl-plugin-'));
  const child = startPlugin(plugin, { ...process.env, KUBECTL_PATH: writeScript(directory, kubectl) });
  try {
    return await waitForForegroundChild(child);
  } catch (cause) {
    throw new Failure(`error: failed to run plugin ${plugin.file}: ${errorMessage(cause)}`, 1, { cause });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
