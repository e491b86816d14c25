import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { createLogger } from '../../../pkg/base/create-logger.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { readOrUndefined } from '../../../pkg/client/client-error.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { Reflector } from '../../../pkg/client/reflector.ts';
import { deployments, nodes, pods } from '../../../pkg/client/resources.ts';
import { FakeKubelet } from '../../../pkg/embedded/fake-nodes/fake-kubelet.ts';
import type { Pod } from '../../../pkg/generated/types/core-v1.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { bundle, many, usage } from '../api-rig.ts';
import { readRequestTimes, slowest } from './request-times.ts';

/**
 * Benchmarks a control plane with many fake nodes, 30 pods per node and constant pod churn. Upstream's SLOs for such a
 * cluster are a p99 request latency of one second and a p99 pod startup latency of five seconds. BENCH_NODES (100)
 * lists the node counts to try, BENCH_CHURN (10) is the number of pods replaced per second, and BENCH_SECONDS (60) is
 * the duration.
 */
const nodeCounts = (process.env['BENCH_NODES'] ?? '100').split(',').map(Number);
const churn = Number(process.env['BENCH_CHURN'] ?? 10);
const seconds = Number(process.env['BENCH_SECONDS'] ?? 60);
const podsPerNode = 30;
const replicas = 50;
const fillMaxMs = 900_000;
const components = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
const write = (text: string): void => {
  process.stdout.write(text);
};

/** Tracks the time from each pod's creation until it is running. */
class PodTimes {
  readonly #created = new Map<string, number>();
  readonly running = new Map<string, Pod>();
  #starts: number[] = [];
  readonly trim = (pod: Pod): Pod => pod;
  upsert(pod: Pod): void {
    const { uid = '' } = pod.metadata;
    const nowMs = performance.now();
    if (!this.#created.has(uid)) this.#created.set(uid, nowMs);
    if (pod.metadata.deletionTimestamp !== undefined) this.running.delete(uid);
    else if (pod.status?.phase === 'Running' && !this.running.has(uid)) {
      this.running.set(uid, pod);
      this.#starts.push(nowMs - (this.#created.get(uid) ?? nowMs));
    }
  }
  replace(all: readonly Pod[]): void {
    for (const pod of all) this.upsert(pod);
  }
  remove({ metadata: { uid = '' } }: Pod): void {
    this.#created.delete(uid);
    this.running.delete(uid);
  }
  /** Returns the startup latencies since the last call, in seconds. */
  take(): { readonly count: number; readonly of: (share: number) => number } {
    const sorted = this.#starts.sort((a, b) => a - b);
    this.#starts = [];
    return {
      count: sorted.length,
      of: (share) => (sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? NaN) / 1000,
    };
  }
}

async function measure(nodeCount: number): Promise<void> {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: createLogger('bench', 'error') };
  const dir = mkdtempSync(path.join(tmpdir(), 'nodes-bench-'));
  const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = await freePorts(5);
  const credentials = await writeCredentials(path.join(dir, 'pki'), `https://127.0.0.1:${api}`, deps.clock.nowMs());
  const controlPlane = new ControlPlane({
    dir,
    credentials,
    bundle,
    clock: deps.clock,
    ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
    etcdProgram: process.env['ETCD_BIN'],
    apiserverFlags: [],
  });
  const ending = new AbortController();
  const running: Promise<unknown>[] = [];
  const client = connectClient({ ...loadKubeconfig(credentials.adminKubeconfig), userAgent: 'bench' }, deps);
  const requestTimes = async (): Promise<ReturnType<typeof readRequestTimes>> =>
    readRequestTimes(await client.raw<string>('GET', '/metrics'));
  const cpuSeconds = (): number[] => components.map((name) => usage({ pid: controlPlane.pid(name) }).cpuSeconds);
  try {
    await controlPlane.start();
    // One kubelet per node, each with its own watches and heartbeat phase, as in a real cluster.
    for (let index = 0; index < nodeCount; index++) {
      const options = {
        register: new Map([[`node-${index}`, index]]),
        firstPodAddress: index * 64,
        heartbeatDelayMs: deps.random.next() * 10_000,
        reportsCreating: true,
      };
      running.push(new FakeKubelet(client, options, deps).run(ending.signal));
      while ((await readOrUndefined(client.get(nodes, { name: `node-${index}` }))) === undefined) await delay(1);
    }
    const times = new PodTimes();
    running.push(new Reflector(client, pods, { namespace: 'default' }, times, deps).run(ending.signal));

    const wanted = nodeCount * podsPerNode;
    const startMs = performance.now();
    await many(Math.ceil(wanted / replicas), (n) =>
      createDeployment(client, n, Math.min(replicas, wanted - n * replicas)),
    );
    while (times.running.size < wanted) {
      if (performance.now() - startMs > fillMaxMs) throw new Error(`only ${times.running.size} of ${wanted} pods run`);
      await delay(100);
    }
    const fillSeconds = (performance.now() - startMs) / 1000;
    write(
      `${nodeCount} nodes: ${wanted} pods running after ${fillSeconds.toFixed(0)} s (${(wanted / fillSeconds).toFixed(0)} per second)\n`,
    );

    times.take();
    const [before, cpuBefore, churnMs] = [await requestTimes(), cpuSeconds(), performance.now()];
    for (let replaced = 0; replaced < churn * seconds; replaced++) {
      await delay(Math.max(0, churnMs + (replaced * 1000) / churn - performance.now()));
      const pod = [...times.running.values()][Math.floor(Math.random() * times.running.size)];
      if (pod !== undefined)
        void client.delete(pods, { namespace: 'default', name: pod.metadata.name ?? '' }).catch(() => undefined);
    }
    await delay(5000);
    const passed = (performance.now() - churnMs) / 1000;
    const starts = times.take();
    const { kind, seconds: longest } = slowest(before, await requestTimes());
    const cpu = cpuSeconds().map(
      (used, i) => `${components[i]} ${((100 * (used - (cpuBefore[i] ?? 0))) / passed).toFixed(0)} %`,
    );
    write(
      `  ${churn} pods replaced per second: ${starts.count} starts, p50 ${starts.of(0.5).toFixed(2)} s, p99 ${starts.of(0.99).toFixed(2)} s (SLO: 5 s)\n` +
        `  slowest requests: ${kind}, p99 ${longest.toFixed(3)} s (SLO: 1 s)\n` +
        `  CPU usage: ${cpu.join(', ')}; kube-apiserver memory: ${usage({ pid: controlPlane.pid('kube-apiserver') }).residentMb.toFixed(0)} MB\n`,
    );
  } finally {
    ending.abort();
    await Promise.all(running);
    client.close();
    await controlPlane.stop();
    rmSync(dir, { recursive: true, force: true });
  }
}

async function createDeployment(client: ApiClient, n: number, size: number): Promise<void> {
  const labels = { app: `d${n}` };
  const requests = { cpu: '100m', memory: '100Mi' };
  await client.create(deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { namespace: 'default', name: `d${n}` },
    spec: {
      replicas: size,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'i', resources: { requests } }] } },
    },
  });
}

async function main(): Promise<void> {
  for (const count of nodeCounts) await measure(count);
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
