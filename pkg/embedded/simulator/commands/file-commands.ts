import { FileFault, fullPath } from '../files.ts';
import type { Process, Program } from '../process.ts';
import { readOptions } from './options.ts';

const missing = 'No such file or directory';

const ls: Program = ({ words, folder, out, err, around: { files } }) => {
  const { has, rest } = readOptions(words.slice(1));
  let status = 0;
  const named = rest.length === 0 ? ['.'] : rest;
  for (const name of named) {
    const path = fullPath(folder, name);
    const text = files.read(path);
    const names = text === undefined ? files.list(path) : [name];
    if (names === undefined) {
      err(`ls: ${name}: ${missing}\n`);
      status = 1;
      continue;
    }
    if (named.length > 1 && text === undefined) out(`${name}:\n`);
    for (const each of names.filter((one) => has('a', 'A') || !one.startsWith('.'))) {
      const isFolder = each.endsWith('/');
      const size = isFolder ? 4096 : (text ?? files.read(fullPath(path, each)) ?? '').length;
      const line = `${isFolder ? 'drwxr-xr-x' : '-rw-r--r--'}    1 root     root     ${String(size).padStart(9)} `;
      out(`${has('l') ? line : ''}${each.replace(/\/$/, '')}\n`);
    }
  }
  return status;
};

const touch: Program = ({ words, folder, around: { files } }) => {
  for (const path of words.slice(1).map((name) => fullPath(folder, name)))
    if (files.read(path) === undefined && !files.isFolder(path)) files.write(path, '');
  return 0;
};

const mkdir: Program = ({ words, folder, err, around: { files } }) => {
  const { has, rest } = readOptions(words.slice(1), ['m']);
  for (const name of rest) {
    const path = fullPath(folder, name);
    const fault = has('p')
      ? undefined
      : files.isFolder(path) || files.read(path) !== undefined
        ? 'File exists'
        : files.isFolder(fullPath(path, '..'))
          ? undefined
          : missing;
    if (fault !== undefined) {
      err(`mkdir: can't create directory '${name}': ${fault}\n`);
      return 1;
    }
    if (!files.isFolder(path)) files.makeFolder(path);
  }
  return 0;
};

const rm: Program = ({ words, folder, err, around: { files } }) => {
  const { has, rest } = readOptions(words.slice(1));
  let status = 0;
  for (const name of rest) {
    const path = fullPath(folder, name);
    const isFolder = files.isFolder(path);
    const isThere = isFolder || files.read(path) !== undefined;
    if (isThere && (!isFolder || has('r', 'R'))) files.remove(path);
    else if (!has('f') || isFolder) {
      err(`rm: ${isFolder ? `'${name}' is a directory` : `can't remove '${name}': ${missing}`}\n`);
      status = 1;
    }
  }
  return status;
};

/** Copies the files under a path, or the one file that it is. */
function copy({ folder, around: { files } }: Process, from: string, to: string): void {
  const [source, wanted] = [fullPath(folder, from), fullPath(folder, to)];
  const target = files.isFolder(wanted) ? fullPath(wanted, source.split('/').at(-1) ?? '') : wanted;
  if (target === source || target.startsWith(source === '/' ? source : `${source}/`))
    throw new FileFault(`can't copy or move '${from}' into itself`);
  const all = (path: string, into: string): void => {
    const text = files.read(path);
    if (text !== undefined) {
      files.write(into, text);
      return;
    }
    const names = files.list(path);
    if (names === undefined) throw new FileFault(`can't stat '${from}': ${missing}`);
    if (!files.isFolder(into)) files.makeFolder(into);
    for (const name of names) all(fullPath(path, name), fullPath(into, name));
  };
  all(source, target);
}

const cp: Program = (process) => {
  const { rest } = readOptions(process.words.slice(1));
  for (const from of rest.slice(0, -1)) copy(process, from, rest.at(-1) ?? '');
  return 0;
};

const mv: Program = (process) => {
  const { rest } = readOptions(process.words.slice(1));
  for (const from of rest.slice(0, -1)) {
    copy(process, from, rest.at(-1) ?? '');
    process.around.files.remove(fullPath(process.folder, from));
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

function holds(words: readonly string[], process: Process): boolean {
  for (const [word, combine] of [
    ['-o', (left: boolean, right: boolean) => left || right],
    ['-a', (left: boolean, right: boolean) => left && right],
  ] as const) {
    const at = words.indexOf(word, 1);
    if (at > 0) return combine(holds(words.slice(0, at), process), holds(words.slice(at + 1), process));
  }
  const [first = '', second, third] = words;
  if (first === '!' && words.length > 1) return !holds(words.slice(1), process);
  if (second === undefined) return first !== '';
  if (third !== undefined) {
    const compare = Object.hasOwn(comparisons, second) ? comparisons[second] : undefined;
    if (compare === undefined) throw new FileFault(`${second}: unknown operand`);
    return compare(first, third);
  }
  const { files } = process.around;
  const path = fullPath(process.folder, second);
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
      return text === undefined && files.isFolder(path);
    case '-e':
    case '-r':
    case '-w':
    case '-x':
      return text !== undefined || files.isFolder(path);
    default:
      throw new FileFault(`${first}: unknown operand`);
  }
}

const test: Program = (process) => {
  const words = process.words.slice(1);
  if (process.words[0] === '[' && words.pop() !== ']') throw new FileFault('missing ]');
  return words.length > 0 && holds(words, process) ? 0 : 1;
};

/** Commands that look at files and change them. */
export const filePrograms: Readonly<Record<string, Program>> = { ls, touch, mkdir, rm, cp, mv, test, '[': test };
