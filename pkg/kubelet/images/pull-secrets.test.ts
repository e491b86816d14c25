import type { Pod, Secret } from '../../generated/types/core-v1.ts';
import { podPullCredentials, pullCredentials } from './pull-secrets.ts';

function secretOf(config: object, type = 'kubernetes.io/dockerconfigjson'): Secret {
  const data = { '.dockerconfigjson': Buffer.from(JSON.stringify(config)).toString('base64') };
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'pull' }, type, data };
}

/** Returns the keys whose credentials are tried for an image, in order. */
function tried(image: string, ...keys: readonly string[]): readonly (string | undefined)[] {
  const auths = Object.fromEntries(keys.map((key) => [key, { username: key, password: 'p' }]));
  return pullCredentials(image, [secretOf({ auths })]).map(({ auth }) => auth.username);
}

test('credentials carry no server address, for which containerd would drop them', () => {
  const secret = secretOf({ auths: { 'private.test': { auth: Buffer.from('u:p:q').toString('base64') } } });
  expect(pullCredentials('private.test/app', [secret])[0]?.auth).toEqual({ username: 'u', password: 'p:q' });
});

test.each([
  ['r.test/team/app:1', 'https://r.test/v2/team', true],
  ['r.test/team/app:1', 'http://r.test/v1/', true],
  ['r.test/team/app:1', 'r.test/team/', true],
  ['r.test/teammate/app:1', 'r.test/team/', false],
  ['r.test/team/app:1', 'r.test/team/v2', false],
  ['r.test/team/app:1', 'r.test/team/app:1', false],
  ['r.test:5000/app', 'r.*', false],
  ['r.test:5000/app', 'r.*:5000', true],
  ['r.test:5000/app', 'r.test', false],
  ['a.b.test/app', '*.test', false],
  ['eu-west.test/app', 'eu*e*t.test', true],
  ['nginx', 'https://index.docker.io/v1/', true],
  ['quay.io/app', 'https://index.docker.io/v1/', false],
])('%s and the key %s: %s', (image, key, matches) => {
  expect(tried(image, key)).toEqual(matches ? [key] : []);
});

test('a host name is tried before a glob, and a path before its prefix', () => {
  expect(tried('a.r.test/team/app', '*.r.test/team', 'a.r.test', 'a.r.test/team')).toEqual([
    'a.r.test/team',
    'a.r.test',
    '*.r.test/team',
  ]);
});

test('a key with many stars is matched without backtracking', () => {
  expect(tried(`${'a'.repeat(60)}.test/app`, `${'*a'.repeat(40)}b.test`)).toEqual([]);
});

test('field names are case-insensitive, and an identity token replaces its placeholder user', () => {
  const Auths = {
    'a.test': { Username: 'u', Password: 'p' },
    'b.test': { auth: Buffer.from('0000:').toString('base64'), identitytoken: 't' },
  };
  const found = ['a.test/app', 'b.test/app'].map((image) => pullCredentials(image, [secretOf({ Auths })])[0]?.auth);
  expect(found).toEqual([{ username: 'u', password: 'p' }, { identity_token: 't' }]);
});

test('an Opaque Secret gives no credentials', () => {
  const config = { auths: { 'r.test': { username: 'u', password: 'p' } } };
  expect(pullCredentials('r.test/app', [secretOf(config, 'Opaque')])).toEqual([]);
});

test('an event names the pull secrets that cannot be read', async () => {
  const imagePullSecrets = [{ name: 'pull' }, { name: 'typo' }, { name: '' }];
  const pod = { metadata: { namespace: 'd' }, spec: { containers: [], imagePullSecrets } } as unknown as Pod;
  const secret = secretOf({ auths: { 'r.test': { username: 'u', password: 'p' } } });
  const containerWaits = jest.fn();
  const read = (_: string, name: string): Promise<Secret> =>
    name === 'pull' ? Promise.resolve(secret) : Promise.reject(new Error('absent'));
  const found = await podPullCredentials(pod, 'r.test/app', { secret: read }, { containerWaits });
  expect(found).toHaveLength(1);
  expect(containerWaits.mock.calls).toEqual([
    [pod, '', 'Warning', 'FailedToRetrieveImagePullSecret', expect.stringContaining('secrets (typo);')],
  ]);
});
