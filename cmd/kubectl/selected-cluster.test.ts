import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { stateFiles } from '../../pkg/cluster/model/state/layout.ts';
import { selectKubeconfig } from './selected-cluster.ts';

let home: string;
const select = (command: string, env = {}) => selectKubeconfig(command.split(' '), { HOME: home, ...env });
const choose = (command: string, env = {}): string | undefined => select(command, env).kubeconfig;

function write(file: string, text = ''): string {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text, { mode: 0o600 });
  return file;
}

/** Returns the cluster's kubeconfig. */
function addCluster(stateDirectory: string): string {
  write(stateFiles.record.pathIn(stateDirectory), '{');
  return write(stateFiles.connection.pathIn(stateDirectory));
}

const addNamed = (name: string): string => addCluster(`${home}/.local/state/coxswain/clusters/${name}`);

beforeEach(() => {
  home = temporaryDirectory('home-');
  jest.spyOn(process, 'cwd').mockReturnValue(`${home}/clone/docs`);
});
afterEach(() => jest.restoreAllMocks());

test('takes the only cluster unless something else is configured', () => {
  const file = addCluster(`${home}/clone/.coxswain`);
  expect(choose('get pods')).toBe(file);
  expect(choose('get pods', { KUBECONFIG: 'missing' })).toBeUndefined();
  expect(choose('get pods', { KUBERNETES_SERVICE_HOST: 'kubernetes' })).toBeUndefined();
  expect(choose('get pods -s http://localhost:8001')).toBeUndefined();
  write(`${home}/.kube/config`, 'current-context: ""\n');
  expect(choose('get pods')).toBe(file);
  write(`${home}/.kube/config`, 'current-context: production\n');
  expect(choose('get pods')).toBeUndefined();
});

test('ignores a file that Git has checked out', () => {
  chmodSync(addCluster(`${home}/clone/.coxswain`), 0o644);
  expect(choose('get pods')).toBeUndefined();
});

test('does not choose among several clusters', () => {
  addNamed('a');
  addNamed('b');
  expect(() => choose('get pods')).toThrow('--name=a or --name=b');
});

test('a cluster that is named wins over the current context', () => {
  const file = addNamed('a');
  write(`${home}/.kube/config`, 'current-context: production\n');
  expect(select('--name a get pods')).toEqual({ argv: ['get', 'pods'], kubeconfig: file });
  expect(choose(`get pods --state-dir=${path.dirname(file)}`)).toBe(file);
  expect(choose('get pods', { COXSWAIN_CLUSTER: 'a' })).toBe(file);
  expect(choose('get pods --context=production', { COXSWAIN_CLUSTER: 'a' })).toBeUndefined();
  expect(() => choose('get pods', { COXSWAIN_CLUSTER: 'gone' })).toThrow('the cluster "gone"');
  expect(() => choose('get pods --name=a --context=production')).toThrow('cannot be combined');
});

test("keeps the user's context, with its namespace, if that leads to the named cluster", () => {
  addNamed('a');
  write(`${home}/.kube/config`, 'current-context: coxswain-a\n');
  expect(choose('get pods --name=a')).toBeUndefined();
});

test.each(['expose deployment web --name=a', 'exec web -- app --name=a --state-dir=b'])(
  '"%s" names no cluster',
  (command) => {
    expect(select(command)).toEqual({ argv: command.split(' '), kubeconfig: undefined });
  },
);
