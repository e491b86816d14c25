import type { JsonObject } from '../../base/json.ts';
import { put, type TestDeps } from '../authentication/testdata/deps.ts';
import { admit, namespaceWith, pod, refusal } from './testdata/admit.ts';

const because = 'is not allowed because service account tight does not reference that';
const byVariable = (name: string): JsonObject => ({
  env: [{ name: 'P', valueFrom: { secretKeyRef: { name, key: 'p' } } }],
});
const bySource = (name: string): JsonObject => ({ envFrom: [{ secretRef: { name } }] });

let deps: TestDeps;

/** An account that may mount the Secret `own` only. */
async function restrictWith(enforce: string): Promise<void> {
  deps = await namespaceWith();
  await put(deps, '', 'serviceaccounts', {
    kind: 'ServiceAccount',
    apiVersion: 'v1',
    metadata: { namespace: 'ns', name: 'tight', annotations: { 'kubernetes.io/enforce-mountable-secrets': enforce } },
    secrets: [{ name: 'own' }],
    imagePullSecrets: [{ name: 'pull' }],
  });
}

const create = (spec: JsonObject) => admit(deps, pod('a', { serviceAccountName: 'tight', ...spec }));
const debug = (container: JsonObject) => {
  const old = pod('a', { serviceAccountName: 'tight' });
  const ephemeralContainers = [{ name: 'e', image: 'x', ...container }];
  return admit(deps, pod('a', { serviceAccountName: 'tight', ephemeralContainers }), {
    old,
    subresource: 'ephemeralcontainers',
  });
};

describe('an account with enforced mountable Secrets', () => {
  beforeAll(() => restrictWith('true'));

  test('allows its own Secrets', async () => {
    const own = { name: 'c', image: 'x', ...byVariable('own'), ...bySource('own') };
    await expect(create({ containers: [own] })).resolves.toBeDefined();
    await expect(debug({ ...byVariable('own'), ...bySource('own') })).resolves.toBeDefined();
  });

  test.each<readonly [string, JsonObject]>([
    [
      `volume with secret.secretName="other" ${because} secret`,
      { volumes: [{ name: 'v', secret: { secretName: 'other' } }] },
    ],
    [
      `init container i with envVar P referencing secret.secretName="other" ${because} secret`,
      { initContainers: [{ name: 'i', image: 'x', ...byVariable('other') }] },
    ],
    [
      `container c with envFrom referencing secret.secretName="other" ${because} secret`,
      { containers: [{ name: 'c', image: 'x', ...bySource('other') }] },
    ],
    [
      `imagePullSecrets[1].name="other" ${because} imagePullSecret`,
      { imagePullSecrets: [{ name: 'pull' }, { name: 'other' }] },
    ],
  ])('rejects other Secrets: %s', async (why, spec) => {
    await expect(create(spec)).rejects.toMatchObject(refusal(`pods "a" is forbidden: ${why}`));
  });

  test('rejects other Secrets in an ephemeral container with status 500, like upstream', async () => {
    const rejected = (how: string) =>
      refusal(`ephemeral container e with ${how} referencing secret.secretName="other" ${because} secret`, 500);
    await expect(debug(byVariable('other'))).rejects.toMatchObject(rejected('envVar P'));
    await expect(debug(bySource('other'))).rejects.toMatchObject(rejected('envFrom'));
  });
});

test.each([
  ['1', false],
  ['T', false],
  ['false', true],
  ['yes', true],
])('the annotation %j leaves the account unrestricted: %j', async (text, free) => {
  await restrictWith(text);
  const tried = await debug(bySource('other')).then(
    () => true,
    () => false,
  );
  expect(tried).toBe(free);
});
