import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../pkg/base/testing/temporary-directory.ts';
import { nearbyKubeconfig } from './nearby-kubeconfig.ts';

let home: string;
let file: string;
const choose = (command: string, env = {}): string | undefined =>
  nearbyKubeconfig(command.split(' '), { env, home, workingDirectory: `${home}/clone/docs` });

beforeEach(() => {
  home = temporaryDirectory('home-');
  file = `${home}/clone/.coxswain/kubeconfig`;
  mkdirSync(`${home}/clone/.coxswain`, { recursive: true });
  writeFileSync(file, '', { mode: 0o600 });
});

test('uses the cluster of a clone only if nothing else is configured', () => {
  expect(choose('get pods')).toBe(file);
  expect(choose('get pods', { KUBECONFIG: 'missing' })).toBeUndefined();
  expect(choose('get pods -s http://localhost:8001')).toBeUndefined();
  expect(choose('config set-cluster other')).toBeUndefined();
  mkdirSync(`${home}/.kube`);
  writeFileSync(`${home}/.kube/config`, '');
  expect(choose('get pods')).toBeUndefined();
});

test('ignores a file that Git has checked out', () => {
  chmodSync(file, 0o644);
  expect(choose('get pods')).toBeUndefined();
});
