import { spawnSync } from 'node:child_process';
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { shellQuote } from '../../pkg/base/persistent-shell.ts';
import { tools35 } from '../../cmd/etcd/test-tools.ts';
import { bundledBinary } from '../../pkg/base/testing/bundled-binary.ts';
import { blockOf } from './page-blocks.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'pages-'));
const canRun = process.getuid?.() === 0 && tools35.present;

beforeAll(() => {
  if (!canRun) return;
  const program = path.join(folder, 'coxswain');
  writeFileSync(
    program,
    `#!/bin/sh\nexec ${[process.execPath, bundledBinary('coxswain')].map(shellQuote).join(' ')} "$@"\n`,
  );
  chmodSync(program, 0o755);
}, 60_000);
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs commands where the ports and folders that pages name are free: with a network and a /var/lib of their own. */
function runAlone(commands: string): string {
  const script = `ip link set lo up; mount -t tmpfs t /var/lib; mkdir /var/lib/here; cd /var/lib/here
export PATH=${shellQuote(folder)}:${shellQuote(path.dirname(tools35.etcdctl))}:$PATH
${commands}`;
  const flags = ['-m', '-n', '-p', '-f', '--kill-child', '--mount-proc', 'bash', '-euo', 'pipefail', '-c', script];
  const { status, stdout, stderr } = spawnSync('unshare', flags, { encoding: 'utf8', timeout: 100_000 });
  if (status !== 0) throw new Error(`the commands ended with ${status}: ${stdout}${stderr}`);
  return stdout;
}

const test35 = canRun ? test : test.skip;

test35("cmd/etcd's command starts one member of three (needs root and etcd 3.5)", () => {
  const command = blockOf('cmd/etcd/README.md', 'coxswain etcd');
  const at = command.indexOf('--initial-cluster ');
  const members = [1, 2, 3].map((n) =>
    n === 1
      ? command
      : `${command
          .slice(0, at)
          .replace('e1', `e${n}`)
          .replace('lib/etcd', `lib/etcd${n}`)
          .replaceAll(':23', `:2${n + 2}`)}${command.slice(at)}`,
  );
  const said = runAlone(`${members.map((member) => `${member.trimEnd()} 2> /dev/null &`).join('\n')}
until etcdctl endpoint health --cluster > health 2> /dev/null && test "$(wc -l < health)" = 3; do sleep 0.2; done; cat health`);
  expect(said.match(/ is healthy/g)).toHaveLength(3);
});

test35("cmd/etcdutl's commands save a snapshot and restore it (needs root and etcd 3.5)", () => {
  const said = runAlone(`coxswain etcd --data-dir first 2> /dev/null &
until etcdctl put a 1 2> /dev/null; do sleep 0.2; done
${blockOf('cmd/etcdutl/README.md', 'snapshot restore')}
ls /var/lib/etcd /var/lib/upstream`);
  expect(said).toMatch(/TOTAL SIZE[^]*\/var\/lib\/etcd:\nmember\n\n\/var\/lib\/upstream:\nmember\n/);
});
