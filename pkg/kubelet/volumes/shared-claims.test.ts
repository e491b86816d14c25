import { chmodSync, statSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { provideSharedDirectory, readSharingRole } from './shared-claims.ts';

test('the node whose own volumes are shared is their home', () => {
  const root = temporaryDirectory('shared-');
  expect(readSharingRole(root, root)).toBe('home');
  expect(readSharingRole(`${root}/missing`, root)).toBe('guest');
  expect(readSharingRole(root, `${root}/missing`)).toBeUndefined();
});

test('a shared directory is writable for all at first, and keeps a later mode', async () => {
  const root = temporaryDirectory('shared-');
  const [directory] = await Promise.all([provideSharedDirectory('pvc-1', root), provideSharedDirectory('pvc-1', root)]);
  expect(statSync(directory).mode & 0o777).toBe(0o777);
  chmodSync(directory, 0o700);
  await provideSharedDirectory('pvc-1', root);
  expect(statSync(directory).mode & 0o777).toBe(0o700);
});

test('a node without the shared disk creates no directory of its own', async () => {
  const root = `${temporaryDirectory('shared-')}/missing`;
  await expect(provideSharedDirectory('pvc-1', root)).rejects.toThrow('does not share the disk of pvc-1');
});
