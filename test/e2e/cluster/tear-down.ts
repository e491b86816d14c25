import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { driver, repository, stateDirectory } from './cluster.ts';

function output(program: string, ...args: readonly string[]): string {
  return spawnSync(program, [...args]).stdout.toString();
}

/** Returns the processes, mounts, cgroups, interfaces and listening ports that a deleted cluster left on the host. */
function leftovers(cgroup: string, port: number): readonly string[] {
  const sandboxRoot = `${stateDirectory}/sandbox`;
  const processes = output('ps', '-eo', 'pid,args')
    .split('\n')
    .filter((line) => line.includes(sandboxRoot) && !line.includes('ps -eo'));
  const mounts = output('cat', '/proc/self/mounts')
    .split('\n')
    .filter((line) => line.includes(stateDirectory));
  const cgroups = ['.', ...readdirSync('/sys/fs/cgroup')]
    .map((controller) => path.join('/sys/fs/cgroup', controller, cgroup))
    .filter((group) => cgroup !== '' && existsSync(group));
  const interfaces = output('ip', '-o', 'link')
    .split('\n')
    .filter((line) => /lab0|v-(m|w\d)-k8s|cni0/.test(line));
  const listening = output('ss', '-Hltn', `sport = :${port}`)
    .split('\n')
    .filter((line) => line !== '');
  return [...processes, ...mounts, ...cgroups, ...interfaces, ...listening];
}

export default function tearDown(): void {
  if (process.env['KEEP_CLUSTER'] === '1') return;
  const file = path.join(stateDirectory, 'sandbox', 'cgroup');
  const cgroup = existsSync(file) ? readFileSync(file, 'utf8').trim() : '';
  const port = driver.hostPort;
  const args = ['dist/coxswain.cjs', 'delete', `--state-dir=${stateDirectory}`];
  const { status } = spawnSync(process.execPath, args, {
    cwd: repository,
    stdio: 'inherit',
  });
  const left = leftovers(cgroup, port);
  if (status !== 0 || left.length > 0)
    throw new Error(`"make down" exited with code ${status} and left: ${left.join('; ') || 'nothing'}`);
}
