import { writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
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
