import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { entryNames, withContext } from '../contexts/kubeconfig-text.ts';
import { kubeconfigOf, stateFiles } from '../model/state/layout.ts';
import { provideConnectionFile, saveConnection } from './connection.ts';
import { removeKubeconfig } from './removal.ts';

const server = 'https://127.0.0.1:7443';
const adminNames = { context: 'kubernetes-admin@kubernetes', cluster: 'kubernetes', user: 'kubernetes-admin' };
const admin = { names: adminNames, cluster: { server }, user: { token: 'admin' } };
const dev = { names: entryNames('dev'), cluster: { server: 'https://192.0.2.1' }, user: { token: 'dev' } };
const adminText = withContext('', admin, true);
const withDev = withContext(withContext('', dev, true), admin, false);

let directory: string;
const warn = jest.fn();
const connection = (): unknown => loadKubeconfig(provideConnectionFile(directory));

beforeEach(async () => {
  warn.mockClear();
  directory = temporaryDirectory('connection-');
  await saveConnection(directory, adminText, warn);
  writeFileSync(stateFiles.record.pathIn(directory), '{"version":1,"spec":{"driver":"lab"},"isComplete":true}');
});

describe.each([
  ['selects another cluster', withDev],
  [
    'selects another user',
    withContext(adminText, { ...admin, ...{ names: { ...adminNames, user: 'jane' }, user: {} } }, true),
  ],
  ['renames the context', adminText.replaceAll(adminNames.context, 'demo')],
])('if the user %s', (_change, text) => {
  beforeEach(() => writeFileSync(kubeconfigOf(directory), text));

  test('Coxswain connects as the administrator, also after a start', async () => {
    expect(connection()).toMatchObject({ server, token: { text: 'admin' } });
    await saveConnection(directory, adminText, warn);
    expect(connection()).toMatchObject({ server, token: { text: 'admin' } });
    expect(warn).not.toHaveBeenCalled();
  });

  test('so it does to a cluster of release 2.4.0', async () => {
    await stateFiles.connection.remove(directory);
    expect(connection()).toMatchObject({ server, token: { text: 'admin' } });
  });
});

test("a cluster of release 2.4.0 without the user's kubeconfig is reached with the one of its node", async () => {
  await stateFiles.connection.remove(directory);
  rmSync(kubeconfigOf(directory));
  mkdirSync(`${directory}/sandbox/nodes/m-k8s/etc/upper/kubernetes`, { recursive: true });
  writeFileSync(`${directory}/sandbox/nodes/m-k8s/etc/upper/kubernetes/admin.conf`, adminText);
  writeFileSync(`${directory}/sandbox/nodes.json`, '[{"name":"m-k8s","ip":"192.0.2.10","role":"control-plane"}]');
  writeFileSync(`${directory}/sandbox/host-port`, '8443');
  expect(connection()).toMatchObject({ server: 'https://127.0.0.1:8443', token: { text: 'admin' } });
});

test.each([
  ['another server', adminText.replace(server, 'https://k8s.example.com')],
  ['a syntax error', `${withDev}\n: [`],
])('neither a start nor a deletion changes a kubeconfig with %s', async (_change, text) => {
  writeFileSync(kubeconfigOf(directory), text);
  await saveConnection(directory, adminText, warn);
  expect(warn).toHaveBeenCalledTimes(1);
  await removeKubeconfig(directory);
  expect(readFileSync(kubeconfigOf(directory), 'utf8')).toBe(text);
});

test('a deletion keeps the contexts of other clusters, and so does the next creation', async () => {
  writeFileSync(kubeconfigOf(directory), withDev);
  await removeKubeconfig(directory);
  await stateFiles.record.remove(directory);
  expect(readFileSync(kubeconfigOf(directory), 'utf8')).not.toContain('admin');
  expect(loadKubeconfig(kubeconfigOf(directory)).token).toMatchObject({ text: 'dev' });
  await saveConnection(directory, adminText, warn);
  expect(loadKubeconfig(kubeconfigOf(directory), { context: 'coxswain-dev' }).token).toMatchObject({ text: 'dev' });
});

test('a deletion removes a kubeconfig that has no other cluster', async () => {
  await removeKubeconfig(directory);
  expect(existsSync(kubeconfigOf(directory))).toBe(false);
});
