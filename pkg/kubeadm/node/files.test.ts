import { once } from 'node:events';
import { symlinkSync, watch, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { NodeFiles } from './files.ts';

test('an unreadable file is not treated as missing', async () => {
  const root = temporaryDirectory('files-');
  const files = new NodeFiles(root);
  await files.write('/pki/ca.key', 'key');
  // A symlink loop fails even for root.
  symlinkSync('loop', path.join(root, 'loop'));
  expect([files.exists('/pki/ca.key'), files.exists('/pki/no.key'), files.exists('/pki/ca.key/x')]).toEqual([
    true,
    false,
    false,
  ]);
  expect([await files.list('/pki'), await files.list('/no'), await files.list('/pki/ca.key')]).toEqual([
    ['ca.key'],
    [],
    [],
  ]);
  expect(() => files.exists('/loop')).toThrow('ELOOP');
  await expect(files.readIfExists('/loop')).rejects.toThrow('ELOOP');
  await expect(files.isEmptyDirectory('/loop')).rejects.toThrow('ELOOP');
});

test('a manifest is written under a name that the kubelet skips, and leftovers are removed', async () => {
  const root = temporaryDirectory('files-');
  const files = new NodeFiles(root);
  const seen = new Set<string>();
  const watcher = watch(root);
  const written = new Promise<void>((resolve) => {
    watcher.on('change', (_, name) => {
      seen.add(String(name));
      if (name === 'etcd.yaml') resolve();
    });
  });
  await files.write('/etcd.yaml', 'a');
  await written;
  watcher.close();
  expect([...seen].filter((name) => !name.startsWith('.'))).toEqual(['etcd.yaml']);
  writeFileSync(path.join(root, '.etcd.yaml.1-0-0.tmp'), 'half');
  await files.write('/etcd.yaml', 'b');
  expect(await files.list('/')).toEqual(['etcd.yaml']);
});

test('a directory is copied without its sockets', async () => {
  const root = temporaryDirectory('files-');
  const files = new NodeFiles(root);
  await files.write('/etcd/db', 'data');
  const lock = createServer().listen(path.join(root, 'etcd/lock'));
  await once(lock, 'listening');
  try {
    await files.copyDirectory('/etcd', '/backup');
    expect(await files.list('/backup')).toEqual(['db']);
  } finally {
    lock.close();
  }
});
