import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { MockHost } from '../../support/registries/mock-host.ts';

jest.setTimeout(240_000);
const host = new MockHost();
const directory = path.join(host.directory, 'provider');
const image = 'private.test/team/app:1';

const config = `
apiVersion: kubelet.config.k8s.io/v1
kind: CredentialProviderConfig
providers:
  - name: login
    apiVersion: credentialprovider.kubelet.k8s.io/v1
    matchImages: [private.test]
    defaultCacheDuration: 1h
    tokenAttributes:
      serviceAccountTokenAudience: registry
      cacheType: ServiceAccount
      requireServiceAccount: true
      requiredServiceAccountAnnotationKeys: [example.com/role]
`;

const response = {
  apiVersion: 'credentialprovider.kubelet.k8s.io/v1',
  kind: 'CredentialProviderResponse',
  cacheKeyType: 'Registry',
  auth: { 'private.test': { username: 'user', password: 'secret' } },
};

const audienceRole = `
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: audience}
rules: [{apiGroups: [""], resources: [registry], verbs: [request-serviceaccounts-token-audience]}]
`;

beforeAll(async () => {
  await host.start();
  mkdirSync(directory);
  writeFileSync(path.join(directory, 'config.yaml'), config);
  const script = `#!/bin/sh\ncat > /provider/request\necho '${JSON.stringify(response)}'\n`;
  writeFileSync(path.join(directory, 'login'), script, { mode: 0o755 });
  const flags = [
    '--quick',
    `--mount=${directory}:/provider`,
    '--arg=kubelet:image-credential-provider-config=/provider/config.yaml',
    '--arg=kubelet:image-credential-provider-bin-dir=/provider',
  ];
  await host.create('tokens', flags, { NODE_EXTRA_CA_CERTS: host.caFile });
  for (const name of ['builder', 'other']) {
    await host.kubectl(['create', 'serviceaccount', name]);
    await host.kubectl(['annotate', 'serviceaccount', name, 'example.com/role=reader']);
  }
});
afterAll(() => host.stop());

test('a node gets no token for an audience that it has not been granted', async () => {
  expect(await host.runPods([{ image, serviceAccountName: 'builder' }])).toEqual([expect.stringMatching(/^FAILS/)]);
});

test("a provider gets the pod's token, and its credentials pull the image", async () => {
  await host.kubectl(['create', '-f', '-'], audienceRole);
  await host.kubectl(['create', 'clusterrolebinding', 'audience', '--clusterrole=audience', '--group=system:nodes']);
  expect(await host.runPods([{ image, serviceAccountName: 'builder' }])).toEqual([image]);
  const request = JSON.parse(readFileSync(path.join(directory, 'request'), 'utf8'));
  expect(request.serviceAccountAnnotations).toEqual({ 'example.com/role': 'reader' });
  const claims: unknown = JSON.parse(Buffer.from(request.serviceAccountToken.split('.')[1], 'base64url').toString());
  expect(claims).toMatchObject({ aud: ['registry'], sub: 'system:serviceaccount:default:builder' });
});

test('only that service account can use the image without a pull', async () => {
  const [builder, other] = await host.runPods([
    { image, imagePullPolicy: 'Never', serviceAccountName: 'builder' },
    { image, imagePullPolicy: 'Never', serviceAccountName: 'other' },
  ]);
  expect(builder).toBe(image);
  expect(other).toContain('is not present with pull policy of Never');
});
