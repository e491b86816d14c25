import { spawnSync } from 'node:child_process';
import { chownSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { version } from '../../../package.json';
import { defaultGitVersion } from '../../../pkg/base/kubernetes-version.ts';
import { rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { withContext } from '../../../pkg/cluster/contexts/kubeconfig-text.ts';

const root = temporaryDirectory('cli-');
const [home, state] = [path.join(root, 'home'), path.join(root, 'state')];
const start = path.join(__dirname, '../../../dist/coxswain/start.cjs');

function bash(script: string, variables: Readonly<Record<string, string>> = {}) {
  const env = { HOME: home, XDG_STATE_HOME: state, PATH: `${root}:${process.env['PATH']}`, ...variables };
  const { status, stdout, stderr } = spawnSync('bash', ['-c', script], { env, cwd: root, encoding: 'utf8' });
  return { status, stdout, stderr };
}

/** Writes the state directory of a stopped cluster. */
function stoppedCluster(name: string): void {
  const directory = path.join(state, 'coxswain/clusters', name);
  const names = { context: 'kubernetes-admin@kubernetes', cluster: 'kubernetes', user: 'kubernetes-admin' };
  const entries = { names, cluster: { server: 'https://127.0.0.1:1' }, user: { token: name } };
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, 'kubeconfig'), withContext('', entries, true));
  const record = { version: 1, spec: { driver: 'lab', apiPort: 1 }, isComplete: true };
  writeFileSync(path.join(directory, 'coxswain-cluster.json'), JSON.stringify(record));
}

beforeAll(() => {
  mkdirSync(home);
  symlinkSync(start, path.join(root, 'coxswain'));
  for (const name of ['dev', 'test', 'third']) stoppedCluster(name);
});

test('the version names Coxswain and Kubernetes', () => {
  expect(bash('coxswain --version').stdout).toContain(`coxswain ${version} (Kubernetes ${defaultGitVersion},`);
});

test.each([
  ['get clusters', 2, 'Did you mean "coxswain list"?'],
  ['create cluster --name dev', 1, 'a cluster named "dev" already exists'],
  ['create --quick --arg etcd:--snapshot-count=1', 2, 'needs a cluster without --quick'],
  ['status', 1, 'select the cluster with --name=dev or --name=test or --name=third'],
  ['cluster down', 2, 'unknown command "cluster"'],
  ['kubectl get pods', 2, 'you have several clusters'],
])('"coxswain %s" fails with code %d and creates nothing', (words, status, message) => {
  expect(bash(`coxswain ${words}`)).toMatchObject({ status, stderr: expect.stringContaining(message) as string });
  expect(readdirSync(path.join(state, 'coxswain/clusters'))).toEqual(['dev', 'test', 'third']);
});

test('bash completes the names of clusters', () => {
  const script =
    'source <(coxswain completion bash); COMP_WORDS=(coxswain stop t) COMP_CWORD=2; _coxswain; echo "${COMPREPLY[@]}"';
  expect(bash(script).stdout).toBe('test third\n');
});

test('concurrent commands all add their contexts', () => {
  bash('for name in dev test third; do coxswain kubeconfig $name --merge & done; wait');
  expect(readFileSync(path.join(home, '.kube/config'), 'utf8').match(/token: \w+/g)).toHaveLength(3);
});

testWith(rootUser)('under sudo, the user who typed the command owns their new kubeconfig', () => {
  const own = path.join(root, 'user');
  mkdirSync(own);
  chownSync(own, 1234, 1234);
  const sudo = { SUDO_USER: 'user', SUDO_UID: '1234', SUDO_GID: '1234', SUDO_HOME: own };
  bash('coxswain kubeconfig dev --merge', { ...sudo, SUDO_COMMAND: '/bin/bash' });
  expect(readdirSync(own)).toEqual([]);
  for (const name of ['dev', 'test'])
    bash(`coxswain kubeconfig ${name} --merge`, { ...sudo, SUDO_COMMAND: 'coxswain' });
  expect(['.kube', '.kube/config'].map((name) => statSync(path.join(own, name)).uid)).toEqual([1234, 1234]);
  expect(statSync(path.join(home, '.kube/config')).uid).toBe(0);
});
