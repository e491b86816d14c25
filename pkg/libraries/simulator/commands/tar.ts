import { type FileEntry, FileError, type Files, resolvePath, walk } from '../files.ts';
import { CommandError } from '../command-error.ts';
import type { Process } from '../process.ts';
import { readFile } from './input.ts';
import { getopt } from './options.ts';

type Entry = Pick<FileEntry, 'name' | 'text'>;

const blockBytes = 512;
const nameBytesMax = 100;
/** Offsets of the fields of a ustar header. */
const field = {
  mode: 100,
  uid: 108,
  gid: 116,
  size: 124,
  time: 136,
  checksum: 148,
  type: 156,
  magic: 257,
  prefix: 345,
};

const padding = (size: number): number => -size & (blockBytes - 1);
const octal = (value: number, digits: number): string => value.toString(8).padStart(digits, '0');

function packEntry(name: string, type: string, content: string): Buffer {
  const body = Buffer.from(content);
  const header = Buffer.alloc(blockBytes);
  header.write(name, 0, nameBytesMax);
  header.write(octal(type === '5' ? 0o755 : 0o644, 7), field.mode);
  for (const offset of [field.uid, field.gid]) header.write(octal(0, 7), offset);
  header.write(octal(body.length, 11), field.size);
  header.write(octal(0, 11), field.time);
  header.write(' '.repeat(8), field.checksum);
  header.write(type, field.type);
  header.write('ustar  ', field.magic);
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  header.write(`${octal(checksum, 6)}\0`, field.checksum);
  return Buffer.concat([header, body, Buffer.alloc(padding(body.length))]);
}

/** Writes a GNU tar archive. It is valid UTF-8, so it can pass through the simulator's text streams. */
export function packArchive(entries: readonly Entry[]): Buffer {
  const blocks = entries.flatMap(({ name, text }) => {
    const path = text === undefined ? `${name}/` : name;
    const entry = packEntry(path, text === undefined ? '5' : '0', text ?? '');
    return Buffer.byteLength(path) > nameBytesMax ? [packEntry('././@LongLink', 'L', `${path}\0`), entry] : [entry];
  });
  return Buffer.concat([...blocks, Buffer.alloc(2 * blockBytes)]);
}

/** Reads the files and directories of an archive. Throws FileError for links and binary files. */
export function readArchive(bytes: Buffer): readonly Entry[] {
  const entries: Entry[] = [];
  const string = (start: number, length: number): string =>
    bytes.toString('utf8', start, start + length).split('\0')[0] ?? '';
  let longName: string | undefined;
  for (let at = 0; at < bytes.length && bytes[at] !== 0;) {
    const size = Number.parseInt(string(at + field.size, 12), 8);
    const [type, start] = [string(at + field.type, 1), at + blockBytes];
    if (!string(at + field.magic, 6).startsWith('ustar') || !(size >= 0 && start + size <= bytes.length))
      throw new FileError('invalid or truncated archive');
    const prefix = string(at + field.magic, 6) === 'ustar' ? string(at + field.prefix, 155) : '';
    const name = longName ?? `${prefix && `${prefix}/`}${string(at, nameBytesMax)}`;
    const text = bytes.toString('utf8', start, start + size);
    longName = type === 'L' ? string(start, size) : undefined;
    if (type === '5') entries.push({ name: name.replace(/\/$/, ''), text: undefined });
    else if (['0', ''].includes(type) && Buffer.byteLength(text) === size) entries.push({ name, text });
    else if (type !== 'L') throw new FileError(`${name}: only directories and text files are supported`);
    at = start + size + padding(size);
  }
  return entries;
}

/** Writes entries below a directory. Throws FileError for a name that leads outside of it. */
export function extractEntries(files: Files, directory: string, entries: readonly Entry[]): void {
  for (const { name, text } of entries) {
    if (name.split('/').includes('..')) throw new FileError(`${name}: member name contains '..'`);
    const path = resolvePath(directory, `./${name}`);
    const parent = text === undefined ? path : resolvePath(path, '..');
    if (!files.isDirectory(parent)) files.makeDirectory(parent);
    if (text !== undefined) files.write(path, text);
  }
}

export async function tar(process: Process): Promise<number> {
  const [command = '', first = '', ...rest] = process.argv;
  const { has, value, operands } = getopt(
    [command, first.replace(/^(?=\w)/, '-'), ...rest],
    'c|create x|extract t|list f|file: C|directory: v|verbose m|touch no-same-owner no-same-permissions',
  );
  const { files } = process.system;
  const [archive, directory] = [value('f') ?? '-', resolvePath(process.cwd, value('C') ?? '.')];
  if (!files.isDirectory(directory)) throw new FileError(`can't change directory to '${directory}': No such directory`);
  if (has('c')) {
    const entries = operands.flatMap((name) => {
      const found = [...walk(files, resolvePath(directory, name), name.replace(/^\/+|\/+$/g, '') || '.')];
      if (found.length === 0) throw new FileError(`${name}: No such file or directory`);
      return found;
    });
    if (has('v')) for (const { name } of entries) process.err(`${name}\n`);
    if (archive === '-') process.out(packArchive(entries).toString());
    else files.write(resolvePath(process.cwd, archive), packArchive(entries).toString());
    return 0;
  }
  if (!has('x', 't') || operands.length > 0) throw new CommandError('usage: tar c|x|t [-f FILE] [-C DIRECTORY]', 2);
  const text = await readFile(process, archive);
  if (text === undefined) return 1;
  const entries = readArchive(Buffer.from(text));
  if (has('t', 'v')) for (const { name } of entries) process.out(`${name}\n`);
  if (has('x')) extractEntries(files, directory, entries);
  return 0;
}
