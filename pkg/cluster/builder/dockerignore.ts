/** The rules of .dockerignore files, as Docker applies them. */
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { OptionError } from '../../base/option-error.ts';

interface Rule {
  readonly isException: boolean;
  /** Matches the paths that the pattern names, and everything below them. */
  readonly expression: RegExp;
  /** The part of the pattern before its first wildcard. */
  readonly prefix: string;
  /** How many components a path needs at most to match. */
  readonly depthMax: number;
}

/** Returns the patterns of a file, with clean paths. An exception starts with an exclamation mark. */
export function parseDockerignore(text: string): readonly string[] {
  return text
    .replace(/^\uFEFF/, '')
    .split('\n')
    .filter((line) => !line.startsWith('#') && line.trim() !== '')
    .map((line) => {
      const mark = line.trim().startsWith('!') ? '!' : '';
      const pattern = line.trim().slice(mark.length).trim();
      return pattern === '' ? mark : mark + path.posix.normalize(pattern).replace(/^\/(?=.)|(?<=.)\/$/g, '');
    });
}

/** Returns the pattern that matches only this path. */
export function literalPattern(name: string): string {
  return name.replace(/[*?[\\!]/g, '\\$&');
}

function expressionOf(pattern: string): string {
  // Docker treats a pattern such as "**.log" as a suffix, which may begin in the middle of a name.
  const isSuffix = /^\*\*[^*?[\\/][^*?[\\]*$/.test(pattern);
  return pattern.replace(/\*\*\/?|\\.|\[(?:\\.|[^\]])+\]|./gsu, (token: string, offset: number) => {
    if (token.startsWith('**')) {
      return isSuffix || offset + token.length === pattern.length ? '.*' : '(?:.*/)?';
    }
    if (token.startsWith('[')) {
      return token;
    }
    if (token.startsWith('\\')) {
      return RegExp.escape(token.slice(1));
    }
    return { '*': '[^/]*', '?': '[^/]' }[token] ?? RegExp.escape(token);
  });
}

function ruleOf(line: string): Rule {
  const isException = line.startsWith('!');
  const pattern = isException ? line.slice(1) : line;
  const isComplete = /^(?:\\.|\[(?:\\.|[^\]])+\]|[^\\[])+$/s.test(pattern);
  const expression = isComplete ? attempt(() => new RegExp(`^${expressionOf(pattern)}(?:/|$)`, 's')) : undefined;
  if (expression === undefined) {
    throw new OptionError(`.dockerignore: "${line}" is not a valid pattern`);
  }
  const depthMax = pattern.includes('**') ? Infinity : pattern.split('/').length;
  return { isException, expression, prefix: pattern.replace(/[*?[\\].*/s, ''), depthMax };
}

/** Decides about paths that are relative to the build context, and separated by slashes. */
export class DockerignoreRules {
  readonly #rules: readonly Rule[];
  /** Throws OptionError for an invalid pattern. */
  constructor(patterns: readonly string[]) {
    this.#rules = patterns.map(ruleOf);
  }

  #lastMatch(name: string): number {
    return this.#rules.findLastIndex(({ expression }) => expression.test(name));
  }

  excludes(name: string): boolean {
    return this.#rules[this.#lastMatch(name)]?.isException === false;
  }

  /** Whether an exception can apply to something in an excluded directory. If not, it need not be read. */
  mayIncludeBelow(directory: string): boolean {
    const depth = directory.split('/').length;
    const reaches = ({ prefix, depthMax }: Rule): boolean =>
      depthMax > depth && (prefix.startsWith(`${directory}/`) || `${directory}/`.startsWith(prefix));
    return this.#rules.slice(this.#lastMatch(directory) + 1).some((rule) => rule.isException && reaches(rule));
  }
}
