import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

function cluster(...words: readonly string[]): string {
  const program = path.join(__dirname, '../../dist/coxswain/start.cjs');
  const { stdout, stderr } = spawnSync(process.execPath, [program, 'cluster', ...words]);
  return `${stdout.toString()}${stderr.toString()}`;
}

test('--help has a word on each command, and nothing that only a cluster itself calls', () => {
  const help = cluster('--help');
  const listed = help.split('\nOptions:')[0]?.match(/^ {2}[a-z-]+ {2,}\S.*$/gm) ?? [];
  expect(listed.map((line) => line.trim().split(' ')[0])).toEqual(
    'up upgrade demo save reset fork stop down cut connect status exec images node-image'.split(' '),
  );
  expect(help).not.toMatch(/--target|--registry-key|file descriptor/);
  expect(cluster('ups')).toContain('unknown command "ups"; there are:\n  up ');
});

test('cutting a machine off asks which one, and refuses where it cannot be done', () => {
  expect(cluster('cut')).toContain('cut: name a node, for example "cut m-k8s"');
  const empty = mkdtempSync(path.join(tmpdir(), 'cluster-cut-'));
  try {
    const places = ['--state-dir', empty, '--deploy-dir', path.join(__dirname, '../../deploy')];
    expect(cluster('cut', 'm-k8s', ...places)).toContain('the node m-k8s is not running');
  } finally {
    rmSync(empty, { recursive: true });
  }
});

test("exec passes a command's flags on, and keeps its own", () => {
  const nowhere = path.join(tmpdir(), 'no-such-cluster');
  expect(cluster('exec', 'm-k8s', `--state-dir=${nowhere}`, 'crictl', 'ps', '-q')).toContain(
    `run "coxswain cluster up --state-dir=${nowhere}"`,
  );
});
