import { FileError, resolvePath } from '../files.ts';
import type { Process, Executable } from '../process.ts';
import { parseOptions } from './options.ts';

const missing = 'No such file or directory';

const ls: Executable = ({ argv, cwd, out, err, system: { files } }) => {
  const { has, rest } = parseOptions(argv.slice(1));
  let status = 0;
  const named = rest.length === 0 ? ['.'] : rest;
  for (const name of named) {
    const path = resolvePath(cwd, name);
    const text = files.read(path);
    const names = text === undefined ? files.list(path) : [name];
    if (names === undefined) {
      err(`ls: ${name}: ${missing}\n`);
      status = 1;
      continue;
    }
    if (named.length > 1 && text === undefined) out(`${name}:\n`);
    for (const each of names.filter((one) => has('a', 'A') || !one.startsWith('.'))) {
      const isDirectory = each.endsWith('/');
      const size = isDirectory ? 4096 : (text ?? files.read(resolvePath(path, each)) ?? '').length;
      const line = `${isDirectory ? 'drwxr-xr-x' : '-rw-r--r--'}    1 root     root     ${String(size).padStart(9)} `;
      out(`${has('l') ? line : ''}${each.replace(/\/$/, '')}\n`);
    }
  }
  return status;
};

const touch: Executable = ({ argv, cwd, system: { files } }) => {
  for (const path of argv.slice(1).map((name) => resolvePath(cwd, name)))
    if (files.read(path) === undefined && !files.isDirectory(path)) files.write(path, '');
  return 0;
};

const mkdir: Executable = ({ argv, cwd, err, system: { files } }) => {
  const { has, rest } = parseOptions(argv.slice(1), ['m']);
  for (const name of rest) {
    const path = resolvePath(cwd, name);
    const fault = has('p')
      ? undefined
      : files.isDirectory(path) || files.read(path) !== undefined
        ? 'File exists'
        : files.isDirectory(resolvePath(path, '..'))
          ? undefined
          : missing;
    if (fault !== undefined) {
      err(`mkdir: can't create directory '${name}': ${fault}\n`);
      return 1;
    }
    if (!files.isDirectory(path)) files.makeDirectory(path);
  }
  return 0;
};

const rm: Executable = ({ argv, cwd, err, system: { files } }) => {
  const { has, rest } = parseOptions(argv.slice(1));
  let status = 0;
  for (const name of rest) {
    const path = resolvePath(cwd, name);
    const isDirectory = files.isDirectory(path);
    const isThere = isDirectory || files.read(path) !== undefined;
    if (isThere && (!isDirectory || has('r', 'R'))) files.remove(path);
    else if (!has('f') || isDirectory) {
      err(`rm: ${isDirectory ? `'${name}' is a directory` : `can't remove '${name}': ${missing}`}\n`);
      status = 1;
    }
  }
  return status;
};

/** Copies the files under a path, or the one file that it is. */
function copy({ cwd, system: { files } }: Process, from: string, to: string): void {
  const [source, wanted] = [resolvePath(cwd, from), resolvePath(cwd, to)];
  const target = files.isDirectory(wanted) ? resolvePath(wanted, source.split('/').at(-1) ?? '') : wanted;
  if (target === source || target.startsWith(source === '/' ? source : `${source}/`))
    throw new FileError(`can't copy or move '${from}' into itself`);
  const all = (path: string, into: string): void => {
    const text = files.read(path);
    if (text !== undefined) {
      files.write(into, text);
      return;
    }
    const names = files.list(path);
    if (names === undefined) throw new FileError(`can't stat '${from}': ${missing}`);
    if (!files.isDirectory(into)) files.makeDirectory(into);
    for (const name of names) all(resolvePath(path, name), resolvePath(into, name));
  };
  all(source, target);
}

const cp: Executable = (process) => {
  const { rest } = parseOptions(process.argv.slice(1));
  for (const from of rest.slice(0, -1)) copy(process, from, rest.at(-1) ?? '');
  return 0;
};

const mv: Executable = (process) => {
  const { rest } = parseOptions(process.argv.slice(1));
  for (const from of rest.slice(0, -1)) {
    copy(process, from, rest.at(-1) ?? '');
    process.system.files.remove(resolvePath(process.cwd, from));
  }
  return 0;
};

const comparisons: Readonly<Record<string, (left: string, right: string) => boolean>> = {
  '=': (left, right) => left === right,
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '-eq': (left, right) => Number(left) === Number(right),
  '-ne': (left, right) => Number(left) !== Number(right),
  '-lt': (left, right) => Number(left) < Number(right),
  '-le': (left, right) => Number(left) <= Number(right),
  '-gt': (left, right) => Number(left) > Number(right),
  '-ge': (left, right) => Number(left) >= Number(right),
};

function holds(argv: readonly string[], process: Process): boolean {
  for (const [word, combine] of [
    ['-o', (left: boolean, right: boolean) => left || right],
    ['-a', (left: boolean, right: boolean) => left && right],
  ] as const) {
    const at = argv.indexOf(word, 1);
    if (at > 0) return combine(holds(argv.slice(0, at), process), holds(argv.slice(at + 1), process));
  }
  const [first = '', second, third] = argv;
  if (first === '!' && argv.length > 1) return !holds(argv.slice(1), process);
  if (second === undefined) return first !== '';
  if (third !== undefined) {
    const compare = Object.hasOwn(comparisons, second) ? comparisons[second] : undefined;
    if (compare === undefined) throw new FileError(`${second}: unknown operand`);
    return compare(first, third);
  }
  const { files } = process.system;
  const path = resolvePath(process.cwd, second);
  const text = files.read(path);
  switch (first) {
    case '-z':
      return second === '';
    case '-n':
      return second !== '';
    case '-f':
      return text !== undefined;
    case '-s':
      return (text ?? '') !== '';
    case '-d':
      return text === undefined && files.isDirectory(path);
    case '-e':
    case '-r':
    case '-w':
    case '-x':
      return text !== undefined || files.isDirectory(path);
    default:
      throw new FileError(`${first}: unknown operand`);
  }
}

const test: Executable = (process) => {
  const argv = process.argv.slice(1);
  if (process.argv[0] === '[' && argv.pop() !== ']') throw new FileError('missing ]');
  return argv.length > 0 && holds(argv, process) ? 0 : 1;
};

/** Commands that look at files and change them. */
export const fileCommands: Readonly<Record<string, Executable>> = { ls, touch, mkdir, rm, cp, mv, test, '[': test };
