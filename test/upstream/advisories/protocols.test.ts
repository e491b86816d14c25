import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../../pkg/base/clock.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { runPlugin } from '../../../pkg/cri/docker/network/plugins.ts';
import type { Query, Reply } from '../../../pkg/addons/dns/message.ts';
import { cachePlugin } from '../../../pkg/addons/dns/plugins/cache.ts';
import { TestServer } from '../../../pkg/transport/grpc/test-server.ts';

const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const goAway = 7;
const enhanceYourCalm = 11;
const turn = async (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));

function frame(type: number, payload = Buffer.alloc(0)): Buffer {
  const header = Buffer.alloc(9);
  header.writeUIntBE(payload.length, 0, 3);
  header[3] = type;
  return Buffer.concat([header, payload]);
}

test.each([
  ['pings', frame(6, Buffer.alloc(8))],
  ['settings', frame(4)],
])('HTTP/2: a client that sends %s and reads no responses is disconnected', async (_, flood) => {
  const server = new TestServer();
  await server.start({});
  const socket = server.socket();
  socket.pause();
  socket.write(Buffer.concat([preface, frame(4)]));
  // More responses than the socket buffers hold.
  const sent = 1_000_000;
  socket.write(Buffer.concat(Array.from({ length: sent }, () => flood)));
  // The server stops reading after it has sent GOAWAY.
  for (let before = -1; before !== socket.bytesWritten - socket.writableLength;) {
    before = socket.bytesWritten - socket.writableLength;
    for (let i = 0; i < 100; i++) await turn();
  }
  const heard: Buffer[] = [];
  for await (const chunk of socket) heard.push(chunk as Buffer);
  const all = Buffer.concat(heard);
  const [answers, codes] = [[] as number[], [] as number[]];
  for (let at = 0; at + 9 <= all.length; at += 9 + all.readUIntBE(at, 3))
    if (all[at + 3] === goAway) codes.push(all.readUInt32BE(at + 13));
    else answers.push(at);
  expect(codes).toEqual([enhanceYourCalm]);
  expect(answers.length).toBeLessThan(sent);
  await server.stop();
});

test('DNS: a response cached with the CD bit is not served to queries without it', async () => {
  const requested: boolean[] = [];
  const keep = { entriesMax: 10, ttlMin: 5, ttlMax: 30, disabled: [] };
  const options = { zones: [''], success: keep, denial: keep, failureMs: 0, staleMs: 0, keepTtl: false };
  const stale = { staleMode: 'verify', staleVerifyMs: 0, staleTtl: 0, staleRecheckMs: 0 } as const;
  const plugin = cachePlugin({ ...options, ...stale }, new VirtualClock(), {
    count: () => undefined,
    followSize: () => undefined,
  });
  const resolve = plugin((query) => {
    requested.push(query.checkingDisabled);
    const answers = [{ name: 'a.example', type: 'A', ttl: 30, data: '192.0.2.1' } as const];
    return { rcode: 'NOERROR', authoritative: false, answers, authorities: [], additionals: [] } satisfies Reply;
  });
  const query = { question: { name: 'a.example', type: 'A', class: 'IN' }, name: 'a.example', dnssecOk: false };
  for (const checkingDisabled of [true, true, false, false])
    await resolve({ ...query, checkingDisabled } as unknown as Query);
  expect(requested).toEqual([true, false]);
});

test('CNI: a plugin type cannot name a binary outside the plugin directories', async () => {
  const root = temporaryDirectory('cni-');
  mkdirSync(path.join(root, 'bin'));
  writeFileSync(path.join(root, 'evil'), '#!/bin/sh\necho "{}"\n');
  chmodSync(path.join(root, 'evil'), 0o755);
  const attachment = { containerId: 'c', namespace: '', interfaceName: 'eth0', args: '' };
  await expect(runPlugin([path.join(root, 'bin')], 'ADD', '../evil', attachment as never, {})).rejects.toThrow(
    'failed to find plugin "../evil"',
  );
});
