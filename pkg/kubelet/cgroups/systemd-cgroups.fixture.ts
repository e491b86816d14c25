import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { CommandShell } from '../contracts/command-shell.ts';
import { CgroupTree } from './cgroup-tree.ts';
import { SystemdCgroups } from './systemd-cgroups.ts';
import { SystemdUnits } from './systemd-units.ts';

/**
 * Runs in the sandbox of `systemd-cgroups.test.ts`. Creates, updates and removes a pod cgroup, and logs
 * what systemd reports.
 */
const log = process.argv[2] as string;
const write = (line: string): void => appendFileSync(log, `${line}\n`);
const root = '/sys/fs/cgroup';
const pod = '/kubepods/burstable/podab-12';
const slice = 'kubepods-burstable-podab_12.slice';
const directory = `/kubepods.slice/kubepods-burstable.slice/${slice}`;

function property(name: 'ActiveState' | 'CPUQuotaPerSecUSec' | 'TasksMax'): string {
  const service = 'org.freedesktop.systemd1';
  const busctl = (...words: readonly string[]): string => execFileSync('busctl', words).toString().trim();
  const found = busctl('call', service, '/org/freedesktop/systemd1', `${service}.Manager`, 'GetUnit', 's', slice);
  const object = found.replace(/^o "(.*)"$/, '$1');
  return busctl('get-property', service, object, `${service}.${name === 'ActiveState' ? 'Unit' : 'Slice'}`, name);
}

async function main(): Promise<void> {
  // The host's own mounts are hidden underneath.
  const mountinfo = readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .filter((line) => line.includes(` ${root} `) && line.includes(' - cgroup2 '))
    .join('\n');
  const tree = new CgroupTree({ logger: silentLogger, mountinfo });
  const cgroups = new SystemdCgroups(tree, new SystemdUnits(new CommandShell()), new SystemClock());
  for (const name of ['/kubepods', '/kubepods/burstable']) await cgroups.ensure(name, { cpuShares: 2 });
  await cgroups.ensure(pod, { cpuQuotaUs: 25_000, cpuPeriodUs: 100_000, pidsMax: 7 });
  write(`made ${existsSync(`${root}${directory}`)} ${property('ActiveState')}`);
  write(`${property('CPUQuotaPerSecUSec')}, ${property('TasksMax')}`);
  await cgroups.ensure(pod, { pidsMax: 9 });
  write(`changed ${property('TasksMax')}`);
  write(`pods ${(await cgroups.children('/kubepods/burstable')).join()}`);
  write(`removed ${await cgroups.remove(pod)} ${existsSync(`${root}${directory}`)}`);
}
void main().catch((err: unknown) => write(String(err)));
