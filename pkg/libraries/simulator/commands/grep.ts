import { resolvePath, walk } from '../files.ts';
import { CommandError } from '../command-error.ts';
import type { Executable, Process } from '../process.ts';
import { forEachLine } from './input.ts';
import { type Options, getopt } from './options.ts';
import { compileRegExp, escapeRegExp, translateRegExp } from './patterns.ts';

const spec = `e|regexp: E|extended-regexp F|fixed-strings P|perl-regexp i|ignore-case v|invert-match w|word-regexp
  x|line-regexp c|count l|files-with-matches o|only-matching q|quiet|silent n|line-number h|no-filename H|with-filename
  r|R|recursive m|max-count: A|after-context: B|before-context: C|context: color`;

function compile(command: string, patterns: readonly string[], { has }: Options): RegExp {
  const translate = (pattern: string): string => {
    if (has('F') || command === 'fgrep') return escapeRegExp(pattern);
    return has('P') ? pattern : translateRegExp(pattern, has('E') || command === 'egrep');
  };
  const source = `(?:${patterns.flatMap((pattern) => pattern.split('\n').map(translate)).join('|')})`;
  const bounded = has('x') ? `^${source}$` : has('w') ? `(?<!\\w)${source}(?!\\w)` : source;
  return compileRegExp(bounded, has('i') ? 'gi' : 'g');
}

/** Searches one file. Returns the number of selected lines, or undefined if the file cannot be read. */
async function search(process: Process, file: string, prefix: string, pattern: RegExp, options: Options) {
  const { has, number } = options;
  const [before, after, countMax] = [number('B', number('C', 0)), number('A', number('C', 0)), number('m', Infinity)];
  const isQuiet = has('q', 'c', 'l');
  const history: string[] = [];
  let [count, lineNumber, lastPrinted, lastSelected] = [0, 0, 0, -Infinity];
  const print = (text: string, at: number, separator: string): void => {
    if (lastPrinted > 0 && at > lastPrinted + 1 && has('A', 'B', 'C')) process.out('--\n');
    process.out(`${prefix && prefix + separator}${has('n') ? `${at}${separator}` : ''}${text}\n`);
    lastPrinted = at;
  };
  const isReadable = await forEachLine(process, file, (line) => {
    lineNumber++;
    const matches = line.match(pattern);
    if ((matches === null) === has('v') && count < countMax) {
      count++;
      lastSelected = lineNumber;
      if (isQuiet) return has('c');
      for (const [index, text] of history.entries()) print(text, lineNumber - history.length + index, '-');
      history.length = 0;
      for (const text of has('o') ? (matches ?? []).filter(Boolean) : [line]) print(text, lineNumber, ':');
    } else if (!isQuiet && lineNumber <= lastSelected + after) print(line, lineNumber, '-');
    else if (history.push(line) > before) history.shift();
    return count < countMax || lineNumber < lastSelected + after;
  });
  return isReadable ? count : undefined;
}

export const grep: Executable = async (process) => {
  const options = getopt(process.argv, spec);
  const { has, values } = options;
  const operands = [...options.operands];
  const patterns = has('e') ? values('e') : operands.splice(0, 1);
  if (patterns.length === 0) throw new CommandError('usage: grep [OPTION]... PATTERN [FILE]...', 2);
  const pattern = compile(process.argv[0] ?? '', patterns, options);
  if (operands.length === 0) operands.push(has('r') ? '.' : '-');
  const filesIn = (name: string): readonly string[] => {
    const entries = [...walk(process.system.files, resolvePath(process.cwd, name), name)];
    return entries.length === 0 ? [name] : entries.filter(({ text }) => text !== undefined).map((entry) => entry.name);
  };
  const showsNames = has('H') || (!has('h') && (operands.length > 1 || has('r')));
  let [isFound, hasFailed] = [false, false];
  for (const file of has('r') ? operands.flatMap(filesIn) : operands) {
    const count = await search(process, file, showsNames ? file : '', pattern, options);
    hasFailed ||= count === undefined;
    if (count === undefined) continue;
    isFound ||= count > 0;
    if (has('l') && count > 0) process.out(`${file}\n`);
    else if (has('c')) process.out(`${showsNames ? `${file}:` : ''}${count}\n`);
  }
  return hasFailed ? 2 : Number(!isFound);
};
