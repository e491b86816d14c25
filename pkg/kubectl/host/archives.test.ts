import { linkSync, mkdirSync, readFileSync, readdirSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { Header, type HeaderData } from 'tar';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { archives } from './archives.ts';

let directoryPath: string;
beforeEach(() => {
  directoryPath = temporaryDirectory('archives-');
});

async function copy(from: string, to: string, prefix: string): Promise<readonly string[]> {
  const warnings: string[] = [];
  const unpacking = archives.unpack(path.join(directoryPath, to), prefix, (text) => void warnings.push(text));
  for await (const bytes of archives.pack(path.join(directoryPath, from), 'tmp/new') ?? []) unpacking.write(bytes);
  await unpacking.end();
  return warnings;
}

test('a directory is copied under its new name, without its symlinks', async () => {
  mkdirSync(path.join(directoryPath, 'a/empty'), { recursive: true });
  writeFileSync(path.join(directoryPath, 'a/f'), Buffer.of(0, 255, 10));
  symlinkSync('/etc', path.join(directoryPath, 'a/link'));
  const warnings = await copy('a', 'b', 'tmp/new');
  expect(readdirSync(path.join(directoryPath, 'b')).sort()).toEqual(['empty', 'f']);
  expect(readFileSync(path.join(directoryPath, 'b/f'))).toEqual(Buffer.of(0, 255, 10));
  expect(warnings).toEqual([
    `warning: skipping symlink: ${JSON.stringify(path.join(directoryPath, 'b/link'))} -> "/etc"\n`,
  ]);
});

test('a single file is copied to the target path', async () => {
  writeFileSync(path.join(directoryPath, '@f'), 'text');
  expect(await copy('@f', 'g', 'tmp/new')).toEqual([]);
  expect(readFileSync(path.join(directoryPath, 'g'), 'utf8')).toBe('text');
});

test('hard links, long names and files of several chunks arrive whole', async () => {
  const longName = `${'é'.repeat(100)}.bin`;
  const content = Buffer.alloc(700_001, 'abcdefg');
  mkdirSync(path.join(directoryPath, 'a'));
  writeFileSync(path.join(directoryPath, 'a', longName), content);
  linkSync(path.join(directoryPath, 'a', longName), path.join(directoryPath, 'a/second'));
  expect(await copy('a', 'b', 'tmp/new')).toEqual([]);
  expect(readFileSync(path.join(directoryPath, 'b', longName)).equals(content)).toBe(true);
  expect(readFileSync(path.join(directoryPath, 'b/second')).equals(content)).toBe(true);
});

test('many small files share a chunk, because each chunk becomes a message', async () => {
  for (let index = 0; index < 100; index++) writeFileSync(path.join(directoryPath, `${index}`), 'text');
  const sizes: number[] = [];
  for await (const chunk of archives.pack(directoryPath, 'all') ?? []) sizes.push(chunk.length);
  expect(sizes).toEqual([512 * (1 + 2 * 100 + 2)]);
});

test('an archive with unexpected names is rejected, and a missing file has no archive', async () => {
  writeFileSync(path.join(directoryPath, 'f'), 'text');
  await expect(copy('f', 'g', 'other')).rejects.toThrow('error: tar contents corrupted');
  expect(archives.pack(path.join(directoryPath, 'none'), 'x')).toBeUndefined();
});

describe('an archive from an untrusted container', () => {
  /** Returns a tar archive in which every regular file holds "new". */
  function archive(...entries: readonly HeaderData[]): Buffer {
    const blocks = entries.flatMap((entry) => {
      const [header, isFile] = [Buffer.alloc(512), entry.type === undefined];
      new Header({ type: 'File', mode: 0o4777, size: isFile ? 3 : 0, ...entry }).encode(header);
      return isFile ? [header, Buffer.alloc(512).fill('new', 0, 3)] : [header];
    });
    return Buffer.concat([...blocks, Buffer.alloc(1024)]);
  }

  async function unpack(bytes: Buffer): Promise<string> {
    let warnings = '';
    const unpacking = archives.unpack(path.join(directoryPath, 'target'), 'src', (text) => void (warnings += text));
    unpacking.write(bytes);
    await unpacking.end();
    return warnings;
  }

  beforeEach(() => {
    for (const name of ['outside', 'target']) mkdirSync(path.join(directoryPath, name));
    writeFileSync(path.join(directoryPath, 'outside/kept'), 'old');
  });

  const outside = (): unknown => [
    readdirSync(directoryPath).sort(),
    readdirSync(path.join(directoryPath, 'outside')),
    readFileSync(path.join(directoryPath, 'outside/kept'), 'utf8'),
  ];
  const untouched = [['outside', 'target'], ['kept'], 'old'];
  const link = (name: string, linkpath: string): HeaderData => ({ path: name, type: 'SymbolicLink', linkpath });

  test.each<[string, readonly HeaderData[]]>([
    ['names with ..', [{ path: 'src/../outside/kept' }, { path: 'src/a/../../outside/b' }]],
    ['a link and then a file below it', [link('src/l', '../outside'), { path: 'src/l/kept' }]],
    ['a sibling whose name begins like the target', [{ path: 'src/../target-b/c' }, { path: 'src../outside/kept' }]],
    ['a directory outside', [{ path: 'src/../made', type: 'Directory' }]],
    ['two links that lead out together', [link('src/a', '.'), link('src/a/b', '../outside'), { path: 'src/b/kept' }]],
    ['a hard link', [{ path: 'src/h', type: 'Link', linkpath: '../outside/kept' }, { path: 'src/h' }]],
  ])('writes nothing outside the target: %s', async (_, entries) => {
    expect(await unpack(archive(...entries))).toContain('warning: ');
    expect(outside()).toEqual(untouched);
  });

  test('does not follow existing symlinks in the target', async () => {
    symlinkSync('../outside', path.join(directoryPath, 'target/directory'));
    symlinkSync('../outside/kept', path.join(directoryPath, 'target/file'));
    const warnings = await unpack(
      archive({ path: 'src/directory/kept' }, { path: 'src/directory/a/b' }, { path: 'src/file' }),
    );
    expect(warnings.match(/behind the symlink/g)).toHaveLength(3);
    expect(outside()).toEqual(untouched);
  });

  test('rejects an absolute name and a truncated archive', async () => {
    await expect(unpack(archive({ path: path.join(directoryPath, 'outside/kept') }))).rejects.toThrow(
      'tar contents corrupted',
    );
    await expect(unpack(archive({ path: 'src/a' }).subarray(0, 514))).rejects.toThrow('Truncated');
    expect(outside()).toEqual(untouched);
  });

  test('ignores file modes in the archive, and escapes control characters in names', async () => {
    expect(await unpack(archive({ path: 'src/a' }, link('src/\x1b[2J', '\x9b')))).toMatch(/^[ -~\n]+$/);
    expect(statSync(path.join(directoryPath, 'target/a')).mode & 0o7111).toBe(0);
  });
});
