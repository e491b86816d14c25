import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { once } from 'node:events';
import path from 'node:path';
import { encryptText } from '../../base/crypto/aes-gcm.ts';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Image } from '../../cri/client/messages.ts';
import type { AuthConfig } from '../../generated/grpc/cri.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { PodEvents } from '../contracts/events.ts';
import { HostImages } from './host-images.ts';
import { ImagePuller } from './image-puller.ts';
import type { PullCredential } from './pull-secrets.ts';

const directory = temporaryDirectory('host-images-');
const file = path.join(directory, 'images.json');
const hostImages = new HostImages({ logger: silentLogger }, file);

/** Starts a container on a node that has the built-in nginx. A pull gives the image `pulled`, or fails. */
async function start(
  offline: boolean,
  pulled: string | Error,
  imagePullPolicy = 'IfNotPresent',
): Promise<readonly string[]> {
  const image = 'nginx:1.26';
  writeFileSync(file, JSON.stringify({ offline, builtIn: { [`docker.io/library/${image}`]: ['built'] } }));
  const [clock, seen] = [new VirtualClock(), [] as string[]];
  const events = new PodEvents(clock);
  events.connect({ record: (_object, { type, reason }) => void seen.push(`${type} ${reason}`) });
  let id = 'built';
  const cri = {
    imageStatus: () => Promise.resolve({ id } as Image),
    pullImage: () => (pulled instanceof Error ? Promise.reject(pulled) : Promise.resolve((id = pulled))),
  };
  const container = { name: 'web', image, imagePullPolicy } as Container;
  const pod = { metadata: { uid: 'u' }, spec: { containers: [container] } } as unknown as Pod;
  const result = await new ImagePuller({ clock, events, cri, hostImages }, { parallelMax: 1 })
    .ensure(pod, container, [], {} as never, new AbortController())
    .catch(() => ({ ref: 'none' }));
  return [result.ref, ...seen];
}

test('a built-in image on the node is used offline, with an event', async () => {
  expect(await start(true, 'real')).toEqual(['built', 'Normal Pulled', 'Normal BuiltInImage']);
});

test('with outbound access, a built-in image on the node counts as absent', async () => {
  expect(await start(false, 'real')).toEqual(['real', 'Normal Pulling', 'Normal Pulled']);
  expect(await start(false, 'real', 'Never')).toEqual(['none', 'Warning ErrImageNeverPull']);
});

const manifest = 'https://registry-1.docker.io/v2/library/nginx/manifests/1.26';

test.each([
  `Head "${manifest}": dial tcp: lookup registry-1.docker.io on [::1]:53: read: connection refused`,
  `Head "${manifest}": dial tcp 192.0.2.1:443: connect: network is unreachable`,
  'Get "https://registry-1.docker.io/v2/": dial tcp: lookup registry-1.docker.io: no such host',
  'the host cannot reach registry-1.docker.io:443: connect ETIMEDOUT',
])('only an offline cluster uses the built-in image after the error %s', async (message) => {
  const error = new Error(message);
  expect(await start(false, error)).toEqual(['none', 'Normal Pulling', 'Warning Failed']);
  expect(await hostImages.pullAdvice('docker.io/library/nginx:1.26', message)).toContain('"coxswain start --offline"');
  expect(await hostImages.pullAdvice('docker.io/library/redis:8', message)).toBeUndefined();
  expect(await start(true, error, 'Always')).toEqual(['built', 'Normal Pulling', 'Normal BuiltInImage']);
});

test.each([
  '429 Too Many Requests',
  `Head "${manifest}": proxyconnect tcp: dial tcp 192.0.2.1:3128: connect: connection refused`,
  'failed to copy: Get "https://production.cloudflare.docker.com/blobs/data": dial tcp 192.0.2.1:443: i/o timeout',
  'net/http: TLS handshake timeout',
])('a built-in image does not hide the error "%s"', async (message) => {
  expect(await start(false, new Error(message))).toEqual(['none', 'Normal Pulling', 'Warning Failed']);
});

test("a rejected login of the host is followed by an anonymous pull, but a pod's own is not", async () => {
  const tried = async (secrets: readonly PullCredential[]): Promise<readonly unknown[]> => {
    const passwords: unknown[] = [];
    const clock = new VirtualClock();
    const pullImage = (_: unknown, auth?: AuthConfig): Promise<string> => {
      passwords.push(auth?.password);
      return auth === undefined ? Promise.resolve('id') : Promise.reject(new Error('403 Forbidden'));
    };
    const cri = { imageStatus: () => Promise.resolve(undefined), pullImage };
    const nodeCredentials = () => Promise.resolve([{ auth: { password: 'expired' } }]);
    const container = { name: 'app', image: 'r.test/public:1' } as Container;
    const pod = { metadata: { uid: 'u' }, spec: { containers: [container] } } as unknown as Pod;
    await new ImagePuller({ clock, events: new PodEvents(clock), cri, hostImages, nodeCredentials }, { parallelMax: 1 })
      .ensure(pod, container, secrets, {} as never, new AbortController())
      .catch(() => undefined);
    return passwords;
  };
  writeFileSync(file, JSON.stringify({ offline: false }));
  expect(await tried([])).toEqual(['expired', undefined]);
  expect(await tried([{ auth: { password: 'own' } }])).toEqual(['own', 'expired']);
  // On a server, the kubelet behaves as upstream's.
  rmSync(file);
  expect(await tried([])).toEqual(['expired']);
});

test('fetches registry credentials from the host, and continues without them on failure', async () => {
  const encryptionKey = 'ab'.repeat(32);
  const body = encryptText(
    '{"auths":{"r.test:5000":{"username":"u","password":"p"}}}',
    encryptionKey,
    Buffer.alloc(12),
  ).toString('base64');
  const server = createServer(({ url, headers }, response) => {
    const isKnown = headers['x-coxswain-machine'] === 'k' && url === '/credentials?registry=r.test%3A5000';
    response.writeHead(isKnown ? 200 : 403).end(body);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/credentials`;
  writeFileSync(file, JSON.stringify({ credentials: { url, key: 'k', encryptionKey } }));
  expect(await hostImages.credentials('r.test:5000/app:1')).toEqual([{ username: 'u', password: 'p' }]);
  writeFileSync(file, JSON.stringify({ credentials: { url, key: 'wrong', encryptionKey } }));
  expect(await hostImages.credentials('r.test:5000/app:1')).toEqual([]);
  server.close();
  rmSync(file);
  expect(await hostImages.credentials('r.test:5000/app:1')).toEqual([]);
});

test('the advice on a server names its own setting, and no command of a host', async () => {
  const image = 'docker.io/library/nginx:1.26';
  const message = 'Head "https://registry-1.docker.io/v2/library/nginx/manifests/1.26": dial tcp: no such host';
  writeFileSync(file, JSON.stringify({ offline: false, isServer: true, builtIn: { [image]: ['built'] } }));
  expect(await hostImages.pullAdvice(image, message)).toContain('COXSWAIN_OFFLINE=1 to /etc/default/coxswain');
  writeFileSync(file, JSON.stringify({ offline: true, isServer: true }));
  expect(await hostImages.pullAdvice(image, message)).toBeUndefined();
});
