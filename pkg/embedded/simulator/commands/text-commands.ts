import { sleep } from '../../../base/clock.ts';
import { resolvePath } from '../files.ts';
import type { Process, Executable } from '../process.ts';
import { lineReader, readAll } from '../shell/pipe.ts';
import { parseOptions } from './options.ts';

/** Between two looks at a file that is followed. */
const followMs = 1000;
/** What one process reads from `/dev/zero` before the next look at its memory. */
const zeroBytes = 64 * 1024 * 1024;

/** Reads the named files one after the other, or the input. Reports those that are missing, and returns the status. */
async function readEach(
  process: Process,
  names: readonly string[],
  take: (text: string, name: string) => void,
): Promise<number> {
  if (names.length === 0) take(await readAll(process.input), '-');
  let status = 0;
  for (const name of names) {
    const path = resolvePath(process.cwd, name);
    if (path === '/dev/zero') await takeForEver(process);
    const { files } = process.system;
    const text = name === '-' ? await readAll(process.input) : path === '/dev/null' ? '' : files.read(path);
    if (text !== undefined) {
      take(text, name);
      continue;
    }
    const what = files.isDirectory(path) ? 'Is a directory' : 'No such file or directory';
    process.err(`${process.argv[0] ?? ''}: can't open '${name}': ${what}\n`);
    status = 1;
  }
  return status;
}

/** Something endless is read for its end: the container's limit ends that. Without one, it goes on for ever. */
async function takeForEver({ system }: Process): Promise<void> {
  for (;;) {
    system.allocateMemory(zeroBytes);
    await sleep(system.clock, 100, { signal: system.killed });
  }
}

const linesOf = (text: string): string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
const printed = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

const escapes: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', '\\': '\\', '0': '\0', e: '\u001b' };
const unescaped = (text: string): string =>
  text.replace(/\\([ntr\\0e])/g, (_, letter: string) => escapes[letter] ?? '');

const echo: Executable = ({ argv, out }) => {
  const rest = argv.slice(1);
  let [isOpen, isRaw] = [false, true];
  while (/^-[neE]+$/.test(rest[0] ?? '')) {
    const option = rest.shift() as string;
    isOpen ||= option.includes('n');
    if (option.includes('e')) isRaw = false;
  }
  const text = rest.join(' ');
  out(`${isRaw ? text : unescaped(text)}${isOpen ? '' : '\n'}`);
  return 0;
};

const printf: Executable = ({ argv: [, format = '', ...values], out, err }) => {
  const unknown = [...format.matchAll(/%(?:-?0?\d{0,6}[sdic%]|(.?))/gs)].find(([, other]) => other !== undefined);
  if (unknown !== undefined) {
    err(`printf: ${format.slice(unknown.index).trimEnd()}: only %s, %d, %i and %c are simulated\n`);
    return 1;
  }
  const left = [...values];
  let before: number;
  do {
    before = left.length;
    out(
      unescaped(format).replace(
        /%(-?)(0?)(\d*)([sdic%])/g,
        (_, minus: string, zero: string, width: string, kind: string) => {
          if (kind === '%') return '%';
          const value = left.shift() ?? (kind === 's' ? '' : '0');
          return minus === '-' ? value.padEnd(Number(width)) : value.padStart(Number(width), zero === '0' ? '0' : ' ');
        },
      ),
    );
  } while (left.length > 0 && left.length < before);
  return 0;
};

const head: Executable = async (process) => {
  const { value, rest } = parseOptions(
    process.argv.slice(1).map((word) => word.replace(/^-(\d+)$/, '-n$1')),
    ['n', 'c'],
  );
  const bytes = value('c');
  if (bytes !== undefined) return readEach(process, rest, (text) => process.out(text.slice(0, Number(bytes))));
  const count = Number(value('n') ?? 10);
  if (rest.length > 0) return readEach(process, rest, (text) => process.out(printed(linesOf(text).slice(0, count))));
  const lines = lineReader(process.input);
  for (let left = count; left > 0; left--) {
    const line = await lines.next();
    if (line === undefined) break;
    process.out(`${line}\n`);
  }
  return 0;
};

const tail: Executable = async (process) => {
  const { has, value, rest } = parseOptions(
    process.argv.slice(1).map((word) => word.replace(/^-(\d+)$/, '-n$1')),
    ['n', 'c'],
  );
  const count = Number(value('n') ?? 10);
  const seen = new Map<string, number>();
  const status = await readEach(process, rest, (text, name) => {
    seen.set(name, text.length);
    const lines = linesOf(text);
    process.out(printed(count === 0 ? [] : lines.slice(-count)));
  });
  if (!has('f', 'F') || seen.size === 0) return status;
  const { clock, files, killed } = process.system;
  for (;;) {
    await sleep(clock, followMs, { signal: killed });
    for (const [name, length] of seen) {
      const text = files.read(resolvePath(process.cwd, name)) ?? '';
      if (text.length > length) process.out(text.slice(length));
      seen.set(name, text.length);
    }
  }
};

const grep: Executable = async (process) => {
  const { has, value, rest } = parseOptions(process.argv.slice(1), ['e', 'm', 'A', 'B', 'C']);
  const given = value('e');
  const [pattern = '', ...names] = given === undefined ? rest : [given, ...rest];
  const plain = has('F') ? pattern.replace(/[.*+?^${}()|[\]\\]/g, '\\$&') : pattern;
  let shape: RegExp;
  try {
    shape = new RegExp(has('w') ? `\\b(?:${plain})\\b` : plain, has('i') ? 'i' : '');
  } catch {
    process.err(`grep: bad regex '${pattern}'\n`);
    return 2;
  }
  let matches = 0;
  const show = (line: string, name: string): void => {
    if (shape.test(line) === has('v')) return;
    matches++;
    if (!has('q', 'c'))
      process.out(`${names.length > 1 ? `${name}:` : ''}${has('o') ? (shape.exec(line)?.[0] ?? '') : line}\n`);
  };
  let status = 0;
  if (names.length === 0) {
    // As it comes, for a log that goes on.
    const lines = lineReader(process.input);
    for (let line = await lines.next(); line !== undefined; line = await lines.next()) show(line, '-');
  } else status = await readEach(process, names, (text, name) => linesOf(text).forEach((line) => show(line, name)));
  if (has('c')) process.out(`${matches}\n`);
  return status === 0 ? Number(matches === 0) : 2;
};

const wc: Executable = (process) => {
  const { has, rest } = parseOptions(process.argv.slice(1));
  return readEach(process, rest, (text, name) => {
    const counts = [
      ['l', text.split('\n').length - 1],
      ['w', (text.match(/\S+/g) ?? []).length],
      ['c', new TextEncoder().encode(text).length],
    ] as const;
    const wanted = counts.filter(([option]) => has(option) || !has('l', 'w', 'c')).map(([, count]) => count);
    process.out(`${wanted.join(' ')}${name === '-' ? '' : ` ${name}`}\n`);
  });
};

const sort: Executable = async (process) => {
  const { has, rest } = parseOptions(process.argv.slice(1), ['k', 't']);
  const lines: string[] = [];
  const status = await readEach(process, rest, (text) => lines.push(...linesOf(text)));
  lines.sort((a, b) => (has('n') ? Number.parseFloat(a) - Number.parseFloat(b) : a < b ? -1 : a > b ? 1 : 0));
  if (has('r')) lines.reverse();
  process.out(printed(has('u') ? [...new Set(lines)] : lines));
  return status;
};

const uniq: Executable = (process) => {
  const { has, rest } = parseOptions(process.argv.slice(1));
  return readEach(process, rest, (text) => {
    const groups: { readonly line: string; count: number }[] = [];
    for (const line of linesOf(text)) {
      const last = groups.at(-1);
      if (last?.line === line) last.count++;
      else groups.push({ line, count: 1 });
    }
    process.out(printed(groups.map(({ line, count }) => (has('c') ? `${String(count).padStart(7)} ${line}` : line))));
  });
};

const cut: Executable = (process) => {
  const { value, rest } = parseOptions(process.argv.slice(1), ['d', 'f', 'c']);
  const [from = 1, to] = (value('f') ?? value('c') ?? '1').split('-').map(Number);
  const separator = value('c') === undefined ? (value('d') ?? '\t') : '';
  return readEach(process, rest, (text) =>
    process.out(
      printed(
        linesOf(text).map((line) =>
          line
            .split(separator)
            .slice(from - 1, to === 0 ? undefined : (to ?? from))
            .join(separator),
        ),
      ),
    ),
  );
};

const letters = (set: string): readonly string[] =>
  [...unescaped(set.replace('[:upper:]', 'A-Z').replace('[:lower:]', 'a-z')).matchAll(/(.)-(.)|[^]/g)].flatMap(
    ([all, first, last]) =>
      first === undefined || last === undefined
        ? [all]
        : Array.from({ length: Math.max(0, last.charCodeAt(0) - first.charCodeAt(0) + 1) }, (_, index) =>
            String.fromCharCode(first.charCodeAt(0) + index),
          ),
  );

const tr: Executable = async (process) => {
  const { has, rest } = parseOptions(process.argv.slice(1));
  const [from, to] = rest.map(letters);
  const text = await readAll(process.input);
  const changed = [...text].map((letter) => {
    const place = (from ?? []).indexOf(letter);
    return place < 0 ? letter : has('d') ? '' : ((to ?? [])[Math.min(place, (to ?? []).length - 1)] ?? letter);
  });
  process.out(changed.join(''));
  return 0;
};

/** `s/from/to/g`, which is what most scripts want of it. */
const sed: Executable = (process) => {
  const { value, rest } = parseOptions(process.argv.slice(1), ['e']);
  const given = value('e');
  const [script = '', ...names] = given === undefined ? rest : [given, ...rest];
  const [, , from, to = '', flags] = /^s(.)(.*?)\1(.*?)\1([gi]*)$/.exec(script) ?? [];
  if (from === undefined) {
    process.err(`sed: only s/from/to/ can be played, not: ${script}\n`);
    return 1;
  }
  const shape = new RegExp(from, flags);
  const put = to
    .replaceAll('$', '$$$$')
    .replaceAll('&', '$$&')
    .replace(/\\(\d)/g, '$$$1');
  return readEach(process, names, (text) =>
    process.out(printed(linesOf(text).map((line) => line.replace(shape, put)))),
  );
};

const seqLengthMax = 100_000;

const seq: Executable = ({ argv, out, err }) => {
  const numbers = argv.slice(1).map(Number);
  const [first, step, last] =
    numbers.length === 1 ? [1, 1, numbers[0]] : numbers.length === 2 ? [numbers[0], 1, numbers[1]] : numbers;
  const length = Math.floor(((last ?? 0) - (first ?? 0)) / (step ?? 1)) + 1;
  if (!(length <= seqLengthMax)) {
    err(`seq: only sequences of up to ${seqLengthMax} numbers are simulated\n`);
    return 1;
  }
  out(printed(Array.from({ length: Math.max(0, length) }, (_, at) => String((first ?? 0) + at * (step ?? 1)))));
  return 0;
};

const tee: Executable = async (process) => {
  const { has, rest } = parseOptions(process.argv.slice(1));
  const { files } = process.system;
  const paths = rest.map((name) => resolvePath(process.cwd, name));
  for (const path of paths) if (!has('a')) files.write(path, '');
  for (let text = await process.input.read(); text !== undefined; text = await process.input.read()) {
    process.out(text);
    for (const path of paths) files.write(path, (files.read(path) ?? '') + text);
  }
  return 0;
};

const base64: Executable = (process) => {
  const { has, rest } = parseOptions(process.argv.slice(1), ['w']);
  return readEach(process, rest, (text) =>
    process.out(has('d') ? Buffer.from(text, 'base64').toString() : `${Buffer.from(text).toString('base64')}\n`),
  );
};

/** Commands that read and write text. */
export const textCommands: Readonly<Record<string, Executable>> = {
  echo,
  printf,
  cat: (process) => readEach(process, parseOptions(process.argv.slice(1)).rest, process.out),
  head,
  tail,
  grep,
  egrep: grep,
  wc,
  sort,
  uniq,
  cut,
  tr,
  sed,
  seq,
  tee,
  base64,
};
