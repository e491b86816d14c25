import { execFileSync, spawnSync } from 'node:child_process';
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

test('former Make targets and variables run the same commands as the current ones, and are not in the help', () => {
  const make = (words: string): string =>
    execFileSync('make', words.split(' '), { cwd: path.join(__dirname, '../../..'), encoding: 'utf8' });
  const plan = (words: string): string => make(`--dry-run --no-print-directory ${words}`);
  const help = make('help-all');
  for (const [former, current] of Object.entries({
    cut: 'disconnect',
    page: 'dashboard',
    play: 'playground',
    oracle: 'test-replay',
    judge: 'test-decisions',
    'test-parity': 'test-decisions',
    sim: 'simulation',
    runtimes: 'test-cri',
    lab: 'test-cluster',
    tidy: 'structure',
    coverage: 'api-coverage',
  })) {
    expect(plan(former)).toBe(plan(current));
    expect([help.includes(`  ${former} `), help.includes(`  ${current} `)]).toEqual([false, true]);
  }
  for (const name of ['MACHINES', 'DRIVER']) expect(plan(`up ${name}=docker`)).toContain('cluster up --driver=docker');
});
