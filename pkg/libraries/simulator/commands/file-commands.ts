import { FileError, resolvePath, walk } from '../files.ts';
import { CommandError } from '../command-error.ts';
import type { Executable, Process } from '../process.ts';
import { getopt } from './options.ts';
import { globRegExp } from './patterns.ts';
import { test } from './test.ts';

const notFound = 'No such file or directory';

const baseName = (path: string): string => path.replace(/\/+$/, '').split('/').at(-1) || '/';

function requireOperands(operands: readonly string[], count = 1): readonly string[] {
  if (operands.length < count) throw new CommandError('missing operand');
  return operands;
}

const exists = ({ system: { files } }: Process, path: string): boolean =>
  files.read(path) !== undefined || files.isDirectory(path);

const ls: Executable = ({ argv, cwd, out, err, system: { files } }) => {
  const { has, operands } = getopt(argv, 'a|all A l 1 h|human-readable d|directory F r|reverse R|recursive color');
  let status = 0;
  const list = (name: string, showsHeading: boolean): void => {
    const path = resolvePath(cwd, name);
    const isDirectory = files.isDirectory(path) && files.read(path) === undefined;
    if (!isDirectory && files.read(path) === undefined) {
      err(`ls: ${name}: ${notFound}\n`);
      status = 1;
      return;
    }
    const isListed = isDirectory && !has('d');
    const children = (files.list(path) ?? []).filter((child) => has('a', 'A') || !child.startsWith('.'));
    const entries = isListed ? [...(has('a') ? ['./', '../'] : []), ...children] : [isDirectory ? `${name}/` : name];
    if (showsHeading && isListed) out(`${name}:\n`);
    for (const entry of has('r') ? entries.reverse() : entries) {
      const text = files.read(isListed ? resolvePath(path, entry) : path);
      const size = String(text === undefined ? 4096 : Buffer.byteLength(text)).padStart(9);
      const details = `${text === undefined ? 'drwxr-xr-x' : '-rw-r--r--'}    1 root     root     ${size} `;
      out(`${has('l') ? details : ''}${has('F') ? entry : entry.replace(/\/$/, '')}\n`);
    }
    for (const child of has('R') && isListed ? children.filter((one) => one.endsWith('/')) : []) {
      out('\n');
      list(`${name.replace(/\/$/, '')}/${child.slice(0, -1)}`, true);
    }
  };
  for (const name of operands.length === 0 ? ['.'] : operands) list(name, operands.length > 1 || has('R'));
  return status;
};

const touch: Executable = (process) => {
  for (const name of requireOperands(getopt(process.argv, '').operands)) {
    const path = resolvePath(process.cwd, name);
    if (!exists(process, path)) process.system.files.write(path, '');
  }
  return 0;
};

const mkdir: Executable = (process) => {
  const { has, operands } = getopt(process.argv, 'p|parents m|mode:');
  const { files } = process.system;
  for (const name of requireOperands(operands)) {
    const path = resolvePath(process.cwd, name);
    const fail = (reason: string): FileError => new FileError(`can't create directory '${name}': ${reason}`);
    if (files.read(path) !== undefined || (files.isDirectory(path) && !has('p'))) throw fail('File exists');
    if (!has('p') && !files.isDirectory(resolvePath(path, '..'))) throw fail(notFound);
    if (!files.isDirectory(path)) files.makeDirectory(path);
  }
  return 0;
};

const rm: Executable = (process) => {
  const { has, operands } = getopt(process.argv, 'r|R|recursive f|force');
  const { files } = process.system;
  let status = 0;
  for (const name of has('f') ? operands : requireOperands(operands)) {
    const path = resolvePath(process.cwd, name);
    const isDirectory = files.isDirectory(path);
    if (exists(process, path) && (!isDirectory || has('r'))) files.remove(path);
    else if (!has('f') || isDirectory) {
      process.err(`rm: ${isDirectory ? `'${name}' is a directory` : `can't remove '${name}': ${notFound}`}\n`);
      status = 1;
    }
  }
  return status;
};

const rmdir: Executable = ({ argv, cwd, system: { files } }) => {
  for (const name of requireOperands(getopt(argv, '').operands)) {
    const entries = files.list(resolvePath(cwd, name));
    if (entries?.length !== 0) throw new FileError(`'${name}': ${entries ? 'Directory not empty' : notFound}`);
    files.remove(resolvePath(cwd, name));
  }
  return 0;
};

/** Copies a file or a directory tree. */
function copy({ cwd, system: { files } }: Process, from: string, to: string): void {
  const [source, destination] = [resolvePath(cwd, from), resolvePath(cwd, to)];
  const intoDirectory = files.isDirectory(destination) && baseName(from) !== '.';
  const target = intoDirectory ? resolvePath(destination, baseName(source)) : destination;
  if (target === source || target.startsWith(source === '/' ? source : `${source}/`))
    throw new FileError(`can't copy or move '${from}' into itself`);
  const entries = [...walk(files, source, target)];
  if (entries.length === 0) throw new FileError(`can't stat '${from}': ${notFound}`);
  for (const { name, text } of entries)
    if (text !== undefined) files.write(name, text);
    else if (!files.isDirectory(name)) files.makeDirectory(name);
}

/** Splits the operands of `cp` and `mv` into the sources and the destination. */
function sourcesAndTarget({ cwd, system }: Process, operands: readonly string[]): readonly [readonly string[], string] {
  const target = requireOperands(operands, 2).at(-1) ?? '';
  if (operands.length > 2 && !system.files.isDirectory(resolvePath(cwd, target)))
    throw new FileError(`'${target}' is not a directory`);
  return [operands.slice(0, -1), target];
}

const cp: Executable = (process) => {
  const { has, operands } = getopt(process.argv, 'r|R|a|recursive f|force p L|dereference v|verbose');
  const [sources, target] = sourcesAndTarget(process, operands);
  for (const source of sources) {
    if (!has('r') && process.system.files.isDirectory(resolvePath(process.cwd, source)))
      throw new FileError(`-r not specified; omitting directory '${source}'`);
    copy(process, source, target);
    if (has('v')) process.out(`'${source}' -> '${target}'\n`);
  }
  return 0;
};

const mv: Executable = (process) => {
  const [sources, target] = sourcesAndTarget(process, getopt(process.argv, 'f|force').operands);
  for (const source of sources) {
    copy(process, source, target);
    process.system.files.remove(resolvePath(process.cwd, source));
  }
  return 0;
};

/** File modes and owners are not simulated, so `chmod` and `chown` only check that their files exist. */
const changeAttributes: Executable = (process) => {
  const argv = process.argv.map((arg) => arg.replace(/^-(?=[rwx]+$)/, 'a-'));
  for (const name of requireOperands(getopt(argv, 'R|recursive').operands, 2).slice(1))
    if (!exists(process, resolvePath(process.cwd, name))) throw new FileError(`${name}: ${notFound}`);
  return 0;
};

const find: Executable = ({ argv, cwd, out, system: { files } }) => {
  const args = argv.slice(1);
  const firstTest = args.findIndex((arg) => /^[-!(]/.test(arg));
  const roots = args.splice(0, firstTest < 0 ? args.length : firstTest);
  const tests = args.map((arg) => arg.replace(/^-(?=\w\w)/, '--'));
  const { value, number, operands } = getopt(['find', ...tests], 'name: type: maxdepth: print');
  if (operands.length > 0) throw new CommandError(`unsupported expression: ${operands.join(' ')}`, 2);
  const pattern = globRegExp(value('name') ?? '*');
  for (const root of roots.length === 0 ? ['.'] : roots) {
    const entries = [...walk(files, resolvePath(cwd, root), root)];
    if (entries.length === 0) throw new FileError(`${root}: ${notFound}`);
    for (const { name, text, depth } of entries) {
      const type = text === undefined ? 'd' : 'f';
      if ((value('type') ?? type) === type && depth <= number('maxdepth', Infinity) && pattern.test(baseName(name)))
        out(`${name}\n`);
    }
  }
  return 0;
};

const basename: Executable = ({ argv, out }) => {
  const [path = '', suffix = ''] = requireOperands(getopt(argv, '').operands);
  const name = baseName(path);
  out(`${name.endsWith(suffix) && name !== suffix ? name.slice(0, name.length - suffix.length) : name}\n`);
  return 0;
};

const dirname: Executable = ({ argv, out }) => {
  const [path = ''] = requireOperands(getopt(argv, '').operands);
  out(`${path.replace(/\/*[^/]+\/*$/, '') || (path.startsWith('/') ? '/' : '.')}\n`);
  return 0;
};

const mount: Executable = ({ argv, out, system: { files } }) => {
  if (argv.length > 1) throw new CommandError('permission denied');
  for (const { path, isReadOnly } of files.mounts) {
    const [device, type] = path === '/' ? ['overlay', 'overlay'] : ['/dev/vda1', 'ext4'];
    out(`${device} on ${path} type ${type} (${isReadOnly ? 'ro' : 'rw'},relatime)\n`);
  }
  return 0;
};

export const fileCommands: Readonly<Record<string, Executable>> = {
  '[': test,
  basename,
  chmod: changeAttributes,
  chown: changeAttributes,
  cp,
  dirname,
  find,
  ls,
  mkdir,
  mount,
  mv,
  rm,
  rmdir,
  tar: async (process) => (await import('./tar.ts')).tar(process),
  test,
  touch,
};
