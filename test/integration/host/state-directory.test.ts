import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { NamespaceDriver } from '../../../pkg/cluster/drivers/namespaces/namespace-driver.ts';
import { claimDirectories, isOwnKubeconfig } from '../../../pkg/cluster/host/state-directory.ts';
import { completeSpec } from '../../../pkg/cluster/model/settings/resolve.ts';

const deployDirectory = path.resolve(__dirname, '../../../deploy');
let home = '';
const write = (file: string, text = 'text'): void => {
  mkdirSync(path.dirname(path.join(home, file)), { recursive: true });
  writeFileSync(path.join(home, file), text);
};
const purge = (): Promise<void> =>
  new NamespaceDriver({ stateDirectory: home, deployDirectory, bundle: '', spec: completeSpec({}) }).down({
    purge: true,
  });

beforeEach(() => {
  home = temporaryDirectory('home ');
});

const tools = readdirSync(path.join(deployDirectory, 'node/tools')).map((name) => `bin/${name}`);
const clusterFiles = [
  ...['sandbox/host-port', 'sandbox/nodes/m-k8s/pid', 'sandbox/saved/disks'],
  ...['sandbox/quick.json', 'sandbox/nodes.former/w1-k8s/pid'],
  ...['bin/coxswain.cjs', 'bin/docker', 'cache/debs/a.deb', ...tools],
];

test('a purge removes a state directory that held only the cluster', async () => {
  for (const file of clusterFiles) write(file);
  write('kubeconfig', 'server: https://127.0.0.1:7443\nuser: kubernetes-admin\n');
  await purge();
  expect(existsSync(home)).toBe(false);
});

test("a purge removes only the cluster's files from a shared directory", async () => {
  const kept = ['thesis.tex', 'bin/backup', 'cache/photos/1.jpg', 'sandbox/notes.txt'];
  for (const file of [...clusterFiles, ...kept]) write(file);
  write('kubeconfig', 'server: https://k8s.example.com:6443\nuser: kubernetes-admin\n');
  await purge();
  const files = readdirSync(home, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  expect(files.map((entry) => path.relative(home, path.join(entry.parentPath, entry.name))).sort()).toEqual(
    [...kept, 'kubeconfig'].sort(),
  );
});

test("the user's directories are neither written to nor removed, whatever they contain", async () => {
  write('bin/docker', 'my own');
  write('sandbox/nodes/1', 'a measurement');
  for (const folder of ['bin', 'sandbox'] as const)
    await expect(claimDirectories(home, 'cache', folder === 'sandbox' ? 'sandbox' : folder)).rejects.toMatchObject({
      message: expect.stringContaining(`${home}/${folder} contains files that do not belong to the cluster`) as string,
    });
  await purge();
  expect(readFileSync(path.join(home, 'bin/docker'), 'utf8')).toBe('my own');
  expect(existsSync(path.join(home, 'sandbox/nodes/1'))).toBe(true);
});

test('kubeconfigs that "up" wrote are distinguished from those of other clusters', () => {
  const admin = (server: string): string => `clusters: [a]\n    server: ${server}\nuser: kubernetes-admin\n`;
  expect(isOwnKubeconfig(admin('https://127.0.0.1:6443'))).toBe(true);
  expect(isOwnKubeconfig(admin('https://192.168.1.10:6443'), 'https://192.168.1.10:6443')).toBe(true);
  expect(isOwnKubeconfig(admin('https://192.168.1.10:6443'))).toBe(false);
  expect(isOwnKubeconfig('    server: https://127.0.0.1:32771\nuser: minikube\n')).toBe(false);
});
