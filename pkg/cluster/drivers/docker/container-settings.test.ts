import { rangesOf } from '../../config/address-ranges.ts';
import { defaultSettings, type ClusterSettings } from '../../config/cluster-settings.ts';
import { checkSettings } from './container-settings.ts';
import { bootSettingsFile, nodeSetup } from './node-files.ts';

const plain = defaultSettings({});
const mount = (nodePath: string, hostPath = __dirname): ClusterSettings => ({
  ...plain,
  mounts: [{ hostPath, nodePath, readOnly: false }],
});
const mirrors = [{ registry: 'docker.io', url: 'http://localhost:5002' }];

test.each([
  [mount('/src'), plain, 'fixed when the cluster is created'],
  [mount('/src', '/no/such/directory'), undefined, 'it does not exist'],
  [mount('/run/app'), undefined, 'a node needs that path'],
  [mount('/'), undefined, 'a node needs that path'],
  [{ ...plain, network: { ...plain.network, offline: true, mirrors } }, undefined, 'cannot reach a mirror'],
])('settings that containers cannot honor are rejected (%#)', (settings, created, message) => {
  expect(() => checkSettings(settings, created)).toThrow(message);
});

test('a proxy or mirror at localhost gets the name of the host, with a warning where that cannot work', async () => {
  const env = { HOME: '/nonexistent', HTTPS_PROXY: 'http://127.0.0.1:3128' };
  const options = {
    network: { ...plain.network, mirrors },
    env,
    registryAddress: '172.18.0.10',
    noProxy: [],
    ranges: rangesOf({}),
  };
  const { files, warnings } = await nodeSetup({ ...options, engine: { reachesHostLoopback: true } });
  const content = (target: string): string | undefined => files.find((file) => file.target === target)?.content;
  expect(content(bootSettingsFile)).toMatch(/^HTTPS_PROXY='?http:\/\/host\.docker\.internal:3128/m);
  expect(content('/etc/containerd/certs.d/docker.io/hosts.toml')).toContain('http://host.docker.internal:5002/v2');
  expect(warnings).toEqual([]);
  expect((await nodeSetup({ ...options, engine: { reachesHostLoopback: false } })).warnings).toHaveLength(1);
});
