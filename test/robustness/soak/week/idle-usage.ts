import { readlinkSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { must } from '../../../../pkg/base/assert.ts';
import { attempt } from '../../../../pkg/base/errors.ts';
import { allPids, readValue } from '../../../../pkg/cluster/host/proc.ts';
import { runCommand } from '../../../../pkg/cluster/host/run-command.ts';
import { sandboxPid } from '../../../../pkg/cluster/host/sandbox-process.ts';
import { sandboxOf } from '../../../../pkg/cluster/model/state/layout.ts';
import { median } from '../../../support/median.ts';
import type { TestCluster } from '../../../support/test-cluster.ts';

/** What a cluster costs its host while the user does nothing. */
export interface IdleUsage {
  readonly diskMb: number;
  readonly memoryMb: number;
  readonly cpuMillicores: number;
  readonly processes: number;
}

const cpuWindowMs = 2000;
const cpuWindows = 5;
/** The unit of the CPU times in /proc. */
const tickMs = 10;

const userNamespaceOf = (pid: number): string | undefined => attempt(() => readlinkSync(`/proc/${pid}/ns/user`));

/** A rootless cluster has one user namespace, which holds its nodes, their pods and the port forwarder. */
function processesOf({ stateDirectory }: TestCluster): readonly number[] {
  const namespace = userNamespaceOf(must(sandboxPid(sandboxOf(stateDirectory)), 'the cluster is running'));
  return allPids().filter((pid) => userNamespaceOf(pid) === namespace);
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Includes the children that have exited. */
function cpuTimeMs(pid: number): number {
  const fields = readValue(`/proc/${pid}/stat`)
    .replace(/^.*\) /, '')
    .split(' ');
  return sum(fields.slice(11, 15).map(Number)) * tickMs;
}

function memoryMb(pid: number): number {
  return Number(/^RssAnon:\s*(\d+)/m.exec(readValue(`/proc/${pid}/status`))?.[1] ?? 0) / 1024;
}

/** Returns the median of several windows, because the first ones include the end of the last command's work. */
async function cpuMillicores(cluster: TestCluster): Promise<number> {
  const windows: number[] = [];
  while (windows.length < cpuWindows) {
    const beforeMs = sum(processesOf(cluster).map(cpuTimeMs));
    await delay(cpuWindowMs);
    windows.push(((sum(processesOf(cluster).map(cpuTimeMs)) - beforeMs) * 1000) / cpuWindowMs);
  }
  return median(windows);
}

/** Only root of the cluster's user namespace can read the files of all containers. */
async function diskMb(cluster: TestCluster): Promise<number> {
  const sandbox = must(sandboxPid(sandboxOf(cluster.stateDirectory)), 'the cluster is running');
  const asOwner = process.getuid?.() === 0 ? [] : ['--user', '--preserve-credentials'];
  // du fails if a file disappears meanwhile, but still prints the total.
  const { stdout, stderr } = await runCommand('nsenter', [
    `--target=${sandbox}`,
    ...asOwner,
    'du',
    '-sxm',
    cluster.home,
  ]);
  const megabytes = Number.parseInt(stdout);
  if (Number.isNaN(megabytes)) throw new Error(`cannot measure the disk: ${stderr}`);
  return megabytes;
}

export async function idleUsage(cluster: TestCluster): Promise<IdleUsage> {
  const cpu = await cpuMillicores(cluster);
  const pids = processesOf(cluster);
  return {
    diskMb: await diskMb(cluster),
    memoryMb: sum(pids.map(memoryMb)),
    cpuMillicores: cpu,
    processes: pids.length,
  };
}
