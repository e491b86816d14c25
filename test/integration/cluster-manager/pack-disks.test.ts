import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, statSync } from 'node:fs';
import path from 'node:path';
import { installed, namespacesDriver, rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { rangesOf } from '../../../pkg/cluster/model/config/address-ranges.ts';
import { bootSandbox, cleanUpSandbox, killSandbox } from '../../../pkg/cluster/drivers/namespaces/boot.ts';
import { addToSandboxCgroup, freezerOf } from '../../../pkg/cluster/host/cgroups.ts';
import { packDisks } from '../../../pkg/cluster/saved/pack-disks.ts';
import { whilePaused } from '../../../pkg/cluster/saved/pause-sandbox.ts';
import { installScripts } from '../../../pkg/cluster/drivers/namespaces/node-programs.ts';
import { poll } from '../../../pkg/cluster/host/poll.ts';
import { sandboxCgroup, sandboxPathsOf } from '../../../pkg/cluster/host/sandbox-process.ts';

const repository = path.resolve(__dirname, '../../..');

testWith(
  rootUser,
  namespacesDriver,
  installed('tini-static'),
)('a copy of the disks is consistent, and the cluster resumes even if the copy is killed', async () => {
  const state = temporaryDirectory('copy disks ');
  const paths = sandboxPathsOf(state);
  const nodes = path.join(paths.root, 'nodes');
  mkdirSync(path.join(nodes, 'w1-k8s/srv'), { recursive: true });
  const size = (directory: string, name: string): number =>
    statSync(path.join(directory, 'w1-k8s/srv', name), { throwIfNoEntry: false })?.size ?? 0;
  const isWriting = (before = size(nodes, 'b')): Promise<unknown> => poll(() => size(nodes, 'b') > before, 60_000);
  await installScripts(paths, path.join(repository, 'deploy'));
  await bootSandbox(paths, { gateway: '192.168.1.1', ranges: rangesOf({}) });
  // It appends a byte to one file and then to the other, forever.
  const writer = spawn('bash', ['-c', 'while :; do echo >> a; echo >> b; done'], { cwd: `${nodes}/w1-k8s/srv` });
  try {
    const cgroup = sandboxCgroup(paths.root) ?? '';
    addToSandboxCgroup(cgroup, writer.pid ?? 0);
    for (const copy of ['1', '2', '3'].map((name) => path.join(state, name))) {
      expect(await isWriting()).toBe(true);
      mkdirSync(copy);
      const output = openSync(`${copy}.tar.gz`, 'w');
      const request = { root: paths.root, scratch: copy, output, compressor: 'gzip' };
      const { changes } = await whilePaused(paths, () => packDisks(request)).finally(() => closeSync(output));
      expect(changes).toEqual([]);
      execFileSync('tar', ['-C', copy, '--strip-components=1', '-xzf', `${copy}.tar.gz`]);
      expect(size(copy, 'b')).toBeGreaterThan(0);
      expect([0, 1]).toContain(size(copy, 'a') - size(copy, 'b'));
    }
    const pausing = spawn(process.execPath, ['test/support/sandbox.ts', 'pause', paths.root], {
      cwd: repository,
    });
    await once(pausing.stdout, 'data');
    expect(freezerOf(cgroup).isFrozen()).toBe(true);
    pausing.kill('SIGKILL');
    expect(await isWriting()).toBe(true);
  } finally {
    writer.kill('SIGKILL');
    await killSandbox(paths.root);
    await cleanUpSandbox(paths.root);
  }
});
