import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { silentLogger } from '../../pkg/base/log.ts';
import { CgroupTree } from '../../pkg/kubelet/cgroups/cgroup-tree.ts';
import {
  curl,
  driver,
  eventually,
  json,
  kubectl,
  clusterNode,
  stateDirectory,
  tryKubectl,
} from '../e2e/cluster/cluster.ts';

/**
 * Measures how long a cluster and an application in it take to start, both new and from a saved file, and the
 * resources of each process, similar to minikube's time-to-k8s. IDLE=0 skips the idle cluster.
 */

/** For CHECKOUT, the Makefile selects the state directory of another built checkout. */
const checkout = path.dirname(stateDirectory);

interface Row {
  readonly what: string;
  readonly seconds: number;
}

const write = (text: string): void => {
  process.stdout.write(text);
};

function cluster(command: string, ...args: readonly string[]): void {
  const port = process.env['PORT'];
  // A saved file determines the cluster's type.
  const isNew = args.length === 0;
  const flags =
    command === 'up'
      ? [
          ...(port === undefined ? [] : [`--api-port=${port}`]),
          ...(!isNew || process.env['ALL_IN_ONE'] === undefined ? [] : ['--all-in-one']),
          ...(!isNew || process.env['QUICK'] === undefined ? [] : ['--quick', '--workers=2']),
        ]
      : [];
  const { status } = spawnSync(process.execPath, ['dist/coxswain/start.cjs', 'cluster', command, ...args, ...flags], {
    cwd: checkout,
    stdio: command === 'up' ? 'inherit' : 'ignore',
  });
  if (status !== 0) throw new Error(`"coxswain cluster ${command}" failed`);
}

const cgroups = new CgroupTree({ logger: silentLogger });

/** Returns the CPU seconds of the whole cluster, from its cgroup. */
async function clusterCpuSeconds(): Promise<number> {
  const name = readFileSync(path.join(stateDirectory, 'lab/cgroup'), 'utf8').trim();
  return (await cgroups.usage(`/${name}`)).cpuNs / 1e9;
}

/** Deploys an application and waits until it responds through its Service. */
async function startApp(): Promise<void> {
  await kubectl('create', 'deployment', 'bench', '--image=nginx:1.22.1');
  await kubectl('expose', 'deployment', 'bench', '--port=80');
  const { spec } = await json<{ readonly spec: { readonly clusterIP: string } }>('get', 'service', 'bench');
  await eventually(
    'the app responds',
    () => curl('w1-k8s', `http://${spec.clusterIP}/`),
    (answer) => answer.stdout.includes('Welcome to nginx!'),
  );
}

async function waitForName(): Promise<void> {
  await eventually(
    'the app responds at its DNS name',
    () => tryKubectl(['exec', 'deployment/bench', '--', 'wget', '-qO-', 'http://bench/']),
    (answer) => answer.stdout.includes('Welcome to nginx!'),
  );
}

/** Restores the cluster with the application from `file`, and reports when the application responds. */
async function measureRestore(file: string): Promise<void> {
  const startMs = performance.now();
  cluster('up', `--from=${file}`);
  await waitForName();
  write(`\n${'app responds after a restore'.padEnd(32)} ${((performance.now() - startMs) / 1000).toFixed(2)} s\n`);
  write(`${'CPU until then'.padEnd(32)} ${(await clusterCpuSeconds()).toFixed(2)} s\n`);
}

interface Process {
  readonly node: string;
  readonly name: string;
  readonly rssMb: number;
  /** The proportional set size, which divides shared memory between processes. */
  readonly ownMb: number;
  readonly cpuSeconds: number;
}

/** Returns the RSS and CPU time of all Coxswain processes on the nodes. */
async function processes(): Promise<readonly Process[]> {
  const script =
    'for p in /proc/[0-9]*; do [ -r $p/smaps_rollup ] || continue; c=$(tr "\\0" " " < $p/cmdline); echo "$(awk "/^(Rss|Pss):/ {printf \\$2 \\" \\"}" $p/smaps_rollup)$(awk "{print \\$14 + \\$15}" $p/stat) $c"; done 2>/dev/null';
  const rows = await Promise.all(
    driver.nodes().map(async (node) => {
      const { stdout } = await clusterNode(node.name).exec(['sh', '-c', script]);
      return stdout.split('\n').flatMap((line): Process[] => {
        const match = /^(\d+) (\d+) (\d+) .*?\.cjs (\S+)(?:.*--name=(etcd-\d))?/.exec(line);
        if (match === null) return [];
        return [
          {
            node: node.name,
            name: match[5] ?? match[4] ?? '',
            rssMb: Number(match[1]) / 1024,
            ownMb: Number(match[2]) / 1024,
            cpuSeconds: Number(match[3]) / 100,
          },
        ];
      });
    }),
  );
  return rows.flat();
}

async function measureIdle(): Promise<void> {
  await kubectl('delete', 'deployment,service', 'bench');
  write('\nidle for a minute and a half ...\n\n');
  // Waits until compilation and garbage collection after start-up have finished.
  await delay(60_000);
  const cpuBefore = await clusterCpuSeconds();
  await delay(30_000);
  const idleShare = ((await clusterCpuSeconds()) - cpuBefore) / 30;
  const columns = (name: string, ...numbers: readonly (string | number)[]): void => {
    const cells = numbers.map((cell) => (typeof cell === 'string' ? cell : cell.toFixed(1)).padStart(8));
    write(`${name.padEnd(36)} ${cells.join(' ')}\n`);
  };
  columns('process', 'RSS MB', 'PSS MB', 'CPU s');
  const found = await processes();
  for (const { node, name, rssMb, ownMb, cpuSeconds: used } of [...found].sort((a, b) => b.rssMb - a.rssMb))
    columns(`${node} ${name}`, rssMb, ownMb, used);
  const sum = (value: (row: Process) => number): number => found.reduce((total, row) => total + value(row), 0);
  columns(
    'together',
    sum(({ rssMb }) => rssMb),
    sum(({ ownMb }) => ownMb),
    sum(({ cpuSeconds: used }) => used),
  );
  write(`\n${'CPU of the whole idle cluster'.padEnd(32)} ${(idleShare * 100).toFixed(1)} % of one core\n`);
}

async function main(): Promise<void> {
  cluster('images');
  cluster('down');
  const startMs = performance.now();
  const since = (): number => (performance.now() - startMs) / 1000;
  cluster('up');
  const rows: Row[] = [{ what: 'command returns', seconds: since() }];
  await startApp();
  rows.push({ what: 'app running', seconds: since() });
  await waitForName();
  rows.push({ what: 'app responds at its DNS name', seconds: since() });
  const cpuSeconds = await clusterCpuSeconds();
  const started = await processes();
  write('\n');
  for (const { what, seconds } of rows) write(`${what.padEnd(32)} ${seconds.toFixed(2)} s\n`);
  write(`${'CPU until the app ran'.padEnd(32)} ${cpuSeconds.toFixed(2)} s\n`);
  for (const { node, name, cpuSeconds: used } of [...started].sort((a, b) => b.cpuSeconds - a.cpuSeconds))
    write(`${`  ${node} ${name}`.padEnd(32)} ${used.toFixed(2)} s\n`);
  const saved = path.join(stateDirectory, 'bench.tar');
  cluster('save', saved);
  if (process.env['IDLE'] !== '0') await measureIdle();
  cluster('down');
  await measureRestore(saved);
  cluster('down');
  rmSync(saved);
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? err.message : String(err)}\n`);
  process.exit(1);
});
