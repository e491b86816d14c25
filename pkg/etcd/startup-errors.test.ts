import { createServer } from 'node:net';
import { listenAt, openMemberFiles } from './startup-errors.ts';

test('reports a port in use with its flag and a remedy', async () => {
  const first = createServer();
  await new Promise<void>((resolve) => {
    first.listen(0, '127.0.0.1', resolve);
  });
  const { port } = first.address() as { readonly port: number };
  const second = createServer();
  const attempt = listenAt(
    'listen-peer-urls',
    new URL(`http://127.0.0.1:${port}`),
    () =>
      new Promise<void>((resolve, reject) => {
        second.once('error', reject).listen(port, '127.0.0.1', resolve);
      }),
  );
  await expect(attempt).rejects.toThrow(
    `--listen-peer-urls=http://127.0.0.1:${port}: the port is in use; stop the other process, or choose another port`,
  );
  await new Promise((resolve) => {
    first.close(resolve);
  });
});

test('reports files that cannot be read with their path and a remedy, and no other error', async () => {
  const denied = Object.assign(new Error('EACCES: permission denied'), { code: 'EACCES', path: '/data/member/wal' });
  await expect(openMemberFiles('/data', () => Promise.reject(denied))).rejects.toThrow(
    '--data-dir=/data: /data/member/wal: permission denied; change its owner or mode, or start the member as its owner',
  );
  const other = new Error('a bug');
  await expect(openMemberFiles('/data', () => Promise.reject(other))).rejects.toBe(other);
});
