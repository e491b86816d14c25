import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { stateFiles } from '../../../pkg/cluster/model/state/layout.ts';
import { TiltCluster } from '../../../pkg/cluster/contexts/tilt-cluster.ts';

const kubeconfig = (context: string): string => `current-context: ${context}
contexts: [{name: own, context: {cluster: own}}, {name: other, context: {cluster: other}}]
clusters:
- {name: own, cluster: {server: 'https://127.0.0.1:1'}}
- {name: other, cluster: {server: 'https://127.0.0.1:2'}}
`;

let directory: string;
let tilt: TiltCluster;
const children: ChildProcess[] = [];
const file = (name: string): string => path.join(directory, name);
const isThisCluster = (): boolean => tilt.isThisCluster(file('socket'));

beforeEach(() => {
  directory = temporaryDirectory('tilt-cluster-');
  writeFileSync(stateFiles.connection.pathIn(directory), kubeconfig('own'));
  writeFileSync(file('config'), kubeconfig('own'));
  writeFileSync(file('elsewhere'), kubeconfig('other'));
  writeFileSync(file('socket'), '');
  tilt = new TiltCluster(directory, { KUBECONFIG: file('config') });
});
afterEach(() => children.splice(0).forEach((child) => child.kill()));

async function startClient(program: string, env: object, ...args: readonly string[]): Promise<void> {
  symlinkSync('/bin/sh', file(program));
  const child = spawn(file(program), ['-c', 'echo; read line', ...args], {
    cwd: directory,
    env: { DOCKER_HOST: `unix://${file('socket')}`, KUBECONFIG: 'config', ...env },
  });
  children.push(child);
  await once(child.stdout, 'data');
}

test('without a visible client, the current context decides', () => {
  expect(isThisCluster()).toBe(true);
  writeFileSync(file('config'), kubeconfig('other'));
  expect(isThisCluster()).toBe(false);
});

test.each([
  ['tilt', {}, ['--context', 'other'], false],
  ['tilt', { KUBECONFIG: 'elsewhere' }, [], false],
  ['tilt', { KUBECONFIG: 'elsewhere' }, ['--context=own'], true],
  ['tilt', { KUBECONFIG: 'elsewhere', DOCKER_HOST: 'unix:///absent' }, [], true],
  ['docker', { KUBECONFIG: 'elsewhere' }, ['push', 'app'], false],
])('%s with %j and %j deploys to this cluster: %s', async (program, env, args, expected) => {
  await startClient(program, env, ...args);
  expect(isThisCluster()).toBe(expected);
});

test('a running Tilt keeps its cluster when the current context changes', async () => {
  await startClient('tilt', {});
  expect(isThisCluster()).toBe(true);
  writeFileSync(file('config'), kubeconfig('other'));
  expect(isThisCluster()).toBe(true);
});
