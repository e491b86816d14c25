import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isClusterUp, kubeconfig, repository } from '../../e2e/cluster/cluster.ts';
import { BenchPods } from './pods.ts';
import { kubeletUse, nodeCpuMs, nodeRoot, type ProcessUse } from './processes.ts';
import { RuntimeCopies } from './runtime-copies.ts';

/**
 * Measures the kubelet's overhead over the container runtime. It compares the time from binding to Running with the
 * same CRI calls made directly, for single pods and for bursts. It then measures the kubelet's memory and CPU time,
 * idle and with many pods. Uses the running cluster, or starts one. BENCH_STARTS (50), BENCH_TOGETHER (30), BENCH_PODS
 * (100), BENCH_SECONDS (30) and BENCH_IMAGE configure it.
 */

const size = (name: string, usual: number): number => Number(process.env[name] ?? usual);
const starts = size('BENCH_STARTS', 50);
const together = size('BENCH_TOGETHER', 30);
const held = size('BENCH_PODS', 100);
const idleSeconds = size('BENCH_SECONDS', 30);
const image = process.env['BENCH_IMAGE'] ?? 'busybox:latest';
const node = 'w1-k8s';
const write = (text: string): void => {
  process.stdout.write(text);
};

/** Wall-clock time, and the CPU time of the whole node, which hardly depends on other load. */
interface Cost {
  readonly ms: number;
  readonly cpuMs: number;
}

async function costOf(work: () => Promise<number | void>): Promise<Cost> {
  const [startMs, startCpuMs] = [performance.now(), nodeCpuMs(node)];
  const ms = (await work()) ?? performance.now() - startMs;
  return { ms, cpuMs: nodeCpuMs(node) - startCpuMs };
}

function quantile(values: readonly number[], part: number): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length * part)] ?? NaN;
}

function row(what: string, kubelet: readonly number[], runtime: readonly number[], part: number): void {
  const [ours, floor] = [quantile(kubelet, part), quantile(runtime, part)];
  const cells = [ours.toFixed(0), floor.toFixed(0), (ours - floor).toFixed(0), (ours / floor).toFixed(2)];
  write(`${what.padEnd(44)}${cells.map((cell) => cell.padStart(10)).join('')}\n`);
}

function cluster(command: 'create' | 'delete'): void {
  const port = process.env['PORT'];
  const flags =
    command === 'create'
      ? ['--reuse', '--preset=tutorial', '--workers=1', ...(port === undefined ? [] : [`--api-port=${port}`])]
      : [];
  const { status } = spawnSync(
    process.execPath,
    ['dist/coxswain/start.cjs', command, '--state-dir=.coxswain', ...flags],
    {
      cwd: repository,
      stdio: 'inherit',
    },
  );
  if (status !== 0) throw new Error(`"coxswain ${command}" failed`);
}

async function compareStarts(pods: BenchPods, copies: RuntimeCopies, use: () => ProcessUse): Promise<void> {
  const [kubelet, runtime]: [Cost[], Cost[]] = [[], []];
  let kubeletCpuMs = 0;
  for (let n = 0; n < starts; n++) {
    const name = `bench-${n}`;
    await pods.create(name);
    const before = use().cpuMs;
    kubelet.push(await costOf(() => pods.start(name)));
    kubeletCpuMs += use().cpuMs - before;
    await pods.delete([name]);
    runtime.push(await costOf(() => copies.start()));
    await copies.removeAll();
  }
  const of = (costs: readonly Cost[], key: keyof Cost): readonly number[] => costs.map((cost) => cost[key]);
  row(`one pod, median of ${starts}: ms`, of(kubelet, 'ms'), of(runtime, 'ms'), 0.5);
  row('  90th percentile: ms', of(kubelet, 'ms'), of(runtime, 'ms'), 0.9);
  row('  CPU time of the node, median: ms', of(kubelet, 'cpuMs'), of(runtime, 'cpuMs'), 0.5);
  write(`${'  CPU time of the kubelet, mean: ms'.padEnd(44)}${(kubeletCpuMs / starts).toFixed(0).padStart(10)}\n`);

  const names = Array.from({ length: together }, (_, n) => `together-${n}`);
  await Promise.all(names.map(async (name) => pods.create(name)));
  const all = await costOf(async () => Math.max(...(await Promise.all(names.map(async (name) => pods.start(name))))));
  await pods.delete(names);
  const alone = await costOf(async () => void (await Promise.all(names.map(async () => copies.start()))));
  await copies.removeAll();
  row(`${together} pods together, the last one runs: ms`, [all.ms], [alone.ms], 0.5);
  row('  CPU time of the node: ms', [all.cpuMs], [alone.cpuMs], 0.5);
}

async function measureRest(what: string, use: () => ProcessUse): Promise<void> {
  const before = use();
  await delay(idleSeconds * 1000);
  const after = use();
  const percent = (after.cpuMs - before.cpuMs) / (idleSeconds * 10);
  write(`${what.padEnd(44)}${after.residentMb.toFixed(0).padStart(10)}${percent.toFixed(1).padStart(10)}\n`);
}

async function main(): Promise<void> {
  const isOwn = !isClusterUp();
  if (isOwn) cluster('create');
  const pods = new BenchPods(kubeconfig, node, image);
  try {
    const use = kubeletUse(node);
    write(`\n${'the kubelet at rest'.padEnd(44)}${'RSS, MB'.padStart(10)}${'CPU, %'.padStart(10)}\n`);
    await measureRest('  no benchmark pods', use);
    await pods.create('original');
    await pods.start('original');
    const endpoint = path.join(nodeRoot(node), 'run/containerd/containerd.sock');
    const copies = await RuntimeCopies.of(endpoint, pods.get('original')?.metadata.uid ?? '');
    const columns = ['kubelet', 'runtime', 'more', 'ratio'].map((name) => name.padStart(10)).join('');
    write(`\n${'a pod starts'.padEnd(44)}${columns}\n`);
    await compareStarts(pods, copies, use);
    copies.close();
    write(`\n${'the kubelet at rest'.padEnd(44)}${'RSS, MB'.padStart(10)}${'CPU, %'.padStart(10)}\n`);
    await measureRest('  after these starts', use);
    const names = Array.from({ length: held }, (_, n) => `held-${n}`);
    await Promise.all(names.map(async (name) => pods.create(name)));
    await Promise.all(names.map(async (name) => pods.start(name)));
    await measureRest(`  with ${held} pods`, use);
    await pods.delete([...names, 'original']);
  } finally {
    pods.close();
    if (isOwn) cluster('delete');
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
