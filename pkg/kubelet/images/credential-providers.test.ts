import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Pod, ServiceAccount } from '../../generated/types/core-v1.ts';
import { CredentialProviders } from './credential-providers.ts';
import { nodeCredentials } from './node-credentials.ts';
import { readProviderConfig } from './provider-config.ts';
import type { PullingPod } from './pull-identity.ts';

let directory: string;
beforeEach(() => (directory = temporaryDirectory('providers-')));

const clock = new VirtualClock();
const apiVersion = 'credentialprovider.kubelet.k8s.io/v1';

/** A provider binary that records its request and prints the given response. */
function command(name: string, reply: string): void {
  const file = path.join(directory, name);
  writeFileSync(
    file,
    `#!/bin/sh\ncat >> ${directory}/asked; echo " $1 $WHO" >> ${directory}/asked\ncat <<'END'\n${reply}\nEND\n`,
  );
  chmodSync(file, 0o755);
}
function config(provider: object): string {
  const file = path.join(directory, 'config.yaml');
  const row = { name: 'vault', matchImages: ['*.example.io'], defaultCacheDuration: '10m', apiVersion, ...provider };
  writeFileSync(
    file,
    JSON.stringify({ apiVersion: 'kubelet.config.k8s.io/v1', kind: 'CredentialProviderConfig', providers: [row] }),
  );
  return file;
}
const providersOf = (file: string): CredentialProviders =>
  new CredentialProviders(readProviderConfig(file, directory), { clock, logger: silentLogger });
const response = (more: object): string =>
  JSON.stringify({ kind: 'CredentialProviderResponse', apiVersion, cacheKeyType: 'Registry', ...more });
const auth = { 'a.example.io': { username: 'u', password: 'p' }, 'b.example.io': { username: 'other', password: '' } };

const withToken = (fields: object = {}): object => ({
  tokenAttributes: {
    serviceAccountTokenAudience: 'registry',
    cacheType: 'Token',
    requireServiceAccount: true,
    ...fields,
  },
});

function pulling(name = 'web', serviceAccountName = 'builder', account: object = {}): PullingPod {
  return {
    pod: { metadata: { namespace: 'shop', name }, spec: { serviceAccountName } } as Pod,
    objects: {
      serviceAccount: async () => ({ metadata: { uid: '1', ...account } }) as ServiceAccount,
      token: async (_pod, audience) => `${name}@${audience}`,
    },
  };
}

function requests(): readonly unknown[] {
  const lines = readFileSync(`${directory}/asked`, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}

test("caches a provider's response per registry until it expires", async () => {
  command('vault', response({ auth }));
  const providers = providersOf(config({ args: ['get'], env: [{ name: 'WHO', value: 'kubelet' }] }));
  const found = [{ auth: { username: 'u', password: 'p' } }];
  expect(await providers.credentials('a.example.io/app:1', pulling())).toEqual(found);
  expect(await providers.credentials('a.example.io/tool:2', pulling())).toEqual(found);
  expect(await providers.credentials('elsewhere.io/app:1', pulling())).toEqual([]);
  const request = JSON.stringify({ kind: 'CredentialProviderRequest', apiVersion, image: 'a.example.io/app' });
  expect(readFileSync(`${directory}/asked`, 'utf8')).toBe(`${request} get kubelet\n`);
  clock.advance(10 * 60_000);
  await providers.credentials('a.example.io/app:1', pulling());
  expect(readFileSync(`${directory}/asked`, 'utf8').trim().split('\n')).toHaveLength(2);
});

test('a provider that fails or uses another API version yields no credentials', async () => {
  command('vault', response({ auth, apiVersion: 'credentialprovider.kubelet.k8s.io/v1beta1' }));
  expect(await providersOf(config({})).credentials('a.example.io/app:1', pulling())).toEqual([]);
  command('vault', 'no answer');
  expect(await providersOf(config({})).credentials('a.example.io/app:1', pulling())).toEqual([]);
});

test.each([
  [{ name: 'a/b' }, 'providers.name: "a/b" must be'],
  [{ matchImages: [] }, 'providers.matchImages of vault: at least one is required'],
  [{ defaultCacheDuration: undefined }, 'providers.defaultCacheDuration of vault: required'],
  [{ tokenAttributes: { cacheType: 'Token' } }, 'serviceAccountTokenAudience: Required value'],
  [withToken({ requireServiceAccount: null }), 'requireServiceAccount: Required value'],
  [withToken({ cacheType: undefined }), 'cacheType is required'],
  [withToken({ cacheType: 'Pod' }), 'cacheType: Unsupported value: "Pod"'],
  [withToken({ audience: 'a' }), 'unknown field'],
  [withToken({ optionalServiceAccountAnnotationKeys: ['a', 'a'] }), 'Duplicate value'],
  [withToken({ optionalServiceAccountAnnotationKeys: ['a b'] }), 'Invalid value: "a b"'],
  [withToken({ requireServiceAccount: false, requiredServiceAccountAnnotationKeys: ['a'] }), 'cannot be false'],
  [withToken({ requiredServiceAccountAnnotationKeys: ['a'], optionalServiceAccountAnnotationKeys: ['a'] }), 'both'],
  [{ ...withToken(), apiVersion: `${apiVersion}beta1` }, 'tokenAttributes is only supported for'],
  [{ name: 'missing' }, 'missing did not exist'],
  [{ apiversion: 'v1' }, 'providers.apiversion of vault: unknown field'],
])('rejects %j: %s', (provider, message) => {
  command('vault', '');
  expect(() => readProviderConfig(config(provider), directory)).toThrow(message);
});

test("the node's own credentials are those of the first config.json, read for each pull", async () => {
  const login = (password: string): string =>
    JSON.stringify({
      auths: { 'https://a.example.io/v1/': { auth: Buffer.from(`u:${password}`).toString('base64') } },
    });
  const directories = [path.join(directory, 'none'), directory];
  expect(await nodeCredentials(directories, 'a.example.io/app:1')).toEqual([]);
  writeFileSync(path.join(directory, 'config.json'), login('one'));
  expect(await nodeCredentials(directories, 'a.example.io/app:1')).toMatchObject([{ username: 'u', password: 'one' }]);
  writeFileSync(path.join(directory, 'config.json'), login('two'));
  expect(await nodeCredentials(directories, 'a.example.io/app:1')).toMatchObject([{ password: 'two' }]);
  expect(await nodeCredentials(directories, 'b.example.io/app:1')).toEqual([]);
});

test('concurrent pulls share one provider run, whose keys may be URLs or null', async () => {
  command('vault', response({ auth: { 'https://a.example.io/v2/': auth['a.example.io'], '*.example.io': null } }));
  const providers = providersOf(config({}));
  const found = await Promise.all([1, 2, 3].map(() => providers.credentials('a.example.io/app:1', pulling())));
  expect(found).toEqual([1, 2, 3].map(() => [{ auth: { username: 'u', password: 'p' } }]));
  expect(readFileSync(path.join(directory, 'asked'), 'utf8').trim().split('\n')).toHaveLength(1);
  command('vault', response({ auth: null }));
  expect(await providers.credentials('c.example.io/app:1', pulling())).toEqual([]);
});

describe('a provider with tokenAttributes', () => {
  const image = 'a.example.io/app';
  beforeEach(() => command('vault', response({ auth })));

  test('gets the token and the listed annotations, if the account has the required ones', async () => {
    const keys = { requiredServiceAccountAnnotationKeys: ['role'], optionalServiceAccountAnnotationKeys: ['a', 'b'] };
    const providers = providersOf(config(withToken(keys)));
    expect(await providers.credentials(image, pulling())).toEqual([]);
    const annotated = pulling('web', 'builder', { annotations: { role: 'reader', a: '', other: 'x' } });
    const [credential] = await providers.credentials(image, annotated);
    expect(credential?.serviceAccount).toEqual({ uid: '1', namespace: 'shop', name: 'builder' });
    expect(requests()).toEqual([
      expect.objectContaining({
        serviceAccountToken: 'web@registry',
        serviceAccountAnnotations: { role: 'reader', a: '' },
      }),
    ]);
  });

  test.each([
    ['Token', 'the same pod', 1, pulling()],
    ['Token', 'another pod', 2, pulling('db')],
    ['ServiceAccount', 'another pod', 1, pulling('db')],
    ['ServiceAccount', 'a recreated account', 2, pulling('web', 'builder', { uid: '2' })],
    ['ServiceAccount', 'a new annotation', 2, pulling('web', 'builder', { annotations: { role: 'writer' } })],
  ])('with the cache type %s and %s has %d runs', async (cacheType, _, runs, second) => {
    const providers = providersOf(config(withToken({ cacheType, optionalServiceAccountAnnotationKeys: ['role'] })));
    await providers.credentials(image, pulling());
    await providers.credentials(image, second);
    expect(requests()).toHaveLength(runs);
  });

  test('serves a pod without an account only if it requires none', async () => {
    const staticPod = pulling('etcd', '');
    expect(await providersOf(config(withToken())).credentials(image, staticPod)).toEqual([]);
    const optional = providersOf(config(withToken({ requireServiceAccount: false })));
    expect(await optional.credentials(image, staticPod)).toEqual([{ auth: auth['a.example.io'] }]);
  });

  test('may return the token as the password only with the cache type Token', async () => {
    command('vault', response({ auth: { 'a.example.io': { username: 'u', password: 'web@registry' } } }));
    expect(await providersOf(config(withToken())).credentials(image, pulling())).toHaveLength(1);
    const shared = providersOf(config(withToken({ cacheType: 'ServiceAccount' })));
    expect(await shared.credentials(image, pulling())).toEqual([]);
  });
});
