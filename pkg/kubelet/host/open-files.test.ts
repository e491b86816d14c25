import { openSync, closeSync } from 'node:fs';
import { createServer } from 'node:net';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { countOpenFiles } from './open-files.ts';

testWith(linux)('counts open files and sockets, ignoring an exited process', async () => {
  const before = await countOpenFiles([process.pid]);
  const file = openSync('/dev/null', 'r');
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const after = await countOpenFiles([process.pid, 2 ** 30]);
  closeSync(file);
  await new Promise((resolve) => server.close(resolve));
  expect(after.sockets - before.sockets).toBe(1);
  expect(after.descriptors - before.descriptors).toBeGreaterThanOrEqual(2);
});
