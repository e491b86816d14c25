/**
 * Debian compiles BuildKit without `COPY --parents`. Upstream, that flag copies the root directory with the sources as
 * patterns to include. Excluding everything except those patterns selects the same files.
 */
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import { quotedWords } from './instructions.ts';

/** What one source copies. */
interface Selection {
  readonly root: string;
  readonly destination: string;
  /** Relative to the root. If it is empty, the root itself is copied. */
  readonly pattern: string;
}

const parentsFlag = /^--parents(=true|=false)?$/i;
const pivot = '/./';
/** BuildKit expands no variables in --exclude, and garbles characters other than ASCII in all flags. */
const fitsInFlag = (component: string): boolean => /^[ -#%-~]*$/.test(component);

function readPaths(text: string): readonly string[] {
  const parsed: unknown = attempt(() => JSON.parse(text) as unknown);
  return Array.isArray(parsed) && parsed.every((each) => typeof each === 'string') ? parsed : text.split(/[ \t]+/);
}

/** A wildcard in a variable's value would end up in the destination. With this, the source is not found instead. */
function withLiteralVariables(source: string, escape: string): string {
  return source.replace(/\$(\w+|\{\w+\})/g, (_, name: string) => `\${${name.replace(/[{}]/g, '')}//${escape}*/%}`);
}

/** Returns undefined if the source cannot be expressed without the flag. */
function select(source: string, destination: string, escape: string): Selection | undefined {
  const unquoted = source.replace(/"(.*?)"|'([^$]*?)'/g, '$1$2');
  const pivotAt = unquoted.indexOf(pivot);
  const root = pivotAt <= 0 ? '/' : unquoted.slice(0, pivotAt);
  const components = path.posix.normalize(`/${unquoted.slice(pivotAt + 1)}`).match(/(?:\$\{.*?\}|[^/])+/g) ?? [];
  // What a flag cannot have becomes a part of both paths.
  const prefixLength = components.findLastIndex((component) => !fitsInFlag(component)) + 1;
  const prefix = components.slice(0, prefixLength).join('/');
  const pattern = components.slice(prefixLength).join('/');
  if (prefix === '') {
    return { root, destination, pattern };
  }
  if (/[*?[]/.test(prefix)) {
    return undefined;
  }
  return {
    root: path.posix.join(root, withLiteralVariables(prefix, escape)),
    destination: path.posix.join(destination, prefix),
    pattern,
  };
}

function excludeFlags(patterns: readonly string[], escape: string): readonly string[] {
  const exception = (pattern: string): string => `--exclude=!${pattern.replace(/[ "']/g, `${escape}$&`)}`;
  return patterns.includes('') ? [] : ['--exclude=**', ...patterns.map(exception)];
}

/** Returns the instructions that replace a `COPY --parents`. Returns undefined for any other, or if there are none. */
export function withoutParentsFlag(instruction: string, escape: string): readonly string[] | undefined {
  const [, command, rest = ''] = /^[ \t]*((?:ONBUILD[ \t]+)?COPY)[ \t]+(.*)$/is.exec(instruction) ?? [];
  const words = quotedWords(rest);
  const flagCount = words.findIndex((word) => !word.startsWith('--'));
  const flags = words.slice(0, flagCount);
  const parents = flags.find((flag) => parentsFlag.test(flag));
  if (parents === undefined) {
    return undefined;
  }
  const otherFlags = flags.filter((flag) => flag !== parents);
  const pathsText = words.slice(flagCount).join(' ');
  const paths = readPaths(pathsText);
  const sources = paths.slice(0, -1);
  const destination = paths.at(-1);
  if (destination === undefined || /false$/i.test(parents) || sources.every((source) => source.startsWith('<<'))) {
    return [[command, ...otherFlags, pathsText].join(' ')];
  }

  const patternsByPaths = new Map<string, readonly string[]>();
  for (const source of sources) {
    const selection = source.startsWith('<<') ? undefined : select(source, destination, escape);
    if (selection === undefined) {
      return undefined;
    }
    const copiedPaths = JSON.stringify([selection.root, selection.destination]);
    patternsByPaths.set(copiedPaths, [...(patternsByPaths.get(copiedPaths) ?? []), selection.pattern]);
  }
  // The last pattern that matches decides, so the user's own --exclude comes after the exceptions.
  return [...patternsByPaths].map(([copiedPaths, patterns]) =>
    [command, ...excludeFlags(patterns, escape), ...otherFlags, copiedPaths].join(' '),
  );
}
