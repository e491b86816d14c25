import { setTimeout as delay } from 'node:timers/promises';
import { freePorts } from '../../pkg/base/testing/free-ports.ts';
import { cell, endProgram, many, openRig, request, startProgram, usage, type ApiRig, type Usage } from './api-rig.ts';
import { kinds, nodeBody, podBody, victimBody, type Kind } from './scheduler-objects.ts';

/**
 * Measures the throughput of kube-scheduler on nodes that exist only in the API. KUBE_SCHEDULER_BIN runs another binary
 * against the same API server. BENCH_NODES (1000,5000), BENCH_PODS (2000,10000) and BENCH_KINDS set the workloads.
 * BENCH_BUNDLE selects another build, and BENCH_SCHEDULER_LOG names a log file.
 */

const numbers = (name: string, usual: string): readonly number[] => (process.env[name] ?? usual).split(',').map(Number);
const nodeCounts = numbers('BENCH_NODES', '1000,5000');
const podCounts = numbers('BENCH_PODS', '2000,10000');
const wantedKinds = (process.env['BENCH_KINDS'] ?? kinds.join(',')).split(',') as readonly Kind[];
const binary = process.env['KUBE_SCHEDULER_BIN'];
const silenceMaxMs = 60_000;
const podsPath = '/api/v1/namespaces/default/pods';
const write = (text: string): void => {
  process.stdout.write(text);
};

interface Measurement extends Usage {
  readonly perSecond: number;
  readonly firstMs: number;
}

/** Counts bindings by watching the unscheduled pods. */
async function watchBindings({ connect }: ApiRig): Promise<{ readonly count: () => number; stop(): void }> {
  const connection = connect();
  let count = 0;
  let rest = '';
  const word = '"type":"DELETED"';
  await connection.watch(
    `${podsPath}?watch=1&fieldSelector=spec.nodeName%3D&resourceVersion=0`,
    (chunk) => {
      const text = rest + chunk.toString('latin1');
      let after = 0;
      for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, after)) {
        count++;
        after = at + word.length;
      }
      rest = text.slice(Math.max(after, text.length - word.length + 1));
    },
    'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1',
  );
  return { count: () => count, stop: () => connection.close() };
}

/** Measures how long the scheduler takes to bind `count` existing pods. */
async function measure(rig: ApiRig, count: number, theirs: string | undefined): Promise<Measurement> {
  const bindings = await watchBindings(rig);
  const [port = 0] = await freePorts(1);
  const child = startProgram(rig, 'kube-scheduler', {
    flags: [
      `--kubeconfig=${rig.credentials.schedulerKubeconfig}`,
      '--leader-elect=false',
      `--secure-port=${port}`,
      '--bind-address=127.0.0.1',
    ],
    theirs,
    // Disables upstream's client-side rate limit, which ours does not have.
    theirFlags: ['--kube-api-qps=5000', '--kube-api-burst=5000', `--cert-dir=${rig.dir}`],
    logFile: process.env['BENCH_SCHEDULER_LOG'],
  });
  const startMs = performance.now();
  let [firstMs, lastMs, seen, firstCount] = [0, startMs, 0, 0];
  try {
    while (seen < count) {
      await delay(20);
      const now = bindings.count();
      if (now > seen) {
        lastMs = performance.now();
        if (seen === 0) [firstMs, firstCount] = [lastMs, now];
        seen = now;
      }
      if (child.exitCode !== null) throw new Error(`the scheduler exited with code ${child.exitCode}`);
      if (performance.now() - lastMs > silenceMaxMs) throw new Error(`only ${seen} of ${count} pods were bound`);
    }
    const perSecond = (count - firstCount) / ((lastMs - firstMs) / 1000);
    return { perSecond, firstMs: firstMs - startMs, ...usage(child) };
  } finally {
    bindings.stop();
    await endProgram(child);
  }
}

function print(what: string, ours: Measurement, theirs: Measurement | undefined): void {
  const columns = [
    cell(ours.perSecond, theirs?.perSecond, 0, 10),
    cell(ours.firstMs / 1000, theirs && theirs.firstMs / 1000, 1, 10),
    cell(ours.cpuSeconds, theirs?.cpuSeconds, 1, 10),
    cell(ours.residentMb, theirs?.residentMb, 0, 10),
  ];
  write(`${what.padEnd(40)}${columns.join('')}\n`);
}

async function runRow(rig: ApiRig, nodes: number, pods: number, kind: Kind): Promise<void> {
  const { connection } = rig;
  const run = async (theirs: string | undefined): Promise<Measurement> => {
    const victims = kind === 'preemption' ? nodes : 0;
    await many(victims, (n) => request(connection, 'POST', podsPath, victimBody(n)));
    await many(pods, (n) => request(connection, 'POST', podsPath, podBody(kind, n, pods)));
    try {
      return await measure(rig, pods, theirs);
    } finally {
      await request(connection, 'DELETE', `${podsPath}?gracePeriodSeconds=0`);
      await request(connection, 'DELETE', '/apis/events.k8s.io/v1/namespaces/default/events');
    }
  };
  const ours = await run(undefined);
  print(`${nodes} nodes, ${pods} pods, ${kind}`, ours, binary === undefined ? undefined : await run(binary));
}

async function main(): Promise<void> {
  const rig = await openRig('scheduler');
  try {
    const header = ['pods/s', 'first, s', 'CPU, s', 'RSS, MB'].map((name) =>
      name.padStart(binary === undefined ? 10 : 20),
    );
    write(`${(binary === undefined ? '' : 'ours/KUBE_SCHEDULER_BIN ratio').padEnd(40)}${header.join('')}\n`);
    let made = 0;
    for (const nodes of nodeCounts) {
      await many(nodes - made, (n) => request(rig.connection, 'POST', '/api/v1/nodes', nodeBody(made + n)));
      made = nodes;
      for (const pods of podCounts) for (const kind of wantedKinds) await runRow(rig, nodes, pods, kind);
    }
  } finally {
    await rig.close();
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
