import { writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { BuildCache, cacheParts } from '../../builder/build-cache.ts';
import { builderSockets } from '../../builder/socket-paths.ts';
import { activatingVariables } from '../../host/docker-env-variables.ts';
import { usableSocketPath } from '../../host/usable-socket-path.ts';
import { forwarderFiles } from '../../model/state/layout.ts';
import { addressOf, engineAddresses } from './engine-address.ts';

test.each([
  ['tcp://engine.test', { protocol: 'http', host: 'engine.test', port: 2375 }],
  ['tcp://engine.test:1234', { port: '1234' }],
  ['ssh://me@engine.test', { protocol: 'ssh', username: 'me', port: 22, sshOptions: { agent: '/agent' } }],
])('reads the address %s', (url, options) => {
  expect(addressOf(url, 'a test', { SSH_AUTH_SOCK: '/agent' }).options).toMatchObject(options);
});

test('uses TLS if the context has certificates', () => {
  const directory = temporaryDirectory('tls-');
  writeFileSync(`${directory}/ca.pem`, 'CA');
  expect(addressOf('tcp://engine.test', 'a test', {}, directory).options).toMatchObject({
    protocol: 'https',
    port: 2376,
    ca: Buffer.from('CA'),
  });
});

test.each(['fd://', 'engine'])('rejects the address %s', (url) => {
  expect(() => addressOf(url, 'a test', {})).toThrow('is not supported');
});

test("names a damaged file of Docker's", () => {
  const directory = temporaryDirectory('docker-');
  writeFileSync(`${directory}/config.json`, '{');
  expect(() => engineAddresses({ DOCKER_CONFIG: directory })).toThrow(`cannot read ${directory}/config.json`);
});

describe.each([
  ['the namespaces driver', new BuildCache('/state').pathOf(cacheParts.sockets, builderSockets.service)],
  ['the docker driver', forwarderFiles.buildSocket.pathIn('/state')],
  ['a path with a space', forwarderFiles.buildSocket.pathIn('/my state')],
])('a shell with the docker-env of %s', (_, socket) => {
  async function activated(original: Readonly<Record<string, string>>) {
    return { ...original, ...activatingVariables(original, await usableSocketPath(socket)) };
  }

  test('keeps its earlier DOCKER_HOST', async () => {
    const addresses = engineAddresses(await activated({ DOCKER_HOST: 'unix:///engine.sock' }));
    expect(addresses).toMatchObject([{ url: 'unix:///engine.sock', options: { socketPath: '/engine.sock' } }]);
  });

  test('keeps the default sockets', async () => {
    const original = { DOCKER_CONFIG: temporaryDirectory('docker-') };
    const urls = engineAddresses(await activated(original)).map(({ url }) => url);
    expect(urls).toEqual(engineAddresses(original).map(({ url }) => url));
  });

  test('uses a DOCKER_HOST that the user has set since', async () => {
    const env = { ...(await activated({})), DOCKER_HOST: 'unix:///later.sock' };
    expect(engineAddresses(env)).toMatchObject([{ url: 'unix:///later.sock' }]);
  });
});
