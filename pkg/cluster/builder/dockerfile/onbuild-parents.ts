/**
 * An ONBUILD instruction goes into the image, and runs in builds that lack Coxswain's frontend. So its `--parents`
 * becomes a copy of the root directory that excludes everything except the sources.
 */
import path from 'node:path';
import { pivot, type ParentsCopy } from './copy-parents.ts';

/** What one source copies. */
interface Selection {
  readonly root: string;
  readonly destination: string;
  /** Relative to the root. If it is empty, the root itself is copied. */
  readonly pattern: string;
}

/** BuildKit expands no variables in --exclude, and garbles characters other than ASCII in all flags. */
const fitsInFlag = (component: string): boolean => /^[ -#%-~]*$/.test(component);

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

/** Returns the instructions that replace an `ONBUILD COPY --parents`, or undefined if none can. */
export function withoutParentsFlag(copy: ParentsCopy, escape: string): readonly string[] | undefined {
  const { command, otherFlags } = copy;
  const paths = copy.isJson ? copy.paths.map((text) => JSON.parse(text) as string) : copy.paths;
  const sources = paths.slice(0, -1);
  const destination = paths.at(-1);
  if (destination === undefined || sources.length === 0) {
    return undefined;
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
