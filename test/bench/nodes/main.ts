// Benchmarks a control plane with fake nodes and constant pod churn. Upstream's SLOs are a p99 request latency of one
// second and a p99 pod startup latency of five seconds.
//
// BENCH_NODES (100) lists the sizes through which the cluster grows, until two in a row miss an SLO. BENCH_PODS (30) is
// the number of pods per node. BENCH_CHURN (10) is the number of pods replaced per second at each size, and
// BENCH_SECONDS (60) is the duration of the churn. With BENCH_APISERVERS above 1, one of them is killed at the end.
// KUBE_APISERVER_BIN, KUBE_CONTROLLER_MANAGER_BIN, KUBE_SCHEDULER_BIN and ETCD_BIN add a run with those components, and
// BENCH_COXSWAIN=0 skips the run without them.
import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { createLogger } from '../../../pkg/base/create-logger.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { Ledger } from '../../soak/ledger.ts';
import { ledgerNames, verify, writeContinuously } from '../../soak/writes.ts';
import type { Usage } from '../api-rig.ts';
import { Load } from './load.ts';
import type { StartupLatency } from './pod-times.ts';
import { readRequestTimes, slowest, type RequestTimes } from './request-times.ts';
import { ScaleCluster, type Programs } from './scale-cluster.ts';

interface Settings {
  readonly nodeCounts: readonly number[];
  readonly podsPerNode: number;
  readonly apiServerCount: number;
  readonly churn: number;
  readonly seconds: number;
}

/** The time that the last replaced pods get to start. */
const settleMs = 5000;
/** The time that controllers get to finish their work, such as Events, after the cluster has grown. */
const quietMs = 15_000;
const sloSeconds = { podStartup: 5, request: 1 };
const progressMs = 30_000;
const progressNodes = 500;
const writers = 8;
const print = (line: string): void => void process.stdout.write(`${line}\n`);

function countsOf(variable: string, fallback: number): readonly number[] {
  const counts = (process.env[variable] ?? String(fallback)).split(',').map(Number);
  if (!counts.every((count) => Number.isInteger(count) && count > 0))
    throw new OptionError(`${variable} must be a positive integer`);
  return counts;
}

/** Returns the sets of components to measure, by name. */
function contenders(): ReadonlyMap<string, Programs> {
  const { ETCD_BIN, KUBE_APISERVER_BIN, KUBE_CONTROLLER_MANAGER_BIN, KUBE_SCHEDULER_BIN } = process.env;
  const given: Programs = {
    etcdProgram: ETCD_BIN,
    ...(KUBE_APISERVER_BIN !== undefined && { apiserverProgram: KUBE_APISERVER_BIN }),
    programs: {
      ...(KUBE_CONTROLLER_MANAGER_BIN !== undefined && { 'kube-controller-manager': KUBE_CONTROLLER_MANAGER_BIN }),
      ...(KUBE_SCHEDULER_BIN !== undefined && { 'kube-scheduler': KUBE_SCHEDULER_BIN }),
    },
  };
  const found = new Map<string, Programs>();
  if (process.env.BENCH_COXSWAIN !== '0') found.set('Coxswain', { etcdProgram: undefined });
  if ((ETCD_BIN ?? KUBE_APISERVER_BIN ?? KUBE_CONTROLLER_MANAGER_BIN ?? KUBE_SCHEDULER_BIN) !== undefined)
    found.set('The given binaries', given);
  if (found.size === 0) throw new OptionError('BENCH_COXSWAIN=0 needs other binaries, such as KUBE_APISERVER_BIN');
  return found;
}

/** Runs `phase`, and prints the CPU time that each component and the load generator used meanwhile. */
async function withCpuTime<T>(
  cluster: ScaleCluster,
  per: (ms: number, elapsedMs: number) => string,
  phase: () => Promise<T>,
): Promise<T> {
  const all = (): ReadonlyMap<string, Usage> => {
    const { user, system } = process.cpuUsage();
    const own = { cpuSeconds: (user + system) / 1e6, residentMb: process.memoryUsage.rss() / 2 ** 20 };
    return new Map([...cluster.usage(), ['fake nodes', own]]);
  };
  const [before, startMs] = [all(), performance.now()];
  const result = await phase();
  const elapsedMs = performance.now() - startMs;
  for (const [name, { cpuSeconds, residentMb }] of all()) {
    const cpu = per((cpuSeconds - (before.get(name)?.cpuSeconds ?? 0)) * 1000, elapsedMs);
    print(`    ${name.padEnd(26)}${cpu.padStart(20)}${residentMb.toFixed(0).padStart(8)} MB`);
  }
  return result;
}

const shareOfCore = (ms: number, elapsedMs: number): string => `${((100 * ms) / elapsedMs).toFixed(0)}% of a core`;

const startupText = ({ count, p50Seconds, p99Seconds }: StartupLatency): string =>
  `${count} pods started, p50 ${p50Seconds.toFixed(2)} s, p99 ${p99Seconds.toFixed(2)} s (SLO: ${sloSeconds.podStartup} s)`;

async function requestTimes({ apiServers }: ScaleCluster): Promise<RequestTimes> {
  const texts = await Promise.all([...apiServers.values()].map((client) => client.raw<string>('GET', '/metrics')));
  return readRequestTimes(texts.join('\n'));
}

async function register(load: Load, nodeCount: number): Promise<void> {
  const startMs = performance.now();
  await load.addNodes(nodeCount, (registered) => {
    if (registered % progressNodes === 0) print(`  ${registered} nodes have registered...`);
  });
  print(`  ${nodeCount} new nodes have registered after ${((performance.now() - startMs) / 1000).toFixed(0)} s`);
}

async function fill(load: Load, podCount: number): Promise<void> {
  const startMs = performance.now();
  let printedMs = startMs;
  await load.addPods(podCount, (running) => {
    if (performance.now() - printedMs < progressMs) return;
    printedMs = performance.now();
    print(`  ${running} pods run...`);
  });
  const seconds = (performance.now() - startMs) / 1000;
  print(`  ${podCount} new pods run after ${seconds.toFixed(0)} s (${(podCount / seconds).toFixed(0)} per second)`);
}

/** Returns true if both SLOs are met and no deletion fails. */
async function measureChurn(cluster: ScaleCluster, load: Load, { churn, seconds }: Settings): Promise<boolean> {
  const before = await requestTimes(cluster);
  const failed = await load.churn(churn, seconds);
  await delay(settleMs);
  const startup = load.times.take();
  print(`  ${churn} pods replaced per second: ${startupText(startup)}; ${failed} deletions failed`);
  const worst = slowest(before, await requestTimes(cluster));
  print(`  slowest requests: ${worst.kind}, p99 ${worst.seconds.toFixed(3)} s (SLO: ${sloSeconds.request} s)`);
  return failed === 0 && startup.p99Seconds < sloSeconds.podStartup && worst.seconds < sloSeconds.request;
}

/** Kills the API server that the controllers connected to first, during churn and writes. Throws if a write is lost. */
async function measureFailover(cluster: ScaleCluster, load: Load, { churn, seconds }: Settings): Promise<void> {
  const [ledger, stop] = [new Ledger(), new AbortController()];
  const writing = Array.from({ length: writers }, (_, writer) => {
    const names = ledgerNames.filter((_name, index) => index % writers === writer);
    return writeContinuously(cluster.connect(), ledger, stop.signal, names);
  });
  const killing = delay((seconds * 1000) / 3).then(() => cluster.killApiServer('kube-apiserver'));
  const [failed] = await Promise.all([load.churn(churn, seconds), killing]).finally(() => stop.abort());
  await Promise.all([...writing, delay(settleMs)]);
  const reader = cluster.connect();
  for (const name of ledgerNames) await verify(reader, ledger, name);
  print(`  with one API server killed: ${startupText(load.times.take())}; ${failed} deletions failed`);
  print(`  ${ledger.acknowledged} acknowledged writes, ${ledger.losses.length} lost`);
  if (ledger.losses.length > 0) throw new Error(`lost writes: ${ledger.losses.join('; ')}`);
}

async function grow(cluster: ScaleCluster, load: Load, nodeCount: number, podCount: number): Promise<void> {
  await withCpuTime(
    cluster,
    (ms) => `${(ms / nodeCount).toFixed(2)} ms per node`,
    () => register(load, nodeCount),
  );
  await withCpuTime(
    cluster,
    (ms) => `${(ms / podCount).toFixed(2)} ms per pod`,
    () => fill(load, podCount),
  );
  await delay(quietMs);
}

async function measureSizes(name: string, cluster: ScaleCluster, load: Load, settings: Settings): Promise<void> {
  let [current, misses] = [0, 0];
  for (const nodeCount of settings.nodeCounts) {
    print(`${name}, ${nodeCount} nodes:`);
    await grow(cluster, load, nodeCount - current, (nodeCount - current) * settings.podsPerNode);
    current = nodeCount;
    const holds = await withCpuTime(cluster, shareOfCore, () => measureChurn(cluster, load, settings));
    print(`  the SLOs are ${holds ? 'met' : 'missed'}`);
    misses = holds ? 0 : misses + 1;
    if (misses === 2) return;
  }
}

async function measure(name: string, programs: Programs, settings: Settings): Promise<void> {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: createLogger('bench', 'error') };
  const cluster = new ScaleCluster(deps);
  let load: Load | undefined;
  try {
    await cluster.start(programs, settings.apiServerCount);
    const started = (load = new Load(cluster, deps));
    await measureSizes(name, cluster, started, settings);
    if (settings.apiServerCount > 1)
      await withCpuTime(cluster, shareOfCore, () => measureFailover(cluster, started, settings));
  } finally {
    await load?.stop();
    await cluster.stop();
  }
}

async function main(): Promise<void> {
  const [[podsPerNode = 1], [apiServerCount = 1], [churn = 1], [seconds = 1]] = [
    countsOf('BENCH_PODS', 30),
    countsOf('BENCH_APISERVERS', 1),
    countsOf('BENCH_CHURN', 10),
    countsOf('BENCH_SECONDS', 60),
  ];
  const nodeCounts = [...new Set(countsOf('BENCH_NODES', 100))].sort((a, b) => a - b);
  // A size that one control plane cannot reach is a result too.
  for (const [name, programs] of contenders())
    await measure(name, programs, { nodeCounts, podsPerNode, apiServerCount, churn, seconds }).catch((err: unknown) => {
      print(`${name} failed: ${errorMessage(err)}`);
      process.exitCode = 1;
    });
}

main().catch((err: unknown) => {
  process.stderr.write(`error: ${errorMessage(err)}\n`);
  process.exitCode = 2;
});
