import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { findSite, SiteServer } from './site-server.ts';

test("serves the playground's files and nothing outside its directory", async () => {
  const home = temporaryDirectory('play-');
  const stop = new AbortController();
  let running = Promise.resolve();
  try {
    expect(findSite(home)).toBeUndefined();
    mkdirSync(path.join(home, 'site'));
    writeFileSync(path.join(home, 'site/index.html'), '<!doctype html>');
    writeFileSync(path.join(home, 'secret.js'), 'not for everybody');
    const site = findSite(path.join(home, 'programs')) ?? '';
    expect(site).toBe(path.join(home, 'site'));

    const socket = createServer();
    await once(socket.listen(0, '127.0.0.1'), 'listening');
    const base = `http://127.0.0.1:${(socket.address() as AddressInfo).port}`;
    running = new SiteServer(site, socket).run(stop.signal);
    const send = async (requested: string, method = 'GET'): Promise<string> => {
      const response = await fetch(base + requested, { method });
      return `${response.status} ${response.headers.get('content-type')} ${await response.text()}`;
    };
    expect(await send('/')).toBe('200 text/html; charset=utf-8 <!doctype html>');
    expect(await send('/coxswain/index.html?x')).toBe('200 text/html; charset=utf-8 <!doctype html>');
    expect(await send('/coxswain/index.html', 'POST')).toMatch(/^405/);
    for (const other of [
      '/index.html',
      '/coxswain/secret.js',
      '/coxswain/..%2fsecret.js',
      '/coxswain/%2e%2e/secret.js',
    ])
      expect(await send(other)).toMatch(/^404/);
  } finally {
    stop.abort();
    await running;
  }
});
