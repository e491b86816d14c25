import { mkdirSync, writeFileSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import path from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { serveLogQuery, parseLogQuery } from './node-log-query.ts';

const directory = temporaryDirectory('node-logs-');
const journalctl = path.join(directory, 'journalctl');
// A fake journalctl that knows one service and echoes its arguments.
writeFileSync(
  journalctl,
  '#!/bin/sh\nif [ "$1" = --field=_SYSTEMD_UNIT ]; then echo kubelet.service; else echo "$@"; echo trouble >&2; fi\n',
  { mode: 0o755 },
);
mkdirSync(path.join(directory, 'proxy'));
writeFileSync(path.join(directory, 'proxy/proxy.log'), 'of the proxy\n');
writeFileSync(path.join(directory, 'boot.log'), 'started\n');

async function reply(query: string): Promise<string | false> {
  const response = Object.assign(new PassThrough(), { setHeader: () => response }) as unknown as ServerResponse;
  const body = text(response as unknown as PassThrough);
  return (await serveLogQuery(new URLSearchParams(query), directory, response, journalctl)) ? body : false;
}

test('reads services from the journal if they log there, and otherwise from their files', async () => {
  expect(await reply('query=kubelet')).toBe('--utc --no-pager --output=short-precise --unit=kubelet\ntrouble\n');
  const chosen = 'boot=0&tailLines=3&pattern=a b&sinceTime=2026-01-31T12:00:00Z&untilTime=2026-01-31T13:00:00Z';
  expect(await reply(`query=kubelet&${chosen}`)).toContain(
    '--since=@1769860800 --until=@1769864400 --boot=0 --lines=3 --grep=a b --case-sensitive=false --unit=kubelet\n',
  );
  expect(await reply('query=proxy&query=boot&query=none')).toBe('of the proxy\nstarted\n\nlog not found for none\n');
  expect(await reply('query=proxy&boot=0')).toContain('query resolved to log files for [proxy]');
});

test('treats a path as a log file', async () => {
  expect(await reply('query=/boot.log')).toBe('started\n');
  await expect(reply('query=/none.log')).rejects.toThrow('"/none.log" not found');
  await expect(reply('query=../../etc/passwd')).rejects.toThrow('not found');
  expect(await reply('')).toBe(false);
});

test.each([
  ['query=', 'must name a service'],
  ['tailLines=3', 'must name a service'],
  ['query=a;b', '"a;b" is not a valid service name'],
  ['query=a&query=b&query=c&query=d&query=e', 'more than 4 services'],
  ['query=/a&query=b', 'a file cannot be combined'],
  ['query=a&boot=1', 'boot: "1" must be an integer'],
  ['query=a&tailLines=x', 'tailLines: "x" must be an integer'],
  ['query=a&sinceTime=now', 'sinceTime: "now" must be an RFC 3339 time'],
  ['query=a&sinceTime=2026-01-02T00:00:00Z&untilTime=2026-01-01T00:00:00Z', 'must not be before'],
  ['query=a&pattern=%00', 'NUL'],
])('rejects %s', (query, why) => {
  expect(() => parseLogQuery(new URLSearchParams(query))).toThrow(why);
});
