// Measures the CPU time of the API server's main thread for one Lease renewal, and the buffers that it leaves behind.
//
// BENCH_NODES (500) nodes, each with its own connection and certificate, together renew BENCH_RATE (250) Leases per
// second, while one client watches them as kube-controller-manager does. The rate is constant, because a saturated
// server handles several requests in each turn of its event loop, and each then costs much less. BENCH_OTHER lists
// other builds (coxswain.cjs), or other Node.js binaries for this build. All take turns for BENCH_ROUNDS (5) rounds.
import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { createLogger } from '../../../pkg/base/create-logger.ts';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { microTime } from '../../../pkg/client/leader-election.ts';
import { Informer } from '../../../pkg/client/informer.ts';
import { leases } from '../../../pkg/client/resources.ts';
import type { Lease } from '../../../pkg/generated/types/coordination-v1.ts';
import { bundle, many } from '../api-rig.ts';
import { median } from '../../support/median.ts';
import { readHeapMetrics } from '../nodes/heap-metrics.ts';
import { ScaleCluster } from '../nodes/scale-cluster.ts';

const nodeCount = Number(process.env['BENCH_NODES'] ?? 500);
const perSecond = Number(process.env['BENCH_RATE'] ?? 250);
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);
const roundSeconds = 2;
/** Twice this many renewals are enough for V8 to optimize the request path. */
const warmUpCount = 3000;
const namespace = 'kube-node-lease';
const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: createLogger('bench', 'error') };

/** An API server and the nodes that renew their Leases on it. */
class Contender {
  /** A bundle or a Node.js binary. */
  readonly file: string;
  /** The CPU time per renewal, in each round. */
  readonly microseconds: number[] = [];
  /** The growth of buffer memory per renewal, in each round without a full collection. */
  readonly bufferBytes: number[] = [];
  readonly #cluster = new ScaleCluster(deps);
  readonly #nodes: { readonly client: ApiClient; lease: Promise<Lease> }[] = [];
  readonly #ending = new AbortController();
  #watching: Promise<void> | undefined;
  #renewals = 0;
  constructor(file: string) {
    this.file = file;
  }

  async start(): Promise<void> {
    const choice = this.file.endsWith('.cjs') ? { bundle: this.file } : { node: this.file };
    await this.#cluster.start({ etcdProgram: process.env['ETCD_BIN'], ...choice, apiOnly: true }, 1);
    this.#watching = new Informer(this.#cluster.connect(), leases, { namespace }, deps).run(this.#ending.signal);
    await many(nodeCount, async (index) => {
      const name = `node-${index}`;
      const client = await this.#cluster.connectNode(name);
      const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name, uid: crypto.randomUUID() }];
      const lease = client.create(leases, {
        apiVersion: 'coordination.k8s.io/v1',
        kind: 'Lease',
        metadata: { namespace, name, ownerReferences },
        spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime: microTime(deps.clock.nowMs()) },
      });
      this.#nodes.push({ client, lease });
      await lease;
    });
    await this.warmUp();
  }

  warmUp(): Promise<void> {
    return many(warmUpCount, () => this.#renewNext());
  }

  async measureRound(): Promise<void> {
    const count = perSecond * roundSeconds;
    const [admin = this.#cluster.connect()] = this.#cluster.apiServers.values();
    const before = await readHeapMetrics(admin);
    const [beforeNs, startMs] = [this.#threadNs(), performance.now()];
    const renewals: Promise<unknown>[] = [];
    for (let index = 0; index < count; index++) {
      const waitMs = startMs + (index * 1000) / perSecond - performance.now();
      if (waitMs > 0) await delay(waitMs);
      renewals.push(this.#renewNext());
    }
    await Promise.all(renewals);
    this.microseconds.push((this.#threadNs() - beforeNs) / 1000 / count);
    const after = await readHeapMetrics(admin);
    if (before !== undefined && after?.fullCollections === before.fullCollections)
      this.bufferBytes.push((after.externalBytes - before.externalBytes) / count);
  }

  async stop(): Promise<void> {
    this.#ending.abort();
    await this.#watching;
    await this.#cluster.stop();
  }

  #renewNext(): Promise<Lease> {
    const node = this.#nodes[this.#renewals++ % nodeCount];
    if (node === undefined) throw new Error('the nodes have not started');
    node.lease = node.lease.then((last) =>
      node.client.update(leases, { ...last, spec: { ...last.spec, renewTime: microTime(deps.clock.nowMs()) } }),
    );
    return node.lease;
  }

  /** Returns the CPU time of the main thread, which excludes V8's compiler and collector threads. */
  #threadNs(): number {
    const pid = this.#cluster.pid('kube-apiserver');
    return Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')[0]);
  }
}

async function main(): Promise<void> {
  const contenders = [bundle, ...(process.env['BENCH_OTHER']?.split(',') ?? [])].map((file) => new Contender(file));
  try {
    for (const contender of contenders) await contender.start();
    // A server that has waited for the others has meanwhile collected garbage, which discards optimized code.
    for (const contender of contenders) await contender.warmUp();
    for (let round = 0; round < rounds; round++) for (const contender of contenders) await contender.measureRound();
  } finally {
    for (const contender of contenders) await contender.stop();
  }
  for (const { file, microseconds, bufferBytes } of contenders) {
    const range = `${Math.min(...microseconds).toFixed(0)} to ${Math.max(...microseconds).toFixed(0)}`;
    const surviving = bufferBytes.reduce((sum, bytes) => sum + bytes, 0) / bufferBytes.length;
    const figures = `${median(microseconds).toFixed(0)} µs (${range}), ${surviving.toFixed(0)} bytes of surviving buffers`;
    process.stdout.write(`${file}: ${figures}\n`);
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`error: ${errorMessage(err)}\n`);
  process.exitCode = 1;
});
