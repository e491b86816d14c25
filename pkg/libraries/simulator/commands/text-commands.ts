import { sleep } from '../../../base/clock.ts';
import { resolvePath } from '../files.ts';
import { LimitError } from '../limits.ts';
import { CommandError } from '../command-error.ts';
import type { Executable } from '../process.ts';
import { readAll } from '../shell/pipe.ts';
import { sprintf, unescape } from './format.ts';
import { grep } from './grep.ts';
import { forEachFile, forEachLine, joinLines, linesOfText } from './input.ts';
import { getopt } from './options.ts';
import { expandCharacterClasses } from './patterns.ts';
import { sed } from './sed.ts';

/** The polling interval of `tail -f`. */
const followMs = 1000;
const seqLengthMax = 100_000;

const echo: Executable = ({ argv, out }) => {
  const args = argv.slice(1);
  let flags = '';
  while (/^-[neE]+$/.test(args[0] ?? '')) flags += args.shift();
  const text = args.join(' ');
  out(`${flags.includes('e') ? unescape(text) : text}${flags.includes('n') ? '' : '\n'}`);
  return 0;
};

const printf: Executable = ({ argv: [, format, ...args], out }) => {
  if (format === undefined) throw new CommandError('usage: printf FORMAT [ARGUMENT]...', 2);
  // The format is reused while it consumes arguments.
  for (let remaining = Infinity; args.length < remaining;) {
    remaining = args.length;
    out(sprintf(unescape(format), args));
    if (args.length === 0) break;
  }
  return 0;
};

const cat: Executable = async (process) => {
  const { has, operands } = getopt(process.argv, 'n|number');
  const { input, out } = process;
  if (operands.length === 0 && !has('n')) {
    for (let chunk = await input.read(); chunk !== undefined; chunk = await input.read()) out(chunk);
    return 0;
  }
  let count = 0;
  const numbered = (line: string): string => `${String(++count).padStart(6)}\t${line}`;
  return forEachFile(process, operands, (text) => out(has('n') ? joinLines(linesOfText(text).map(numbered)) : text));
};

/** Rewrites the traditional `-5` to `-n5`. */
const withLineOption = (argv: readonly string[]): readonly string[] =>
  argv.map((arg, index) => (/^-[nc]$/.test(argv[index - 1] ?? '') ? arg : arg.replace(/^-(\d+)$/, '-n$1')));

const head: Executable = async (process) => {
  const { has, number, operands } = getopt(withLineOption(process.argv), 'n|lines: c|bytes:');
  if (has('c')) return forEachFile(process, operands, (text) => process.out(text.slice(0, number('c', 0))));
  let status = 0;
  for (const name of operands.length === 0 ? ['-'] : operands) {
    let remaining = number('n', 10);
    if (operands.length > 1) process.out(`${name === operands[0] ? '' : '\n'}==> ${name} <==\n`);
    const isReadable = await forEachLine(process, name, (line) => {
      if (remaining > 0) process.out(`${line}\n`);
      return --remaining > 0;
    });
    if (!isReadable) status = 1;
  }
  return status;
};

const tail: Executable = async (process) => {
  const { has, value, number, operands } = getopt(withLineOption(process.argv), 'n|lines: c|bytes: f|follow F');
  const unit = has('c') ? 'c' : 'n';
  const count = number(unit, 10);
  const start = (length: number): number =>
    Math.max(0, value(unit)?.startsWith('+') === true ? count - 1 : length - count);
  const offsets = new Map(has('F') ? operands.map((name) => [name, 0]) : []);
  const status = await forEachFile(process, operands, (text, name) => {
    if (name !== '-') offsets.set(name, text.length);
    const lines = linesOfText(text);
    process.out(has('c') ? text.slice(start(text.length)) : joinLines(lines.slice(start(lines.length))));
  });
  if (!has('f', 'F') || offsets.size === 0) return status;
  const { clock, files, killed } = process.system;
  for (;;) {
    await sleep(clock, followMs, { signal: killed });
    for (const [name, offset] of offsets) {
      const text = files.read(resolvePath(process.cwd, name)) ?? '';
      if (text.length > offset) process.out(text.slice(offset));
      offsets.set(name, text.length);
    }
  }
};

const wc: Executable = (process) => {
  const { has, operands } = getopt(process.argv, 'l|lines w|words c|bytes');
  return forEachFile(process, operands, (text, name) => {
    const counts = { l: text.split('\n').length - 1, w: text.match(/\S+/g)?.length ?? 0, c: Buffer.byteLength(text) };
    const selected = Object.entries(counts).filter(([option]) => has(option) || !has('l', 'w', 'c'));
    process.out(`${selected.map(([, count]) => count).join(' ')}${name === '-' ? '' : ` ${name}`}\n`);
  });
};

const compareText = (a: string, b: string): number => Number(a > b) - Number(a < b);

function humanNumber(text: string): number {
  const [, digits = '0', unit = ''] = /^\s*(-?[\d.]+)([kKMGT]?)/.exec(text) ?? [];
  return Number(digits) * 1024 ** ' KMGT'.indexOf(unit.toUpperCase());
}

const sort: Executable = async (process) => {
  const spec = 'n|numeric-sort h|human-numeric-sort r|reverse u|unique f|ignore-case k|key: t|field-separator:';
  const { has, value, values, operands } = getopt(process.argv, spec);
  const separator = value('t');
  const comparators = (has('k') ? values('k') : ['1']).map((key) => {
    const [, first, last] = /^([1-9]\d*)(?:[nhrf]*,(\d+))?[nhrf]*$/.exec(key) ?? [];
    if (first === undefined) throw new CommandError(`unsupported key: ${key}`, 2);
    const uses = (flag: string): boolean => (/[nhrf]/.test(key) ? key.includes(flag) : has(flag));
    const keyOf = (line: string): string =>
      (separator === undefined ? (line.match(/\s*\S+/g) ?? []) : line.split(separator))
        .slice(Number(first) - 1, last === undefined ? undefined : Number(last))
        .join(separator ?? '')
        .replace(has('k') ? /^\s+/ : /^/, '');
    const compare = (a: string, b: string): number => {
      if (uses('h')) return humanNumber(a) - humanNumber(b);
      if (uses('n')) return (Number.parseFloat(a) || 0) - (Number.parseFloat(b) || 0);
      return uses('f') ? compareText(a.toUpperCase(), b.toUpperCase()) : compareText(a, b);
    };
    return (a: string, b: string): number => compare(keyOf(a), keyOf(b)) * (uses('r') ? -1 : 1);
  });
  const compareKeys = (a: string, b: string): number => comparators.reduce((order, next) => order || next(a, b), 0);
  const texts: string[] = [];
  const status = await forEachFile(process, operands, (text) => texts.push(text));
  const lines = texts.flatMap(linesOfText).sort((a, b) => compareKeys(a, b) || compareText(a, b) * (has('r') ? -1 : 1));
  const isRepeated = (line: string, index: number): boolean =>
    index > 0 && compareKeys(line, lines[index - 1] ?? '') === 0;
  process.out(joinLines(has('u') ? lines.filter((line, index) => !isRepeated(line, index)) : lines));
  return status;
};

const uniq: Executable = (process) => {
  const { has, operands } = getopt(process.argv, 'c|count d|repeated u|unique');
  return forEachFile(process, operands, (text) => {
    const groups: { readonly line: string; count: number }[] = [];
    for (const line of linesOfText(text)) {
      const last = groups.at(-1);
      if (last?.line === line) last.count++;
      else groups.push({ line, count: 1 });
    }
    for (const { line, count } of groups)
      if (!has(count === 1 ? 'd' : 'u')) process.out(`${has('c') ? `${String(count).padStart(7)} ` : ''}${line}\n`);
  });
};

const cut: Executable = async (process) => {
  const { has, value, operands } = getopt(process.argv, 'd|delimiter: f|fields: c|b|characters: s');
  const ranges = (value('f') ?? value('c') ?? '').split(',').map((range) => {
    const [, first = '', dash, last = ''] = /^(\d*)(-?)(\d*)$/.exec(range) ?? [];
    if (first + last === '') throw new CommandError('expected a list of fields (-f) or characters (-c)');
    return [Number(first || 1), dash === '' ? Number(first) : Number(last || Infinity)] as const;
  });
  const delimiter = has('f') ? (value('d') ?? '\t') : '';
  const isSelected = (_: string, index: number): boolean =>
    ranges.some(([from, to]) => index >= from - 1 && index < to);
  let status = 0;
  for (const name of operands.length === 0 ? ['-'] : operands) {
    const isReadable = await forEachLine(process, name, (line) => {
      if (line.includes(delimiter)) process.out(`${line.split(delimiter).filter(isSelected).join(delimiter)}\n`);
      else if (!has('s')) process.out(`${line}\n`);
      return true;
    });
    if (!isReadable) status = 1;
  }
  return status;
};

const characterSet = (set: string): readonly string[] =>
  [...unescape(expandCharacterClasses(set)).matchAll(/(.)-(.)|[^]/g)].flatMap(([all, first, last]) =>
    first === undefined || last === undefined
      ? [all]
      : Array.from({ length: Math.max(0, last.charCodeAt(0) - first.charCodeAt(0) + 1) }, (_, index) =>
          String.fromCharCode(first.charCodeAt(0) + index),
        ),
  );

const tr: Executable = async ({ argv, input, out }) => {
  const { has, operands } = getopt(argv, 'd|delete s|squeeze-repeats c|complement');
  const [from, to] = operands.map(characterSet);
  if (from === undefined || (to === undefined && !has('d', 's'))) throw new CommandError('missing operand');
  const isSelected = (char: string): boolean => from.includes(char) !== has('c');
  const isSqueezed = (char: string): boolean => has('s') && (to === undefined ? isSelected(char) : to.includes(char));
  const translated = [...(await readAll(input))].flatMap((char) => {
    if (!isSelected(char)) return [char];
    return has('d') ? [] : [to?.[from.indexOf(char)] ?? to?.at(-1) ?? char];
  });
  out(translated.filter((char, index) => char !== translated[index - 1] || !isSqueezed(char)).join(''));
  return 0;
};

const seq: Executable = ({ argv, out }) => {
  const args = argv.slice(1);
  const invalid = args.find((arg) => !/^-?\d*\.?\d+$/.test(arg));
  if (invalid !== undefined || args.length === 0 || args.length > 3)
    throw new CommandError(`${invalid ?? 'invalid arguments'}: usage: seq [FIRST [STEP]] LAST`);
  const [last = 0, first = 1, step = 1] = [args.pop(), ...args].map(Number);
  const length = Math.floor((last - first) / step) + 1;
  if (!(length <= seqLengthMax)) throw new LimitError(`only sequences of up to ${seqLengthMax} numbers are simulated`);
  out(joinLines(Array.from({ length: Math.max(0, length) }, (_, index) => String(first + index * step))));
  return 0;
};

const tee: Executable = async ({ argv, cwd, input, out, system: { files } }) => {
  const { has, operands } = getopt(argv, 'a|append');
  const paths = operands.map((name) => resolvePath(cwd, name)).filter((path) => path !== '/dev/null');
  for (const path of paths) if (!has('a')) files.write(path, '');
  for (let chunk = await input.read(); chunk !== undefined; chunk = await input.read()) {
    out(chunk);
    for (const path of paths) files.write(path, (files.read(path) ?? '') + chunk);
  }
  return 0;
};

const base64: Executable = (process) => {
  const { has, number, operands } = getopt(process.argv, 'd|D|decode w|wrap:');
  const width = number('w', 76);
  return forEachFile(process, operands, (text) => {
    if (has('d')) {
      if (/[^A-Za-z0-9+/=\s]/.test(text)) throw new CommandError('invalid input');
      // Padding may also occur in the middle, where several encoded values were concatenated.
      for (const [value] of text.replace(/\s/g, '').matchAll(/[^=]+/g))
        process.out(Buffer.from(value, 'base64').toString());
      return;
    }
    const encoded = Buffer.from(text).toString('base64');
    process.out(width < 1 ? encoded : joinLines(encoded.match(new RegExp(`.{1,${Math.floor(width)}}`, 'g')) ?? []));
  });
};

/** Aligns columns, as `column -t` does. */
const column: Executable = (process) => {
  const { has, value, operands } = getopt(process.argv, 't|table s|separator:');
  if (!has('t')) throw new CommandError('only column -t is supported', 2);
  return forEachFile(process, operands, (text) => {
    const rows = linesOfText(text).map((line) => line.trim().split(value('s') ?? /\s+/));
    const widths: number[] = [];
    for (const row of rows) row.forEach((cell, index) => (widths[index] = Math.max(widths[index] ?? 0, cell.length)));
    const align = (row: readonly string[]): string => row.map((cell, at) => cell.padEnd(widths[at] ?? 0)).join('  ');
    process.out(joinLines(rows.map((row) => align(row).trimEnd())));
  });
};

export const textCommands: Readonly<Record<string, Executable>> = {
  // The interpreter is large and rarely used, so browsers load it on demand.
  awk: async (process) => (await import('./awk/awk.ts')).awk(process),
  base64,
  cat,
  column,
  cut,
  echo,
  egrep: grep,
  fgrep: grep,
  grep,
  head,
  printf,
  sed,
  seq,
  sort,
  tail,
  tee,
  tr,
  uniq,
  wc,
};
