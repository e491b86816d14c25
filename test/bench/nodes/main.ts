// Benchmarks a control plane with fake nodes and constant pod churn. Upstream's SLOs are a p99 request latency of one
// second and a p99 pod startup latency of five seconds.
//
// BENCH_NODES (100) lists the sizes through which the cluster grows, until two in a row miss an SLO. BENCH_PODS (30) is
// the number of pods per node. BENCH_CHURN (10) is the number of pods replaced per second at each size, and
// BENCH_SECONDS (60) is the duration of the churn. With BENCH_APISERVERS above 1, one of them is killed at the end.
// BENCH_PRELOAD=1 stores the nodes and pods in etcd instead of growing to them. It starts a new cluster for each size,
// from the largest down, until one meets the SLOs.
// KUBE_APISERVER_BIN, KUBE_CONTROLLER_MANAGER_BIN, KUBE_SCHEDULER_BIN and ETCD_BIN add a run with those components, and
// BENCH_COXSWAIN=0 skips the run without them. With etcd 3.4, give upstream one size per run: its API server then lists
// pods from etcd, and cannot add 500 nodes to a cluster that has 15,000 pods.
import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { createLogger } from '../../../pkg/base/create-logger.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { Ledger } from '../../robustness/soak/ledger.ts';
import { ledgerNames, verify, writeContinuously } from '../../robustness/soak/writes.ts';
import type { Usage } from '../api-rig.ts';
import { describeHeapChange, readHeapMetrics } from './heap-metrics.ts';
import { Load, replicas } from './load.ts';
import type { StartupLatency } from './pod-times.ts';
import { readSample, storeCopies, type Sample } from './preload.ts';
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
/** Each node renews its Lease twice in this time. */
const renewalsMs = 20_000;
const sloSeconds = { podStartup: 5, request: 1 };
/** A component has finished its start when it uses less than this share of a core. */
const settledShare = 0.15;
const progressMs = 30_000;
const progressNodes = 500;
const writers = 8;
const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: createLogger('bench', 'error') };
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
  per: (ms: number, elapsedMs: number, name: string) => string,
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
    const cpu = per((cpuSeconds - (before.get(name)?.cpuSeconds ?? 0)) * 1000, elapsedMs, name);
    print(`    ${name.padEnd(26)}${cpu.padStart(46)}${residentMb.toFixed(0).padStart(8)} MB`);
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
  // A new node's first renewal creates its Lease, which costs more.
  await delay(quietMs);
  print('  while the nodes only renew their Leases:');
  const idleShares = new Map<string, number>();
  await withCpuTime(
    cluster,
    (ms, elapsedMs, name) => {
      idleShares.set(name, ms / elapsedMs);
      return shareOfCore(ms, elapsedMs);
    },
    () => delay(renewalsMs),
  );
  await withCpuTime(
    cluster,
    (ms, elapsedMs, name) => {
      // A busy component handles several requests in each turn, so a renewal costs it less than it costs an idle one.
      const leasesMs = Math.min(ms, elapsedMs * (idleShares.get(name) ?? 0));
      return `${(ms / podCount).toFixed(2)} ms per pod, at most ${(leasesMs / podCount).toFixed(2)} for Leases`;
    },
    () => fill(load, podCount),
  );
  await delay(quietMs);
}

/** Returns true if the SLOs are met and all nodes are still Ready. */
async function measureSize(cluster: ScaleCluster, load: Load, nodeCount: number, settings: Settings): Promise<boolean> {
  const [apiServer = cluster.connect()] = cluster.apiServers.values();
  const before = await readHeapMetrics(apiServer);
  const isFast = await withCpuTime(cluster, shareOfCore, () => measureChurn(cluster, load, settings));
  const after = await readHeapMetrics(apiServer);
  if (before !== undefined && after !== undefined) print(`  API server: ${describeHeapChange(before, after)}`);
  const ready = await load.countReadyNodes();
  const holds = isFast && ready === nodeCount;
  print(
    `  ${ready} nodes are Ready, and ${load.times.running.size} pods run; the SLOs are ${holds ? 'met' : 'missed'}`,
  );
  return holds;
}

async function withLoad<T>(
  start: (cluster: ScaleCluster) => Promise<void>,
  use: (cluster: ScaleCluster, load: Load) => Promise<T>,
): Promise<T> {
  const cluster = new ScaleCluster(deps);
  let load: Load | undefined;
  try {
    await start(cluster);
    return await use(cluster, (load = new Load(cluster, deps)));
  } finally {
    await load?.stop();
    await cluster.stop();
  }
}

function measureGrowing(name: string, programs: Programs, settings: Settings): Promise<void> {
  return withLoad(
    (cluster) => cluster.start(programs, settings.apiServerCount),
    async (cluster, load) => {
      let [current, misses] = [0, 0];
      for (const nodeCount of settings.nodeCounts) {
        print(`${name}, ${nodeCount} nodes:`);
        await grow(cluster, load, nodeCount - current, (nodeCount - current) * settings.podsPerNode);
        current = nodeCount;
        misses = (await measureSize(cluster, load, nodeCount, settings)) ? 0 : misses + 1;
        if (misses === 2) break;
      }
      if (settings.apiServerCount > 1)
        await withCpuTime(cluster, shareOfCore, () => measureFailover(cluster, load, settings));
    },
  );
}

/** Runs one node and one Deployment in a cluster of their own. */
function takeSample(programs: Programs): Promise<Sample> {
  return withLoad(
    (cluster) => cluster.start(programs, 1),
    async (cluster, load) => {
      await load.addNodes(1, () => undefined);
      await load.addPods(replicas, () => undefined);
      for (const client = cluster.connect(); ; await delay(250)) {
        const sample = await readSample(client);
        if (sample !== undefined) return sample;
      }
    },
  );
}

/** Waits until the controllers and the scheduler have worked through the stored objects, for at most two minutes. */
async function untilSettled(cluster: ScaleCluster): Promise<void> {
  const cpuSeconds = (): number[] =>
    ['kube-controller-manager', 'kube-scheduler'].map((name) => cluster.usage().get(name)?.cpuSeconds ?? 0);
  for (let waitedMs = 0; waitedMs < 120_000; waitedMs += settleMs) {
    const before = cpuSeconds();
    await delay(settleMs);
    if (cpuSeconds().every((now, index) => ((now - (before[index] ?? 0)) * 1000) / settleMs < settledShare)) return;
  }
}

async function measurePreloaded(name: string, programs: Programs, settings: Settings): Promise<void> {
  const sample = await takeSample(programs);
  for (const nodeCount of settings.nodeCounts.toReversed()) {
    const podCount = Math.ceil((nodeCount * settings.podsPerNode) / replicas) * replicas;
    const startMs = performance.now();
    const note = (text: string): void =>
      print(`  ${text} after ${((performance.now() - startMs) / 1000).toFixed(0)} s`);
    const store = async (etcd: string): Promise<void> => {
      await storeCopies(etcd, sample, { nodeCount, podCount }, deps);
      note(`${podCount} pods are stored`);
    };
    print(`${name}, ${nodeCount} nodes:`);
    const holds = await withLoad(
      // The controllers start last. They would mark the nodes as not ready while their kubelets connect.
      (cluster) => cluster.start({ ...programs, apiOnly: true }, settings.apiServerCount, store),
      async (cluster, load) => {
        note('the API server is ready');
        await load.expectPods(podCount);
        note('the pods are listed');
        await register(load, nodeCount);
        cluster.startControllers();
        await load.replaceOne();
        note('the controllers and the scheduler work');
        await untilSettled(cluster);
        note('they have settled');
        return measureSize(cluster, load, nodeCount, settings);
      },
    );
    if (holds) return;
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
  const measure = process.env.BENCH_PRELOAD === '1' ? measurePreloaded : measureGrowing;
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
