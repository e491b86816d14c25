import { readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { packageDirectory } from '../../../pkg/cluster/host/package-directory.ts';
import { mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { sandboxPathsOf } from '../../../pkg/cluster/host/sandbox-process.ts';
import { Toolbox } from '../../../pkg/cluster/host/toolbox.ts';
import { pathOnDisk } from '../../../pkg/cluster/model/state/node-disk.ts';
import { installScripts } from '../../../pkg/cluster/drivers/namespaces/node-programs.ts';
import { containerd, prepareBoot } from '../../../pkg/cluster/drivers/namespaces/services.ts';

function modesIn(directory: string): readonly string[] {
  const names = ['.', ...readdirSync(directory, { recursive: true, encoding: 'utf8' })];
  return [...new Set(names.map((name) => (statSync(path.join(directory, name)).mode & 0o777).toString(8)))].sort();
}

describe.each(['077', '002'])("with the caller's umask %s", (umask) => {
  const testOnLinux = testWith(installed('nsenter'));
  let previous: number;
  beforeEach(() => {
    previous = process.umask(umask);
  });
  afterEach(() => {
    process.umask(previous);
  });

  testOnLinux('all users of a node can read its scripts and /etc, and only root can change them', async () => {
    const paths = sandboxPathsOf(temporaryDirectory('umask-'));
    await installScripts(paths, path.join(packageDirectory(), 'deploy'));
    expect(modesIn(paths.bin)).toEqual(['755']);

    const disk = temporaryDirectory('disk-');
    const options = { sharedAddress: undefined, runtime: [containerd], hasCgroups: false };
    await prepareBoot(disk, { name: 'm-k8s', ip: '192.0.2.10', role: 'control-plane' }, options);
    expect(modesIn(pathOnDisk(disk, '/etc'))).toEqual(['644', '755']);
  });

  testOnLinux('commands that enter namespaces have the umask 022', async () => {
    const [program, ...args] = new Toolbox('/nonexistent').enter(process.pid, [], ['sh', '-c', 'umask']);
    expect(await mustRun(program, args)).toBe('0022\n');
  });
});
