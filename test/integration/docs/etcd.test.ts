import { spawnSync } from 'node:child_process';
import { chmodSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { hostFeature, installed, rootNamespaces, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { tools35 } from '../etcd/test-tools.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { shellQuote } from '../../../pkg/base/shell/quote.ts';
import { blockOf } from '../../repository/docs/code-blocks.ts';

const directory = temporaryDirectory('docs-etcd-');

beforeAll(() => {
  const launcher = path.join(directory, 'coxswain');
  writeFileSync(
    launcher,
    `#!/bin/sh\nexec ${[process.execPath, bundledBinary('coxswain')].map(shellQuote).join(' ')} "$@"\n`,
  );
  chmodSync(launcher, 0o755);
}, 60_000);

/** Runs commands with a private network and /var/lib, so that the manual's ports and directories are free. */
function runIsolated(commands: string): string {
  const script = `ip link set lo up; mount -t tmpfs t /var/lib; mkdir /var/lib/here; cd /var/lib/here
export PATH=${shellQuote(directory)}:${shellQuote(path.dirname(tools35.etcdctl))}:$PATH
${commands}`;
  const flags = ['-m', '-n', '-p', '-f', '--kill-child', '--mount-proc', 'bash', '-euo', 'pipefail', '-c', script];
  const { status, stdout, stderr } = spawnSync('unshare', flags, { encoding: 'utf8', timeout: 100_000 });
  if (status !== 0) throw new Error(`the commands exited with ${status}: ${stdout}${stderr}`);
  return stdout;
}

const testWithEtcd = testWith(rootNamespaces, installed('ip'), hostFeature('etcd 3.5', tools35.present));

testWithEtcd('the etcd example starts one member of three', () => {
  const command = blockOf('docs/reference/etcd.md', 'coxswain etcd --name');
  const split = command.indexOf('--initial-cluster ');
  const members = [1, 2, 3].map((n) =>
    n === 1
      ? command
      : `${command
          .slice(0, split)
          .replace('e1', `e${n}`)
          .replace('lib/etcd', `lib/etcd${n}`)
          .replaceAll(':23', `:2${n + 2}`)}${command.slice(split)}`,
  );
  const output = runIsolated(`${members.map((member) => `${member.trimEnd()} 2> /dev/null &`).join('\n')}
until etcdctl endpoint health --cluster > health 2> /dev/null && test "$(wc -l < health)" = 3; do sleep 0.2; done; cat health`);
  expect(output.match(/ is healthy/g)).toHaveLength(3);
});

testWithEtcd('the backup example saves and restores a snapshot', () => {
  const output = runIsolated(`coxswain etcd --data-dir first 2> /dev/null &
until etcdctl put a 1 2> /dev/null; do sleep 0.2; done
${blockOf('docs/reference/etcd.md', 'snapshot restore')}
ls /var/lib/etcd /var/lib/upstream`);
  expect(output).toMatch(/TOTAL SIZE[^]*\/var\/lib\/etcd:\nmember\n\n\/var\/lib\/upstream:\nmember\n/);
});
