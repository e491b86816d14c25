import { parse, stringify } from 'yaml';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { adminKubectlFlags, loadAdminConfig, refreshedKubeconfig } from './admin-kubeconfig.ts';

const name = 'kubernetes-admin@kubernetes';
const written = (certificate: string): string =>
  stringify({
    clusters: [{ name: 'kubernetes', cluster: { server: 'https://127.0.0.1:6443' } }],
    users: [{ name: 'kubernetes-admin', user: { 'client-certificate-data': certificate } }],
    contexts: [{ name, context: { cluster: 'kubernetes', user: 'kubernetes-admin' } }],
    'current-context': name,
  });

interface Config {
  readonly clusters: { name: string; cluster: object }[];
  readonly users: { name: string; user: object }[];
  readonly contexts: { name: string; context: object }[];
  'current-context': string;
}

test('refreshing the credentials keeps the namespace, contexts and clusters that the user added', () => {
  const present = parse(written('old')) as Config;
  present.contexts[0]!.context = { cluster: 'kubernetes', user: 'kubernetes-admin', namespace: 'shop' };
  present.contexts.push({ name: 'jane', context: { cluster: 'kubernetes', user: 'jane' } });
  present.users.push({ name: 'jane', user: { token: 'x' } });
  present.clusters.push({ name: 'other', cluster: { server: 'https://other.example.com' } });
  present['current-context'] = 'jane';
  const found = parse(refreshedKubeconfig(stringify(present), written('new'))) as Config;
  expect(found).toEqual({
    ...present,
    users: [{ name: 'kubernetes-admin', user: { 'client-certificate-data': 'new' } }, present.users[1]],
  });
});

test('the current context points to this cluster, even if the user had selected another one', () => {
  const present = parse(written('old')) as Config;
  present.contexts.push({ name: 'other', context: { cluster: 'other', user: 'jane' } });
  present['current-context'] = 'other';
  expect((parse(refreshedKubeconfig(stringify(present), written('new'))) as Config)['current-context']).toBe(name);
  expect(refreshedKubeconfig('', written('new'))).toBe(written('new'));
});

test.each([
  ['other', ['kubernetes', 'other']],
  ['embedded', ['kubernetes', 'embedded', 'other']],
])("drops a quick cluster's entries, except those of a context that uses %s", (used, names) => {
  const context = (name: string, entry: string): object => ({ name, context: { cluster: entry, user: entry } });
  const config = (entries: string[], ...contexts: object[]): string =>
    JSON.stringify({
      contexts,
      clusters: entries.map((name) => ({ name, cluster: { server: 'https://127.0.0.1:1' } })),
      users: entries.map((name) => ({ name })),
    });
  const present = config(['embedded', 'other'], context('admin@embedded', 'embedded'), context('mine', used));
  const fresh = config(['kubernetes'], context('kubernetes-admin@kubernetes', 'kubernetes'));
  const entries = names.map((name) => ({ name }));
  expect(readYaml(refreshedKubeconfig(present, fresh))).toMatchObject({
    clusters: entries,
    users: entries,
    contexts: [{ name: 'mine' }, { name: 'kubernetes-admin@kubernetes' }],
  });
});

test("a context that the user selects in a node's admin.conf changes none of Coxswain's connections", () => {
  const config = parse(written('')) as Config;
  config.users[0]!.user = { token: 'admin' };
  const before = loadAdminConfig('admin.conf', stringify(config));
  config.clusters.unshift({ name: 'other', cluster: { server: 'https://other.example.com' } });
  config.users.unshift({ name: 'jane', user: { token: 'jane' } });
  config.contexts.unshift({ name: 'jane', context: { cluster: 'other', user: 'jane' } });
  config['current-context'] = 'jane';
  expect(loadAdminConfig('admin.conf', stringify(config))).toEqual(before);
  expect(adminKubectlFlags(stringify(config))).toEqual(['--cluster=kubernetes', '--user=kubernetes-admin']);
});
