import { spawnSync } from 'node:child_process';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { launch } from '../../test/support/control-plane/launcher.ts';

let folder = '';
let bundle = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'start-script-'));
  bundle = path.join(folder, 'coxswain.cjs');
  const tell =
    'console.log(JSON.stringify([__filename, process.argv.slice(2), process.env.LD_PRELOAD ?? "", process.execArgv]))';
  writeFileSync(bundle, tell);
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

type Started = readonly [file: string, args: readonly string[], preload: string, flags: readonly string[]];

function start(name: string): Started {
  const [program = '', ...args] = launch(bundle, name, ['--flag=a b']);
  const { stdout } = spawnSync(program, args, { encoding: 'utf8' });
  return JSON.parse(stdout) as Started;
}

test('a command starts through start.cjs, or from the combined bundle if that is missing', () => {
  expect(start('etcd').slice(0, 3)).toEqual([bundle, ['etcd', '--flag=a b'], '']);
  mkdirSync(path.join(folder, 'coxswain'));
  copyFileSync(bundle, path.join(folder, 'coxswain/start.cjs'));
  expect(start('etcd').slice(0, 2)).toEqual([path.join(folder, 'coxswain/start.cjs'), ['etcd', '--flag=a b']]);
});

test('kube-apiserver has an allocator that returns memory', () => {
  const { stdout: machine } = spawnSync('uname', ['-m'], { encoding: 'utf8' });
  const library = `/usr/lib/${machine.trim()}-linux-gnu/libjemalloc.so.2`;
  if (!existsSync(library)) throw new Error(`${library} is missing: run "make deps"`);
  expect(start('kube-apiserver')[2]).toBe(library);
});

test('only components that may need the built-in CAs of Node.js load them', () => {
  const rows = ['etcd', 'kube-scheduler', 'kube-apiserver', 'cluster-dns'].map((name) => [
    name,
    start(name)[3].includes('--use-openssl-ca'),
  ]);
  expect(Object.fromEntries(rows)).toEqual({
    etcd: true,
    'kube-scheduler': true,
    'kube-apiserver': false,
    'cluster-dns': false,
  });
});
