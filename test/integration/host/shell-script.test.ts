import { existsSync, linkSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { linkTree } from '../../../pkg/cluster/host/link-tree.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { scriptCommand } from '../../../pkg/cluster/host/shell-script.ts';
import { syncTreesCommand } from '../../../pkg/cluster/host/sync-trees.ts';

let root = '';
const at = (name: string): string => path.join(root, name);

function run(name: `${string}.sh`, args: readonly string[], input?: string): Promise<string> {
  return mustRun('env', scriptCommand(name, args), input === undefined ? {} : { input });
}

beforeEach(() => {
  root = temporaryDirectory("a user's $files ");
  mkdirSync(at('source'));
  writeFileSync(at('source/file'), 'content');
});

test("a failure names the script, and leaves out the script's text", async () => {
  await expect(run('layers.sh', ['fold'])).rejects.toThrow(
    'env sh layers.sh fold exited with code 2: unknown operation',
  );
});

test('write-file.sh creates private parents, and leaves only the file', async () => {
  await run('write-file.sh', [at('new/file'), '640'], 'text');
  expect(readFileSync(at('new/file'), 'utf8')).toBe('text');
  expect(statSync(at('new/file')).mode & 0o777).toBe(0o640);
  expect(statSync(at('new')).mode & 0o777).toBe(0o700);
  expect(readdirSync(at('new'))).toEqual(['file']);
});

test.each([
  ['replace-with-copies.sh', 2],
  ['separate-hard-links.sh', 1],
] as const)('after %s, a file with two names in a linked tree has the link count %d', async (script, linkCount) => {
  linkSync(at('source/file'), at('source/alias'));
  await linkTree(at('source'), at('new/tree'));
  expect(statSync(at('new/tree/file')).nlink).toBe(4);
  await run(script, [at('new/tree')]);
  expect(statSync(at('new/tree/file')).nlink).toBe(linkCount);
  expect(readdirSync(at('new'))).toEqual(['tree']);
});

test('copy-with-tar.sh fails if only the packing fails', async () => {
  const args = ['6', '-C', at('source'), '-cf', '-', 'file', 'missing', '-C', root, '-xf', '-'];
  await expect(run('copy-with-tar.sh', args)).rejects.toThrow('tar: missing');
  expect(readFileSync(at('file'), 'utf8')).toBe('content');
});

test('image-janitor.sh removes only the directory of a killed command without a journal', async () => {
  await run('image-janitor.sh', [at('source'), 'missing'], '\n');
  await expect(run('image-janitor.sh', [at('source'), 'file'])).rejects.toThrow('code 1');
  expect(existsSync(at('source/file'))).toBe(true);
  await run('image-janitor.sh', [at('source'), 'missing']);
  expect(readdirSync(root)).toEqual([]);
});

test('take-context-copy.sh takes only a copy of this boot, and only with its index', async () => {
  writeFileSync(at('source/index.json'), '[]');
  writeFileSync(at('usage.json'), 'another boot');
  expect(await run('take-context-copy.sh', [root, 'source', at('first')])).toBe('');
  writeFileSync(at('usage.json'), readFileSync('/proc/sys/kernel/random/boot_id'));
  expect(await run('take-context-copy.sh', [root, 'source', at('second')])).toBe('[]');
  expect(readdirSync(at('second'))).toEqual(['file', 'files']);
  expect(await run('take-context-copy.sh', [root, 'second', at('third')])).toBe('');
  expect(readdirSync(at('third'))).toEqual(['files']);
});

describe('sync-trees.sh', () => {
  /** Runs the script with this program as its `sync`. */
  function syncWith(program: string, sinceMs?: number): Promise<string> {
    mkdirSync(at('bin'));
    writeFileSync(at('bin/sync'), `#!/bin/sh\n${program}\n`, { mode: 0o755 });
    const variables = [`PATH=${at('bin')}:${process.env['PATH']}`, `LOG=${at('log')}`];
    return mustRun('env', [...variables, ...syncTreesCommand([at('source')], sinceMs)]);
  }
  const recordArguments = 'printf "%s\\n" "$@" >> "$LOG"';

  test('syncs each file and directory once, and no file system', async () => {
    linkSync(at('source/file'), at('source/other name'));
    await syncWith(recordArguments);
    const lines = readFileSync(at('log'), 'utf8').trim().split('\n');
    expect(lines.map((line) => line.replace('other name', 'file')).sort()).toEqual([
      '--',
      at('source'),
      at('source/file'),
    ]);
  });

  test('skips the files that have not changed', async () => {
    await syncWith(recordArguments, Date.now() + 60_000);
    expect(existsSync(at('log'))).toBe(false);
  });

  test('ignores a file that has been removed meanwhile', async () => {
    await expect(syncWith('echo "sync: error opening file" >&2; exit 1')).resolves.toBe('');
  });

  test('syncs the file system if a path is too long to open', async () => {
    const descend = 'cd "$0"; for _ in $(seq 25); do mkdir "$1"; cd "$1"; done';
    await mustRun('bash', ['-ec', descend, at('source'), 'd'.repeat(200)]);
    try {
      await syncWith('[ "$1" != --file-system ] || exec echo "$@" >> "$LOG"; exec /bin/sync "$@"');
      expect(readFileSync(at('log'), 'utf8')).toBe(`--file-system -- ${at('source')}\n`);
    } finally {
      await mustRun('rm', ['-r', at('source')]);
    }
  });

  test('fails if the disk does', async () => {
    await expect(syncWith('echo "sync: error syncing file" >&2; exit 1')).rejects.toThrow('error syncing file');
  });
});
