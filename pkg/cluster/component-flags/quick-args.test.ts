import { get, type RequestOptions } from 'node:https';
import { Features } from '../../api/features/features.ts';
import { localConfig } from '../../apiserver/local-config.ts';
import { SystemClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { connectClient } from '../../client/connect-client.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { startControlPlane } from '../../libraries/embedded/control-plane.ts';
import { parseComponentArg } from '../model/settings/spec-values.ts';
import { controlPlaneSettings } from './quick-args.ts';

const settingsOf = (...flags: readonly string[]) => controlPlaneSettings(flags.map(parseComponentArg), '1.36');

test("the API server's flags take effect in a control plane in this process", async () => {
  const settings = settingsOf(
    'apiserver:service-node-port-range=31000-31009',
    'apiserver:enable-admission-plugins=NamespaceAutoProvision',
    'apiserver:runtime-config=api/beta=true',
    'apiserver:token-auth-file=/tokens.csv',
  );
  const readText = (): Promise<string> => Promise.resolve('secret,jane,1\n');
  const plane = await startControlPlane({ controllers: [], scheduler: false }, { ...settings, readText });
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const client = connectClient(parseKubeconfig(plane.kubeconfig, { file: 'kubeconfig' }), deps);
  try {
    const service = { metadata: { name: 'web' }, spec: { type: 'NodePort', ports: [{ port: 80 }] } };
    const created = await client.raw('POST', '/api/v1/namespaces/new/services', service);
    expect(JSON.stringify(created)).toMatch(/"nodePort":3100\d\b/);
    expect(JSON.stringify(await client.raw('GET', '/apis/resource.k8s.io/v1beta2'))).toContain('devicetaintrules');
    const review = await client.raw('POST', '/apis/authentication.k8s.io/v1/tokenreviews', {
      spec: { token: 'secret' },
    });
    expect(review).toMatchObject({ status: { user: { username: 'jane' } } });
  } finally {
    client.close();
    await plane.stop();
  }
});

test('--allow-privileged=false applies to pods, templates and ephemeral containers', async () => {
  const plane = await startControlPlane(
    { controllers: [], scheduler: false },
    settingsOf('apiserver:allow-privileged=false', 'apiserver:disable-admission-plugins=ServiceAccount'),
  );
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const client = connectClient(parseKubeconfig(plane.kubeconfig, { file: 'kubeconfig' }), deps);
  const write = (method: 'POST' | 'PUT', resource: string, fields: JsonObject) =>
    client.raw(method, `/api/v1/namespaces/default/${resource}`, { metadata: { name: 'web' }, ...fields });
  const containers = [{ name: 'web', image: 'nginx' }];
  const privileged = [{ name: 'root', image: 'nginx', securityContext: { privileged: true } }];
  const hostProcess = { containers, hostNetwork: true, securityContext: { windowsOptions: { hostProcess: true } } };
  const error = 'securityContext.privileged: Forbidden: disallowed by cluster policy';
  try {
    await expect(write('POST', 'pods', { spec: { containers, initContainers: privileged } })).rejects.toThrow(error);
    await expect(write('POST', 'podtemplates', { template: { spec: { containers: privileged } } })).rejects.toThrow(
      error,
    );
    await expect(write('POST', 'pods', { spec: hostProcess })).rejects.toThrow('hostProcess containers are disallowed');
    await write('POST', 'pods', { spec: { containers } });
    const spec = { containers, ephemeralContainers: privileged };
    await expect(write('PUT', 'pods/web/ephemeralcontainers', { spec })).rejects.toThrow(error);
  } finally {
    client.close();
    await plane.stop();
  }
});

test('AlwaysAllow turns anonymous requests off, and TLS has its limits', async () => {
  const settings = settingsOf('apiserver:authorization-mode=AlwaysAllow', 'apiserver:tls-min-version=VersionTLS13');
  const plane = await startControlPlane({ controllers: [], scheduler: false }, settings);
  const anonymousStatus = (tls: RequestOptions = {}) =>
    new Promise((resolve, reject) => {
      const options = { ...tls, rejectUnauthorized: false, agent: false };
      get(`${plane.url}/api/v1/secrets`, options, (response) => resolve(response.resume().statusCode)).on(
        'error',
        reject,
      );
    });
  try {
    expect(await anonymousStatus()).toBe(401);
    await expect(anonymousStatus({ maxVersion: 'TLSv1.2' })).rejects.toThrow('protocol version');
  } finally {
    await plane.stop();
  }
});

test.each([
  [['authorization-mode=RBAC,AlwaysAllow', 'anonymous-auth=true'], false],
  [['authorization-mode=', 'token-auth-file=/tokens.csv'], false],
  [['anonymous-auth=false'], false],
  [['token-auth-file=/tokens.csv'], true],
])('with %j, anonymous is %s', (flags, anonymous) => {
  const cluster = { ...localConfig({ cert: '', key: '' }), features: new Features('1.36') };
  const config = settingsOf(...flags.map((flag) => `apiserver:${flag}`)).apiserver?.(cluster);
  expect(config?.authentication).toMatchObject({ anonymous, clientCaFile: 'ca.crt' });
});

test('a flag that a separate process refuses is not ignored', () => {
  expect(() => settingsOf('apiserver:admission-control=AlwaysDeny')).toThrow('is not supported');
});

test('the controller manager and the scheduler get only the specified flags', () => {
  expect(
    settingsOf(
      'controller-manager:terminated-pod-gc-threshold=5',
      'controller-manager:concurrent-deployment-syncs=30',
      'controller-manager:profiling=false',
      'etcd:max-wals=9',
      'controller-manager:controllers=*,-job-controller',
      'scheduler:feature-gates=DRADeviceTaintRules=true',
    ),
  ).toEqual({
    apiserver: expect.any(Function) as unknown,
    controllerOptions: { terminatedPodsMax: 5, workers: { 'deployment-controller': 30 } },
    controllers: ['*', '-job-controller'],
    schedulerOptions: { features: new Features('1.36', { DRADeviceTaintRules: true }) },
  });
});

test.each(['etcd:snapshot-count=5', 'apiserver:secure-port=1', 'scheduler:leader-elect=false'])(
  '%s is rejected',
  (flag) => {
    expect(() => settingsOf(flag)).toThrow('needs a cluster without --quick');
  },
);
