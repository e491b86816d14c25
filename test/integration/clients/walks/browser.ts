import { createHash, X509Certificate } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { fetched, root, type Outcome } from '../server.ts';
import { missing, type Client, type Environment } from './client.ts';
import { started } from './started.ts';

const folder = path.join(root, 'test/integration/clients/walks');
/** The files in /usr/bin are wrapper scripts, and killing them would leave the browser running. */
const chromium = ['chromium-headless-shell', 'chromium']
  .map((name) => path.join('/usr/lib/chromium', name))
  .find((file) => existsSync(file));
const pageMsMax = 120_000;

/** Returns two clients: a cross-origin page with a token, and a page that `kubectl proxy` serves next to the API. */
export function browserClients(): readonly Client[] {
  const expected = { 'watch-over-websocket': 'ADDED MODIFIED MODIFIED MODIFIED MODIFIED DELETED' };
  return [
    {
      name: 'a page in Chromium',
      missing: missing({ chromium }),
      walk: (env) =>
        withServer(async (origin, report) => {
          const settings = { server: env['SERVER'], token: env['TOKEN'], runs: true };
          return browse(`${origin}/page.html`, settings, origin, report, env);
        }),
      // A cross-origin page cannot read the Content-Encoding header.
      expected: { ...expected, encoding: '', exec: 'hello 3' },
    },
    {
      name: 'a page in Chromium through kubectl proxy',
      missing: missing({ chromium, kubectl: fetched('kubectl') }),
      walk: (env) =>
        withServer(async (origin, report) => {
          const proxy = started(fetched('kubectl') ?? '', ['proxy', '--port=0', `--www=${folder}`], env);
          try {
            const address = /127\.0\.0\.1:\d+/.exec(await proxy.next())?.[0] ?? '';
            // The proxy rejects exec requests.
            const settings = { server: '', runs: false };
            return await browse(`http://${address}/static/page.html`, settings, origin, report, env);
          } finally {
            await proxy.stop();
          }
        }),
      expected: { ...expected, encoding: 'gzip' },
    },
  ];
}

/** Serves the page and receives its report. */
async function withServer(work: (origin: string, report: Promise<string>) => Promise<Outcome>): Promise<Outcome> {
  let server: Server | undefined;
  const report = new Promise<string>((resolve) => {
    server = createServer((request, response) => {
      if (request.method === 'GET') {
        const known = request.url === '/page.html';
        response.writeHead(known ? 200 : 404, { 'content-type': 'text/html; charset=utf-8' });
        response.end(known ? readFileSync(path.join(folder, 'page.html')) : '');
        return;
      }
      let text = '';
      request.setEncoding('utf8').on('data', (chunk: string) => (text += chunk));
      request.on('end', () => {
        response.end();
        resolve(text);
      });
    });
  });
  await new Promise<void>((resolve) => {
    server?.listen(0, '127.0.0.1', resolve);
  });
  try {
    return await work(`http://127.0.0.1:${(server?.address() as AddressInfo).port}`, report);
  } finally {
    server?.closeAllConnections();
    server?.close();
  }
}

async function browse(
  page: string,
  settings: object,
  origin: string,
  report: Promise<string>,
  env: Environment,
): Promise<Outcome> {
  const profile = mkdtempSync(path.join(tmpdir(), 'coxswain-browser-'));
  const fragment = encodeURIComponent(JSON.stringify({ ...settings, walk: env['WALK'], report: `${origin}/report` }));
  const browser = started(
    chromium ?? '',
    [
      '--headless',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
      // Chromium needs this flag to run as root.
      ...(process.getuid?.() === 0 ? ['--no-sandbox'] : []),
      `--user-data-dir=${profile}`,
      `--ignore-certificate-errors-spki-list=${keyDigest(env['SERVING_CERTIFICATE'] ?? '')}`,
      '--remote-debugging-port=0',
      `${page}#${fragment}`,
    ],
    env,
  );
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<string>((_, reject) => {
    timer = setTimeout(() => reject(new Error('the page did not report')), pageMsMax);
  });
  try {
    return { code: 0, stdout: await Promise.race([report, late]), stderr: '' };
  } finally {
    clearTimeout(timer);
    await browser.stop();
    rmSync(profile, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Returns the key digest that makes the browser trust a certificate from an unknown CA. */
function keyDigest(certificateFile: string): string {
  const { publicKey } = new X509Certificate(readFileSync(certificateFile));
  return createHash('sha256')
    .update(publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64');
}
