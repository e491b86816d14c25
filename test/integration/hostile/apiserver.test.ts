import { readFileSync } from 'node:fs';
import { connect as connectHttp2 } from 'node:http2';
import { Agent, request } from 'node:https';
import { connect, type Socket } from 'node:net';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { emulatedVersionFlags } from '../../../pkg/base/flags/emulated-version-flag.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { sweepSize } from '../../../pkg/base/testing/sweep-size.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { residentMb } from '../../support/process-usage.ts';
import { send, openTls, raw, type Access, type Reply } from './wire.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
/**
 * Maximum memory of the process over the whole suite. Most of it is garbage from ten thousand handshakes that fail at
 * the same moment.
 */
const residentMaxMb = 800;
/**
 * Maximum additional memory for ten thousand idle connections. It is 40 MB more than an empty TLS server needs, both in
 * Node.js 20, which has OpenSSL 3.0, and in later versions.
 */
const idleConnectionsMaxMb = process.versions.openssl.startsWith('3.0.') ? 200 : 265;

let access: Access;
let controlPlane: ControlPlane;
let directory: string;
beforeAll(async () => {
  const clock = new SystemClock();
  directory = temporaryDirectory('coxswain-hostile-');
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(directory, 'pki'), `https://127.0.0.1:${api}`, clock.nowMs());
  controlPlane = new ControlPlane({
    dir: directory,
    credentials,
    clock,
    bundle: path.resolve(__dirname, '../../../dist/coxswain.cjs'),
    ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    etcdProgram: undefined,
    apiserverFlags: ['--disable-admission-plugins=ServiceAccount'],
    sharedFlags: emulatedVersionFlags(defaultKubernetesVersion),
    apiOnly: true,
  });
  await controlPlane.start();
  access = {
    port: api,
    ca: readFileSync(credentials.caFile),
    token: readFileSync(credentials.tokenFile, 'utf8').split(',')[0] ?? '',
  };
});

afterEach(async () => {
  expect(controlPlane.ended()).toEqual([]);
  expect((await send(access, '/readyz')).text).toBe('ok');
});

afterAll(async () => {
  expect(residentMb(controlPlane.pid('kube-apiserver'))).toBeLessThan(residentMaxMb);
  await controlPlane.stop();
});

function create(
  text: string | Buffer,
  headers: Readonly<Record<string, string>> = {},
  type = 'application/json',
): Promise<Reply> {
  return send(access, configMaps, { method: 'POST', body: text, type, headers });
}

function nested(depth: number): string {
  return `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"deep"},"data":${'{"a":'.repeat(depth)}1${'}'.repeat(depth)}}`;
}

describe('bodies', () => {
  test.each([
    ['empty', '', 'application/json', 400],
    ['not an object', '[]', 'application/json', 400],
    ['truncated JSON', '{"apiVersion":"v1","kind":"ConfigMap"', 'application/json', 400],
    ['broken UTF-8', Buffer.from([0x7b, 0x22, 0xff, 0xfe, 0x22, 0x3a, 0x31, 0x7d]), 'application/json', 422],
    ['a NUL', '{"apiVersion":"v1\u0000","kind":"ConfigMap"}', 'application/json', 400],
    [
      'a number out of range',
      '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"n","generation":1e999999}}',
      'application/json',
      400,
    ],
    ['another kind', '{"apiVersion":"v1","kind":"Secret","metadata":{"name":"n"}}', 'application/json', 400],
    ['a form', 'a=b', 'application/x-www-form-urlencoded', 415],
    ['invalid protobuf', 'k8s\u0000abcdef', 'application/vnd.kubernetes.protobuf', 400],
    ['invalid YAML', 'a: [', 'application/yaml', 400],
  ])('%s', async (_, body, type, status) => {
    const reply = await create(body, {}, type);
    expect([reply.status, reply.body['kind']]).toEqual([status, 'Status']);
  });

  test.each([100, 5000, 200_000])('%i levels deep', async (depth) => {
    expect([400, 422]).toContain((await create(nested(depth))).status);
    expect([400, 422]).toContain((await create(`${'['.repeat(depth)}${']'.repeat(depth)}`)).status);
  });

  test('YAML whose aliases would grow to gigabytes', async () => {
    const lines = ['a0: &a0 ["x","x","x","x","x","x","x","x","x","x"]'];
    for (let i = 1; i < 12; i++)
      lines.push(`a${i}: &a${i} [${Array.from({ length: 10 }, () => `*a${i - 1}`).join(',')}]`);
    expect((await create(lines.join('\n'), {}, 'application/yaml')).status).toBe(400);
  });

  test('too large: by content length, by field, and compressed', async () => {
    const large = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"large"},"data":{"a":"${'x'.repeat(4 * 1024 * 1024)}"}}`;
    expect((await create(large)).status).toBe(413);
    expect(
      (
        await create(
          `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"large"},"data":{"a":"${'x'.repeat(1_200_000)}"}}`,
        )
      ).status,
    ).toBe(422);
    expect([400, 413, 415]).toContain(
      (await create(gzipSync(Buffer.alloc(64 * 1024 * 1024)), { 'content-encoding': 'gzip' })).status,
    );
  });

  test('a thousand containers, a name of one megabyte, and a patch with too many operations', async () => {
    const containers = Array.from({ length: 1000 }, (_, i) => ({
      name: `c${i}`,
      image: 'x',
      ports: [{ containerPort: (i % 65_000) + 1 }],
    }));
    expect(
      (
        await send(access, '/api/v1/namespaces/default/pods', {
          method: 'POST',
          body: JSON.stringify({ metadata: { name: 'many' }, spec: { containers } }),
        })
      ).status,
    ).toBe(201);
    expect((await create(JSON.stringify({ metadata: { name: 'x'.repeat(1_000_000) } }))).status).toBe(422);
    expect((await create(JSON.stringify({ metadata: { name: 'target' } }))).status).toBe(201);
    const operations = JSON.stringify(
      Array.from({ length: 10_001 }, () => ({ op: 'test', path: '/metadata/name', value: 'target' })),
    );
    expect(
      (
        await send(access, `${configMaps}/target`, {
          method: 'PATCH',
          body: operations,
          type: 'application/json-patch+json',
        })
      ).status,
    ).toBe(413);
  });
});

describe('names with a special meaning in JavaScript', () => {
  const names = ['__proto__', 'constructor', 'prototype', 'toString', 'hasOwnProperty'];

  test('are treated as ordinary data in all kinds of requests', async () => {
    const data = `{${names.map((name) => `"${name}":"v-${name}"`).join(',')}}`;
    expect(
      (await create(`{"metadata":{"name":"words","annotations":{"example.com/constructor":"c"}},"data":${data}}`))
        .status,
    ).toBe(201);
    const read = async (): Promise<string> => (await send(access, `${configMaps}/words`)).text;
    for (const name of names) expect(await read()).toContain(`"${name}":"v-${name}"`);
    for (const type of ['application/merge-patch+json', 'application/strategic-merge-patch+json']) {
      expect(
        (await send(access, `${configMaps}/words`, { method: 'PATCH', type, body: `{"data":{"__proto__":"${type}"}}` }))
          .status,
      ).toBe(200);
      expect(await read()).toContain(`"__proto__":"${type}"`);
    }
    expect(
      (
        await send(access, `${configMaps}/words`, {
          method: 'PATCH',
          type: 'application/json-patch+json',
          body: '[{"op":"remove","path":"/data/__proto__"}]',
        })
      ).status,
    ).toBe(200);
    expect(await read()).not.toContain('__proto__');
    const applied = '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"words"},"data":{"__proto__":"applied"}}';
    expect(
      (
        await send(access, `${configMaps}/words?fieldManager=m&force=true`, {
          method: 'PATCH',
          type: 'application/apply-patch+yaml',
          body: applied,
        })
      ).status,
    ).toBe(200);
    expect(await read()).toContain('"__proto__":"applied"');
    expect(await read()).toContain('"f:__proto__":{}');
  });

  test('do not pollute other objects', async () => {
    await create(
      '{"metadata":{"name":"polluter"},"__proto__":{"polluted":"yes"},"constructor":{"prototype":{"polluted":"yes"}},"data":{"a":"b"}}',
    );
    await send(access, `${configMaps}/polluter`, {
      method: 'PATCH',
      type: 'application/json-patch+json',
      body: '[{"op":"add","path":"/__proto__/polluted","value":"yes"}]',
    });
    await send(access, `${configMaps}/polluter`, {
      method: 'PATCH',
      type: 'application/merge-patch+json',
      body: '{"__proto__":{"polluted":"yes"},"metadata":{"__proto__":{"polluted":"yes"}}}',
    });
    expect((await send(access, `${configMaps}`)).text).not.toContain('polluted');
    expect((await send(access, '/api/v1/namespaces/default')).text).not.toContain('polluted');
  });

  test('match nothing in URLs and selectors', async () => {
    for (const name of names) {
      expect((await send(access, `/api/v1/namespaces/default/${name}`)).status).toBe(404);
      expect((await send(access, `/apis/${name}/v1/things`)).status).toBe(404);
      expect((await send(access, `/api/v1/namespaces/${name}/configmaps/${name}`)).status).toBe(404);
    }
    expect((await send(access, `${configMaps}?labelSelector=constructor`)).body['items']).toEqual([]);
    expect((await send(access, `${configMaps}?fieldSelector=__proto__%3Dx`)).status).toBe(400);
  });
});

describe('paths', () => {
  test.each([
    '/api/v1/namespaces/default/../kube-system/secrets',
    '/api/v1/namespaces/default/%2e%2e/kube-system/secrets',
    '/api/v1/namespaces/default/configmaps/..%2f..%2fsecrets',
    '/api/v1/namespaces/default/configmaps/%00',
    '/api/v1/namespaces/default/configmaps/%zz',
    '/api/v1/namespaces/./default',
    `/api/v1/${'a/'.repeat(5000)}`,
  ])('%.60s', async (url) => {
    const reply = await send(access, url);
    expect([301, 400, 404, 405, 414, 431]).toContain(reply.status);
    expect(reply.body['kind'] ?? 'Status').toBe('Status');
  });

  test.each(['//api/v1/namespaces', '/api/v1//namespaces', '/apis//apps/v1/deployments'])(
    '%s with a duplicate slash is not found',
    async (url) => {
      expect((await send(access, url)).status).toBe(404);
    },
  );

  test('unusual spellings of a path do not bypass authorization', async () => {
    const anonymous: Access = { ...access, token: '' };
    for (const url of [
      '/api/v1/secrets',
      '/api//v1/secrets',
      '/api/v1/secrets/',
      '/api/v1/./secrets',
      '/API/v1/secrets',
      '/healthz/../api/v1/secrets',
      '/livez%2f..%2f..%2fapi/v1/secrets',
    ]) {
      const { status, text } = await send(anonymous, url, { headers: { authorization: '' } });
      expect([301, 400, 401, 403, 404]).toContain(status);
      expect(text).not.toContain('SecretList');
    }
  });
});

describe('HTTP protocol errors', () => {
  const head = (lines: readonly string[]): string =>
    `${[...lines, `Authorization: Bearer ${access.token}`, 'Host: kubernetes'].join('\r\n')}\r\n\r\n`;

  test('ambiguous body lengths are rejected', async () => {
    const answer = await raw(
      access,
      `${head([`POST ${configMaps} HTTP/1.1`, 'Content-Type: application/json', 'Content-Length: 4', 'Transfer-Encoding: chunked'])}0\r\n\r\nGET /api/v1/secrets HTTP/1.1\r\n\r\n`,
    );
    expect(answer).toMatch(/^HTTP\/1\.1 400/);
    expect(answer).not.toContain('SecretList');
    expect(
      await raw(access, `${head([`POST ${configMaps} HTTP/1.1`, 'Content-Length: 4', 'Content-Length: 40'])}{}`),
    ).toMatch(/^HTTP\/1\.1 400/);
    expect(await raw(access, `${head([`POST ${configMaps} HTTP/1.1`, 'Transfer-Encoding: chunked'])}zz\r\n`)).toMatch(
      /^HTTP\/1\.1 400/,
    );
  });

  test('headers that are too long or contain line breaks', async () => {
    expect(await raw(access, head([`GET ${configMaps} HTTP/1.1`, `X-Long: ${'x'.repeat(1_200_000)}`]))).toMatch(
      /^(HTTP\/1\.1 4(31|00)|$)/,
    );
    expect(await raw(access, head([`GET ${configMaps} HTTP/1.1`, 'X-A: b\rX-Remote-User: system:admin']))).toMatch(
      /^HTTP\/1\.1 400/,
    );
    const forged = await send(access, '/apis/authentication.k8s.io/v1/selfsubjectreviews', {
      method: 'POST',
      body: '{"apiVersion":"authentication.k8s.io/v1","kind":"SelfSubjectReview"}',
      headers: { 'x-remote-user': 'root', 'x-remote-group': 'system:masters' },
    });
    expect(forged.text).not.toContain('"username":"root"');
  });

  test('expensive selectors and invalid query parameters', async () => {
    expect([200, 400, 431]).toContain(
      (await send(access, `${configMaps}?labelSelector=${Array.from({ length: 3000 }, (_, i) => `k${i}=v`).join(',')}`))
        .status,
    );
    expect((await send(access, `${configMaps}?labelSelector=a%20in%20(`)).status).toBe(400);
    expect((await send(access, `${configMaps}?limit=99999999999999999999`)).status).toBe(400);
    expect(
      (
        await send(
          access,
          `${configMaps}?continue=${Buffer.from('{"v":"meta.k8s.io/v1","rv":-1,"start":"../../../secrets"}').toString('base64url')}`,
        )
      ).status,
    ).toBe(400);
    expect((await send(access, `${configMaps}?resourceVersion=1e9`)).status).toBe(400);
  });
});

describe('connections', () => {
  test('that close at the start of a request', async () => {
    for (let round = 0; round < sweepSize({ quick: 4, full: 20 }); round++) {
      await Promise.all(
        Array.from(
          { length: 25 },
          (_, i) =>
            new Promise<void>((resolve) => {
              const session = connectHttp2(`https://127.0.0.1:${access.port}`, {
                ca: access.ca,
                servername: 'kubernetes',
              });
              session.on('error', () => undefined);
              session.on('close', resolve);
              session.on('connect', (_session, socket) => {
                for (let n = 0; n < 20; n++)
                  session
                    .request({ ':path': configMaps, authorization: `Bearer ${access.token}` })
                    .on('error', () => undefined);
                if (i % 2 === 0)
                  setImmediate(() => {
                    socket.destroy();
                  });
                else
                  socket.end(() => {
                    socket.destroy();
                  });
              });
            }),
        ),
      );
    }
  });

  test('ten thousand idle connections', async () => {
    const idle: Socket[] = [];
    const before = residentMb(controlPlane.pid('kube-apiserver'));
    const open = (): Promise<void> =>
      new Promise((resolve, reject) => {
        const socket = connect({ host: '127.0.0.1', port: access.port }, () => {
          resolve();
        });
        socket.on('error', reject);
        idle.push(socket);
      });
    try {
      for (let i = 0; i < 10_000; i += 500) await Promise.all(Array.from({ length: 500 }, open));
      expect(residentMb(controlPlane.pid('kube-apiserver')) - before).toBeLessThan(idleConnectionsMaxMb);
      const shaken = await Promise.all(Array.from({ length: 100 }, () => openTls(access)));
      expect((await create('{"metadata":{"name":"among-ten-thousand"}}')).status).toBe(201);
      for (const socket of shaken) socket.destroy();
    } finally {
      for (const socket of idle) socket.destroy();
    }
  });

  test('clients that never read their responses do not block others', async () => {
    const agent = new Agent({ maxSockets: Infinity, keepAlive: false });
    const stuck = await Promise.all(
      Array.from(
        { length: 50 },
        (_, i) =>
          new Promise<{ destroy(): void }>((resolve, reject) => {
            const outgoing = request(
              {
                host: '127.0.0.1',
                port: access.port,
                ca: access.ca,
                servername: 'kubernetes',
                agent,
                path: i % 2 === 0 ? `${configMaps}?watch=1` : `${configMaps}`,
                headers: { authorization: `Bearer ${access.token}` },
              },
              (response) => {
                response.pause();
                resolve(outgoing);
              },
            );
            outgoing.on('error', reject);
            outgoing.end();
          }),
      ),
    );
    const before = residentMb(controlPlane.pid('kube-apiserver'));
    const value = 'y'.repeat(200_000);
    expect((await create(JSON.stringify({ metadata: { name: 'busy' }, data: { value } }))).status).toBe(201);
    for (let i = 0; i < 200; i++) {
      const { status } = await send(access, `${configMaps}/busy`, {
        method: 'PATCH',
        type: 'application/merge-patch+json',
        body: JSON.stringify({ data: { n: String(i) } }),
      });
      expect(status).toBe(200);
    }
    // Sending 25 watchers their own copies of 200 changes of 200 KB would take a gigabyte.
    expect(residentMb(controlPlane.pid('kube-apiserver')) - before).toBeLessThan(250);
    for (const one of stuck) one.destroy();
  });
});
