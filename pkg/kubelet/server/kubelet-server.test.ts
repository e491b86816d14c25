import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { connect } from 'node:tls';
import { get, type RequestOptions } from 'node:https';
import { type Clock, SystemClock, VirtualClock } from '../../base/clock.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import { freePort } from '../../base/testing/free-ports.ts';
import { listening } from '../../base/testing/listening.ts';
import { settingsFrom } from '../settings/config.ts';
import { KubeletServer, type ServerView } from './kubelet-server.ts';
import { RequestAuth } from './request-auth.ts';

const address = '127.0.0.1';

const logs = temporaryDirectory('kubelet-logs-');

let pair: { readonly certPem: string; readonly keyPem: string };
/** Replaces the serving certificate. */
let renew: () => Promise<void>;

/** Serves with this configuration while `work` runs. */
async function serving(
  source: object,
  work: (port: number) => Promise<void>,
  clock: Clock = new SystemClock(),
  view = { pods: () => [], find: () => undefined } as unknown as ServerView,
  cri = {},
): Promise<void> {
  const settings = settingsFrom(
    {
      authentication: { anonymous: { enabled: true } },
      authorization: { mode: 'AlwaysAllow' },
      ...source,
    },
    defaultKubernetesVersion,
  );
  const [from, until] = [clock.nowMs() - 60_000, clock.nowMs() + 3_600_000];
  const names = { commonName: 'w1', dnsNames: ['w1'], ipAddresses: [address], usages: ['server auth' as const] };
  const ca = await createCa('ca', from, until);
  const create = async (): Promise<void> => {
    pair = await createCertificate(ca, { ...names, notBeforeMs: from, notAfterMs: until });
  };
  await create();
  renew = create;
  const port = await freePort();
  const { tlsLimits, debuggingHandlers, logHandler, logQuery } = settings;
  const logDir = logHandler ? logs : undefined;
  const server = new KubeletServer(
    {
      address,
      port,
      pair: () => ({ cert: pair.certPem, key: pair.keyPem }),
      clientCa: () => undefined,
      tlsLimits,
      debuggingHandlers,
      logDir,
      logQuery,
    },
    {
      view,
      auth: new RequestAuth(settings, 'w1', { client: () => undefined, clock }),
      cri: cri as never,
      clock,
      logger: silentLogger,
    },
  );
  const stop = new AbortController();
  const running = server.run(stop.signal);
  try {
    await listening(port);
    await work(port);
  } finally {
    stop.abort(new Error('done'));
    await running;
  }
}

function request(port: number, path: string, options: RequestOptions = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    get({ host: address, port, path, agent: false, rejectUnauthorized: false, ...options }, (response) => {
      let body = '';
      response.on('data', (chunk: Buffer) => (body += chunk.toString()));
      response.on('end', () => resolve(`${response.statusCode ?? 0} ${body.trim()}`));
    }).on('error', reject);
  });
}

test('enableDebuggingHandlers: false blocks all container access and leaves other endpoints working', async () => {
  await serving({ enableDebuggingHandlers: false }, async (port) => {
    for (const page of ['containerLogs/default/web/web', 'run/default/web/web', 'exec/default/web/web', 'runningpods/'])
      expect(await request(port, `/${page}`)).toBe('405 Debug endpoints are disabled.');
    expect(await request(port, '/pods')).toContain('200 {"kind":"PodList"');
  });
  await serving({}, async (port) => {
    expect(await request(port, '/containerLogs/default/web/web')).toContain('404 pod "web" does not exist');
  });
});

test('exec in an exited container fails with a message that kubectl can show', async () => {
  const view = {
    find: () => ({ metadata: { name: 'web', uid: 'u' } }),
    logsDir: '/var/log/pods',
    cache: { get: () => ({ containers: [{ name: 'a', id: 'c', state: 'CONTAINER_EXITED' }] }) },
  } as unknown as ServerView;
  await serving(
    {},
    async (port) => {
      expect(await request(port, '/run/default/web/a?cmd=date', { method: 'POST' })).toBe(
        '500 container not found ("a")',
      );
    },
    new SystemClock(),
    view,
  );
});

test("attach uses the container's terminal setting, and an unknown container has no log", async () => {
  const view = {
    find: () => ({ metadata: { name: 'web', uid: 'u' }, spec: { containers: [{ name: 'a' }] } }),
    cache: { get: () => ({ containers: [{ name: 'a', id: 'c', state: 'CONTAINER_RUNNING' }] }) },
  } as unknown as ServerView;
  const attach = jest.fn().mockRejectedValue(new Error('there is no stream'));
  const work = async (port: number): Promise<void> => {
    const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1' };
    await request(port, '/attach/default/web/a?output=1&tty=1', { headers });
    expect(await request(port, '/containerLogs/default/web/b')).toBe('404 container "b" not found in pod "web"');
  };
  await serving({}, work, new SystemClock(), view, { attach });
  expect(attach).toHaveBeenCalledWith('c', { stdin: false, stdout: true, stderr: false, tty: false });
});

test("/logs serves the node's logs and no other files", async () => {
  mkdirSync(path.join(logs, 'pods/a b'), { recursive: true });
  writeFileSync(path.join(logs, 'boot.log'), 'started\n');
  symlinkSync('/etc/passwd', path.join(logs, 'link'));
  await serving({}, async (port) => {
    expect(await request(port, '/logs/')).toBe(
      '200 <pre>\n<a href="boot.log">boot.log</a>\n<a href="link">link</a>\n<a href="pods/">pods/</a>\n</pre>',
    );
    expect(await request(port, '/logs/boot.log')).toBe('200 started');
    expect(await request(port, '/logs/pods/')).toContain('<a href="a%20b/">a b/</a>');
    for (const file of ['link', '..%2f..%2fetc%2fpasswd', 'none'])
      expect(await request(port, `/logs/${file}`)).toMatch(/^404/);
  });
  await serving({ enableSystemLogHandler: false }, async (port) => {
    expect(await request(port, '/logs/boot.log')).toBe('405 logs endpoint is disabled.');
  });
});

test("/logs?query=SERVICE shows a service's log if log queries are enabled", async () => {
  writeFileSync(path.join(logs, 'agent-of-this-test.log'), 'line\n');
  const page = '/logs/?query=agent-of-this-test';
  await serving({ enableSystemLogQuery: true }, async (port) => {
    expect(await request(port, page)).toBe('200 line');
    expect(await request(port, '/logs/?query')).toBe('400 query: must name a service or a file');
    expect(await request(port, '/logs/agent-of-this-test.log')).toBe('200 line');
  });
  await serving({}, async (port) => {
    expect(await request(port, page)).toContain('200 <pre>');
  });
});

test('accepts a command as long as upstream does', async () => {
  await serving({}, async (port) => {
    expect(await request(port, `/containerLogs/default/web/web?x=${'a'.repeat(200_000)}`)).toContain('404 pod');
  });
});

test('a serving certificate that was replaced is used for new connections, without a restart', async () => {
  const clock = new VirtualClock(Date.now());
  const serial = (port: number): Promise<string> =>
    new Promise((resolve, reject) => {
      const socket = connect({ host: address, port, rejectUnauthorized: false }, () => {
        resolve(socket.getPeerCertificate().serialNumber);
        socket.destroy();
      }).on('error', reject);
    });
  await serving(
    {},
    async (port) => {
      const first = await serial(port);
      await renew();
      expect(await serial(port)).toBe(first);
      clock.advance(10_000);
      await new Promise(setImmediate);
      expect(await serial(port)).not.toBe(first);
    },
    clock,
  );
});

test('tlsMinVersion rejects older clients', async () => {
  await serving({ tlsMinVersion: 'VersionTLS13' }, async (port) => {
    await expect(request(port, '/pods', { maxVersion: 'TLSv1.2' })).rejects.toThrow(
      /protocol version|ECONNRESET|hang up/,
    );
    expect(await request(port, '/pods')).toContain('200');
  });
});
