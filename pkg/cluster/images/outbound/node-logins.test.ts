import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { silentLogger } from '../../../base/log.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { HostImages } from '../../../kubelet/images/host-images.ts';
import { loginAdvice, loginAdviceFile, nodeDockerConfig } from './node-logins.ts';

const directory = temporaryDirectory('node-logins-');
const login = { username: 'u', password: 'p' };
const env = { HOME: directory, DOCKER_AUTH_CONFIG: JSON.stringify({ auths: { 'a.test': login, 'b.test': login } }) };
const network = { offline: false, mirrors: [], registryLogins: ['a.test'] };
const none = '{"auths":{}}';

test('nodes get only the logins that the user has named', async () => {
  expect(JSON.parse(await nodeDockerConfig(network, env))).toEqual({ auths: { 'a.test': login } });
  expect(await nodeDockerConfig(network, env, 'b.test')).toBe(none);
  expect(await nodeDockerConfig({ offline: false, mirrors: [] }, env)).toBe(none);
});

test('an offline cluster gets a login only for a mirror', async () => {
  const offline = { ...network, offline: true };
  expect(await nodeDockerConfig(offline, env)).toBe(none);
  const mirrors = [{ registry: 'a.test', url: 'https://mirror.test' }];
  expect(await nodeDockerConfig({ ...offline, mirrors }, env)).toContain('a.test');
});

test('the error of a denied pull says how to name the registry', async () => {
  writeFileSync(path.join(directory, path.basename(loginAdviceFile)), loginAdvice(network));
  const images = new HostImages({ logger: silentLogger }, path.join(directory, 'images.json'));
  expect(await images.pullAdvice('b.test/app:1', '401 Unauthorized')).toContain(
    'run "coxswain start --registry-login a.test --registry-login b.test"',
  );
  expect(await images.pullAdvice('a.test/app:1', 'pull access denied')).toContain('check "docker login a.test"');
  expect(await images.pullAdvice('b.test/app:1', 'not found')).toBeUndefined();
});
