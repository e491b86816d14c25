/** Keeps Git from adding the files that Coxswain writes into a project. The user's own rules stay as they are. */
import { appendFileSync, lstatSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../errors.ts';

const fileName = '.gitignore';
const heading = '# Coxswain writes these files. They can contain credentials.';
/** Release 3.0.0 wrote this heading. */
const formerHeading = '# Coxswain created this directory. It has private keys and large images.';

/** The pattern for a directory that has only Coxswain's files. */
export const everything = '*';

/** Returns the pattern that matches only this entry of the directory. */
export const entryPattern = (name: string): string => `/${name.replaceAll(/[\\*?[ ]/g, '\\$&')}`;

/** Returns undefined for anything but a file. Git reads no symbolic link, and its target is not Coxswain's to change. */
function readRules(file: string): string | undefined {
  const stats = lstatSync(file, { throwIfNoEntry: false });
  if (stats === undefined) return '';
  return stats.isFile() ? readFileSync(file, 'utf8') : undefined;
}

function addRules(file: string, patterns: readonly string[]): void {
  const rules = readRules(file);
  if (rules === undefined) return;
  const lines = rules.split(/\r?\n/);
  if (lines.includes(everything)) return;
  const missing = patterns.filter((pattern) => !lines.includes(pattern));
  if (missing.length === 0) return;
  const ownEntry = rules === '' && !missing.includes(everything) ? [entryPattern(fileName)] : [];
  const opening = lines.includes(heading) ? [] : [heading, ...ownEntry];
  const lineEnd = lines.at(-1) === '' ? '' : '\n';
  // Tests in other processes may be adding rules too.
  appendFileSync(file, `${lineEnd}${[...opening, ...missing].join('\n')}\n`);
}

/** Adds patterns to the .gitignore of a directory. If that is not writable, the caller's own writes report it. */
export function ignoreInGit(directory: string, patterns: readonly string[]): void {
  attempt(() => addRules(path.join(directory, fileName), patterns), 'ENOENT', 'ENOSPC', 'EACCES', 'EPERM', 'EROFS');
}

/** Removes the patterns that `ignoreInGit` has added, and the file if it has no others. */
export function stopIgnoringInGit(directory: string, patterns: readonly string[]): void {
  const file = path.join(directory, fileName);
  const lines = attempt(() => readRules(file))?.split('\n') ?? [];
  const start = lines.findIndex((line) => [heading, formerHeading].includes(line.trimEnd()));
  if (start === -1) return;
  const ownLines = new Set([heading, formerHeading, entryPattern(fileName), ...patterns]);
  const rest = lines.filter((line, index) => index < start || !ownLines.has(line.trimEnd())).join('\n');
  if (rest === '') rmSync(file, { force: true });
  else writeFileSync(file, rest);
}
