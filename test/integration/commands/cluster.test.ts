import { spawnSync } from 'node:child_process';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

function cluster(...words: readonly string[]): string {
  const program = path.join(__dirname, '../../../dist/coxswain/start.cjs');
  const { stdout, stderr } = spawnSync(process.execPath, [program, 'cluster', ...words]);
  return `${stdout.toString()}${stderr.toString()}`;
}

test('--help describes each command and omits internal flags', () => {
  const help = cluster('--help');
  const listed = help.split('\nOptions:')[0]?.match(/^ {2}[a-z-]+ {2,}\S.*$/gm) ?? [];
  expect(listed.map((line) => line.trim().split(' ')[0])).toEqual(
    'up upgrade demo save reset fork stop down disconnect connect status exec images node-image'.split(' '),
  );
  expect(help).not.toMatch(/--target|--registry-key|file descriptor/);
  expect(cluster('ups')).toContain('unknown command "ups"; available commands:\n  up ');
});

test.each(['disconnect', 'cut'])('"%s" needs the name of a running node', (command) => {
  expect(cluster(command)).toContain(`${command}: specify a node, for example "${command} m-k8s"`);
  const empty = temporaryDirectory('cluster-disconnect-');
  const paths = ['--state-dir', empty, '--deploy-dir', path.join(__dirname, '../../../deploy')];
  expect(cluster(command, 'm-k8s', '--driver=lab', ...paths)).toContain('the node m-k8s is not running');
});

test("exec passes the command's flags through and parses its own", () => {
  const nowhere = path.join(tmpdir(), 'no-such-cluster');
  expect(cluster('exec', 'm-k8s', `--state-dir=${nowhere}`, 'crictl', 'ps', '-q')).toContain(
    `run "coxswain cluster up --state-dir=${nowhere}"`,
  );
});
