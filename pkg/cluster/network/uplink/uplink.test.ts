import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import path from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { decryptText } from '../../../base/crypto/aes-gcm.ts';
import { silentLogger } from '../../../base/log.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { writeSampleLayout } from '../../images/testing/sample-images.ts';
import { rangesOf } from '../../model/config/address-ranges.ts';
import { proxiedRegistry } from './registry-config.ts';
import { writeRegistryFiles } from '../../drivers/namespaces/registry-node-files.ts';
import { Uplink } from './uplink.ts';

const root = temporaryDirectory('uplink-');
const [socket, stop] = [path.join(root, 'socket'), new AbortController()];
const large = Buffer.alloc(8 * 2 ** 20, 'layer');
const encryptionKey = 'ab'.repeat(32);
const received: string[] = [];
const mirror = createServer(({ url = '', headers }, response) => {
  received.push(`${url} ${Object.keys(headers).join(',')}`);
  response.end(url === '/large' ? large : 'from the mirror');
});
let [port, running] = [0, Promise.resolve()];

beforeAll(async () => {
  await once(mirror.listen(0, '127.0.0.1'), 'listening');
  ({ port } = mirror.address() as AddressInfo);
  const layout = path.join(root, 'layout');
  writeSampleLayout(layout, {});
  // Offline, so that nothing but the mirror is contacted.
  const network = {
    offline: true,
    mirrors: [{ registry: 'r.test', url: `http://127.0.0.1:${port}/base` }],
    caFiles: [],
  };
  const addresses = { gateway: '192.168.1.1', ranges: rangesOf({}) };
  const config = { network, ...addresses, layout, runtime: 'containerd', key: 'k1', encryptionKey } as const;
  running = new Uplink({ root, config, socket, env: { HOME: root, XDG_CACHE_HOME: root }, logger: silentLogger }).run(
    stop.signal,
  );
  while (!existsSync(socket)) await delay(10);
});
afterAll(async () => {
  stop.abort();
  await running;
  mirror.close();
});

function get(url: string, headers: Readonly<Record<string, string>> = {}): Promise<string> {
  return new Promise((resolve, reject) => {
    request({ socketPath: socket, path: url, headers, agent: false }, (answer) => {
      resolve(
        answer.statusCode === 200 ? text(answer) : (answer.resume().headers.location ?? String(answer.statusCode)),
      );
    })
      .on('error', reject)
      .end();
  });
}

function tunnel(authority: string, key: string, then = ''): Promise<Buffer> {
  const client = connect(socket);
  client.write(`CONNECT ${authority} HTTP/1.1\r\nproxy-authorization: Basic ${btoa(`node:${key}`)}\r\n\r\n${then}`);
  return buffer(client);
}

test('only a node gets logins, mirrors and the proxy, and its key is not passed on', async () => {
  const urls = [
    '/credentials?registry=r.test',
    '/mirrors/0/v2/app/manifests/1?ns=r.test',
    `http://127.0.0.1:${port}/x`,
  ];
  expect(await Promise.all(urls.map((url) => get(url)))).toEqual(['403', '403', '403']);
  expect(String(await tunnel(`127.0.0.1:${port}`, 'guessed'))).toMatch(/^HTTP\/1.1 407/);
  expect(received).toEqual([]);
  const headers = { 'x-coxswain-machine': 'k1', 'proxy-authorization': `Basic ${btoa('node:k1')}`, authorization: 'a' };
  const [logins = '', ...answers] = await Promise.all(urls.map((url) => get(url, headers)));
  // A pod on the node's network can capture the key and the response.
  expect(decryptText(Buffer.from(logins, 'base64'), encryptionKey)).toBe('{"auths":{}}');
  expect(answers).toEqual(['from the mirror', 'from the mirror']);
  expect(received.sort()).toEqual([
    '/base/v2/app/manifests/1?ns=r.test authorization,host,connection',
    '/x authorization,host,connection',
  ]);
});

test('an offline cluster has a tunnel only to its mirrors', async () => {
  expect(String(await tunnel(`localhost:${port}`, 'k1'))).toMatch(/^HTTP\/1.1 403 the cluster is offline/);
});

test('a tunnel delivers everything that a server sent before it closed', async () => {
  const received = await tunnel(
    `127.0.0.1:${port}`,
    'k1',
    'GET /large HTTP/1.1\r\nhost: m\r\nconnection: close\r\n\r\n',
  );
  expect(received.subarray(-large.length).equals(large)).toBe(true);
});

const ofRuntime = { 'proxy-authorization': `Basic ${btoa('node:k1')}`, cookie: 'node=m-k8s' };

test('containerd is redirected to its next host, whose error it then reports', async () => {
  const wanted = '/v2/app/manifests/1?ns=r.test';
  const location = await get(proxiedRegistry + wanted, ofRuntime);
  expect(location).toBe(`${proxiedRegistry}/mirrors/0${wanted}`);
  expect(await get(location, ofRuntime)).toBe('from the mirror');
  expect(await get(`${proxiedRegistry}/v2/app/manifests/1?ns=other.test`, ofRuntime)).toBe('404');
  // The key of a node that release 2.1.0 or older booted would follow the redirect.
  expect(await get(wanted, { 'x-coxswain-machine': 'k1' })).toBe('404');
});

test('a redirect from another registry reaches neither logins nor layers', async () => {
  const blob = `${proxiedRegistry}/v2/app/blobs/sha256:${'0'.repeat(64)}?ns=r.test`;
  const responses = [
    get(`${proxiedRegistry}/credentials?registry=r.test`, ofRuntime),
    get(blob, { ...ofRuntime, cookie: '' }),
    get(blob, { cookie: ofRuntime.cookie }),
  ];
  expect(await Promise.all(responses)).toEqual(['403', '403', '403']);
});

test('the headers that containerd passes on to other servers do not hold the key', async () => {
  const network = { offline: false, mirrors: [], caFiles: [] };
  const addresses = { gateway: '192.168.1.1', ranges: rangesOf({}) };
  const config = {
    network,
    ...addresses,
    layout: path.join(root, 'layout'),
    runtime: 'containerd',
    key: 'k1',
  } as const;
  await writeRegistryFiles(path.join(root, 'etc'), config, { node: 'm-k8s' });
  const hosts = readFileSync(path.join(root, 'etc/containerd/certs.d/_default/hosts.toml'), 'utf8');
  expect(hosts).toContain(`[host."${proxiedRegistry}"]`);
  expect(hosts).not.toContain('k1');
});

test('a boot keeps the certificates next to a hosts.toml that it replaces', async () => {
  const network = { offline: true, mirrors: [], caFiles: [] };
  const addresses = { gateway: '192.168.1.1', ranges: rangesOf({}) };
  const etc = path.join(root, 'etc');
  const config = { network, ...addresses, layout: path.join(root, 'layout'), runtime: 'containerd' } as const;
  await writeRegistryFiles(etc, config, { node: 'm-k8s' });
  writeFileSync(`${etc}/containerd/certs.d/_default/client.key`, 'key');
  await writeRegistryFiles(etc, config, { node: 'm-k8s' });
  expect(readFileSync(`${etc}/containerd/certs.d/_default/client.key`, 'utf8')).toBe('key');
});

test('a runtime connects directly to the names in its /etc/hosts', async () => {
  const network = { offline: false, mirrors: [], caFiles: [] };
  const addresses = { gateway: '192.168.1.1', ranges: rangesOf({}) };
  const etc = path.join(root, 'etc');
  const config = { network, ...addresses, layout: path.join(root, 'layout'), runtime: 'containerd' } as const;
  await writeRegistryFiles(etc, config, { node: 'm-k8s' });
  writeFileSync(`${etc}/hosts`, '# nodes\n192.168.1.101 kind-worker\n\n10.96.0.9\tregistry  registry.test # mine\n');
  const script = readFileSync(`${etc}/coxswain/proxy.env`, 'utf8').replace('/etc/hosts', `${etc}/hosts`);
  const noProxy = execFileSync('sh', ['-c', `${script} printf %s "$NO_PROXY"`], { encoding: 'utf8' });
  expect(noProxy.split(',').slice(-3)).toEqual(['kind-worker', 'registry', 'registry.test']);
});
