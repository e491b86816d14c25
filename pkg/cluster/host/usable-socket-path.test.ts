import fileSystem from 'node:fs/promises';
import { createServer } from 'node:net';
import { listen } from '../../base/http/listen.ts';
import { usableSocketPath } from './usable-socket-path.ts';

const pathOfLength = (length: number): string => `/${process.pid}/`.padEnd(length, 'a');

afterEach(() => jest.restoreAllMocks());

test('the longest path that macOS accepts is kept', async () => {
  expect(await usableSocketPath(pathOfLength(103))).toBe(pathOfLength(103));
});

test.each([
  ['is too long', pathOfLength(104)],
  ['has a space', `/my projects/${process.pid}.sock`],
  ['has a number sign', `/c#/${process.pid}.sock`],
  ['is not ASCII', `/bücher/${process.pid}.sock`],
])('a path that %s gets a substitute of its own, which works in a URL', async (_, socket) => {
  const substitute = await usableSocketPath(socket);
  expect(substitute.length).toBeLessThan(104);
  expect(new URL(`unix://${substitute}`).pathname).toBe(substitute);
  expect(await usableSocketPath(socket)).toBe(substitute);
  expect(await usableSocketPath(`${socket}2`)).not.toBe(substitute);
  const server = createServer();
  await listen(server, { path: substitute });
  server.close();
});

test.each([
  ['is a link', { isDirectory: () => false }],
  ['belongs to another user', { uid: 123_456 }],
  ['is open to its group', { mode: 0o750 }],
])('a directory for substitutes that %s is refused', async (_, difference) => {
  const stats = { isDirectory: () => true, uid: process.getuid?.(), mode: 0o700, ...difference };
  jest.spyOn(fileSystem, 'lstat').mockResolvedValue(stats as never);
  await expect(usableSocketPath('/a b')).rejects.toThrow('is not a private directory');
});
