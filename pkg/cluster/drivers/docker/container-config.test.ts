import { rangesOf } from '../../model/config/address-ranges.ts';
import type { ClusterSettings } from '../../model/config/cluster-settings.ts';
import {
  configLabel,
  containerConfig,
  containerName,
  loopbackPortsOf,
  mountsInContainer,
  type ContainerRequest,
} from './container-config.ts';
import type { EngineFacts } from './engine.ts';
import { bootSettingsFile, nodeSetup } from './node-files.ts';
import { clusterSettingsOf } from '../../model/settings/cluster-spec.ts';
import { completeSpec } from '../../model/settings/resolve.ts';

const plain = clusterSettingsOf(completeSpec({}));
const mirrors = [{ registry: 'docker.io', url: 'http://localhost:5002' }];
const withNetwork = (network: Partial<ClusterSettings['network']>): ClusterSettings => ({
  ...plain,
  network: { ...plain.network, ...network },
});
const engine = { product: 'Docker', isRootless: false, reachesHostLoopback: true } as EngineFacts;
const configOf = (request: Partial<ContainerRequest>): ReturnType<typeof containerConfig> =>
  containerConfig({
    label: '/state/dev',
    settings: plain,
    engine,
    env: {},
    cas: '',
    hostPort: 7443,
    aliases: [],
    ...request,
  });

test.each([
  ['/home/me/.local/state/coxswain/clusters/dev.1', /^coxswain-dev1-[0-9a-f]{12}$/],
  ['C:\\Users\\Me Too\\coxswain\\clusters\\dev', /^coxswain-dev-[0-9a-f]{12}$/],
  ['/project/.coxswain', /^coxswain-[0-9a-f]{12}$/],
])('the container of %s has a valid name', (label, name) => {
  expect(containerName(label)).toMatch(name);
});

test('a Windows path is bound once, and is writable if any of its mounts is', () => {
  const mount = (hostPath: string, nodePath: string, readOnly: boolean) => ({ hostPath, nodePath, readOnly });
  const mounts = [mount('C:\\src', '/a', true), mount('C:\\src', '/b', false), mount('D:\\src', '/c', true)];
  const [first, second, third] = mountsInContainer(mounts).map(({ hostPath }) => hostPath);
  expect([first, first === second, first === third]).toEqual([expect.stringMatching(/^\/mnt\/\w+\/src$/), true, false]);
  expect(configOf({ settings: { ...plain, mounts } }).HostConfig?.Mounts?.slice(1)).toEqual([
    { Type: 'bind', Source: 'C:\\src', Target: first, ReadOnly: false },
    { Type: 'bind', Source: 'D:\\src', Target: third, ReadOnly: true },
  ]);
});

test("a path gets the host's later mounts if any of its mounts asks for them", () => {
  const mount = { hostPath: '/src', nodePath: '/a', readOnly: false };
  const config = configOf({ settings: { ...plain, mounts: [mount, { ...mount, nodePath: '/b', followsHost: true }] } });
  expect(config.HostConfig?.Mounts?.[1]?.BindOptions).toEqual({ Propagation: 'rslave' });
});

test("the container reaches only the allowed ports, proxies and mirrors of the host's loopback interface", () => {
  const env = {
    https_proxy: 'localhost:3128',
    HTTP_PROXY: 'http://proxy.example:81',
    DEBIAN_MIRROR: 'http://[::1]/debian',
  };
  expect(loopbackPortsOf(withNetwork({ mirrors }), env)).toEqual([80, 3128, 5002]);
  // The cluster's own registry is in the container.
  expect(loopbackPortsOf(withNetwork({ mirrors, localRegistryPort: 5002 }), {})).toEqual([]);
});

test.each<[Partial<ContainerRequest>, boolean]>([
  [{ cas: 'another CA' }, true],
  [{ env: { HTTPS_PROXY: 'http://proxy.example:3128' } }, true],
  [{ settings: withNetwork({ localRegistryPort: 5001 }) }, true],
  [{ settings: withNetwork({ hostLoopbackPorts: [5432] }) }, false],
  [{ settings: { ...plain, mounts: [{ hostPath: '/src', nodePath: '/src', readOnly: true }] } }, true],
  [{ settings: withNetwork({ offline: true }) }, false],
  [{ env: { TERM: 'xterm' }, aliases: ['dev-control-plane'] }, false],
])('whether %j needs a new container: %s', (request, isReplaced) => {
  expect(configOf(request).Labels?.[configLabel] !== configOf({}).Labels?.[configLabel]).toBe(isReplaced);
});

test('in the node image, a proxy at localhost gets the name of the host, with a warning where that cannot work', async () => {
  const env = { HOME: '/nonexistent', HTTPS_PROXY: 'http://127.0.0.1:3128' };
  const options = { env, ranges: rangesOf({}), registryLogins: [], howToNameLogins: () => '' };
  const { files, warnings } = await nodeSetup({ ...options, engine: { reachesHostLoopback: true } });
  const content = (target: string): string | undefined => files.find((file) => file.target === target)?.content;
  expect(content(bootSettingsFile)).toMatch(/^HTTPS_PROXY='?http:\/\/host\.docker\.internal:3128/m);
  expect(content('/etc/containerd/certs.d/_default/hosts.toml')).toContain('http://127.0.0.1:5000');
  expect(warnings).toEqual([]);
  expect((await nodeSetup({ ...options, engine: { reachesHostLoopback: false } })).warnings).toHaveLength(1);
});
