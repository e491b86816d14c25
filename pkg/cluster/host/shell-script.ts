import { readFileSync } from 'node:fs';
import path from 'node:path';
import { must } from '../../base/assert.ts';
import { packageDirectory } from './package-directory.ts';

/** The files of deploy/scripts by name, as JSON. The build defines it, because nodes run bundles without deploy/. */
declare const bundledShellScripts: string | undefined;

function scriptText(name: string): string {
  if (typeof bundledShellScripts === 'undefined') {
    return readFileSync(path.join(packageDirectory(), 'deploy', 'scripts', name), 'utf8');
  }
  const scripts = JSON.parse(bundledShellScripts) as Readonly<Record<string, string>>;
  return must(scripts[name], `the bundle has ${name}`);
}

/**
 * Returns the command that runs a file of deploy/scripts. The command contains the script, without its comment lines.
 * It therefore needs no file where it runs, which can be a node of any release.
 */
export function scriptCommand(name: `${string}.sh`, args: readonly string[]): readonly [string, ...string[]] {
  const text = scriptText(name);
  const shell = must(/^# shellcheck shell=(\w+)/.exec(text)?.[1], `the first line of ${name} names its shell`);
  const code = text.split('\n').filter((line) => !/^\s*(#|$)/.test(line));
  return [shell, '-c', code.join('\n'), name, ...args];
}
