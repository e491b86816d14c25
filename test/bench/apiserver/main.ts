import { setTimeout as delay } from 'node:timers/promises';
import { startApiServer, type ApiServer } from '../api-rig.ts';
import { ApiConnection } from './api.ts';
import { heading, row, type Measured, type Round } from './report.ts';
import { startBaseline } from './baseline.ts';
import {
  createPods,
  deletePods,
  getPods,
  listPods,
  patchPods,
  podText,
  protobufAccept,
  tableAccept,
  watchFanOut,
  type Measurement,
  type Target,
} from './workloads.ts';

/**
 * Compares kube-apiserver with the binary in KUBE_APISERVER_BIN, or with a baseline (see baseline.ts). The two servers
 * take turns for BENCH_ROUNDS rounds, so that other load affects both alike. In total there are BENCH_CALLS calls of
 * each kind, and BENCH_EVENTS changes with BENCH_WATCHERS watchers. BENCH_PODS sets the sizes of the long lists, and
 * BENCH_BUNDLE selects another build.
 */

const sizes = (process.env['BENCH_PODS'] ?? '5000,10000').split(',').map(Number);
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 5);
const calls = Math.max(200, Math.ceil(Number(process.env['BENCH_CALLS'] ?? 2000) / rounds));
const watchers = Number(process.env['BENCH_WATCHERS'] ?? 1000);
const events = Math.ceil(Number(process.env['BENCH_EVENTS'] ?? 1000) / rounds);
const clients = 16;
const listings = 20;
const write = (text: string): void => {
  process.stdout.write(text);
};

/** One of the two servers. The baseline runs in this process, so it has no `usage`. */
type Side = Pick<ApiServer, 'target'> & Partial<Pick<ApiServer, 'usage'>>;

async function measure(side: Side, count: number, work: (target: Target) => Promise<Measurement>): Promise<Measured> {
  const before = side.usage?.().cpuSeconds ?? NaN;
  const figures = await work(side.target);
  return { ...figures, cpuUs: (((side.usage?.().cpuSeconds ?? NaN) - before) * 1e6) / count };
}

type Workload = readonly [name: string, count: number, work: (target: Target, round: number) => Promise<Measurement>];

const none: Measured = { perSecond: NaN, p50Ms: NaN, p99Ms: NaN, cpuUs: NaN };

/** Measures both sides in turns; without `other`, only ours. */
async function compare(ours: Side, other: Side | undefined, workloads: readonly Workload[]): Promise<void> {
  const results = workloads.map((): Round[] => []);
  for (let round = 0; round < rounds; round++)
    for (const [i, [, count, work]] of workloads.entries()) {
      const run = (side: Side): Promise<Measured> => measure(side, count, (target) => work(target, round));
      results[i]?.push([await run(ours), other === undefined ? none : await run(other)]);
    }
  for (const [i, [name]] of workloads.entries()) write(row(name, results[i] ?? []));
}

const single: readonly Workload[] = (
  [
    ['create', createPods],
    ['get', getPods],
    ['patch', patchPods],
    ['delete', deletePods],
  ] as const
).map(([name, work]) => [name, calls, (target, round) => work(target, clients, round * calls, calls)]);

const forms = [
  ['JSON', 'application/json'],
  ['Table', tableAccept],
  ['protobuf', protobufAccept],
] as const;

/** Returns responses of the same sizes as the server's, for the baseline to send. */
async function longAnswers(target: Target): Promise<[string, Buffer][]> {
  const connection = new ApiConnection(target.port, target.caFile, target.token);
  const answers: [string, Buffer][] = [];
  for (const [, accept] of forms) {
    const { bytes } = await connection.request({ path: '/api/v1/namespaces/default/pods?resourceVersion=0', accept });
    answers.push([accept, Buffer.alloc(bytes, 'x')]);
  }
  connection.close();
  return answers;
}

function memory(what: string, ours: Side, other: Side): void {
  const [a = NaN, b = NaN] = [ours, other].map((side) => side.usage?.().residentMb);
  write(`RSS ${what}: ${a.toFixed(0)} MB${Number.isNaN(b) ? '' : `/${b.toFixed(0)} MB ${(a / b).toFixed(2)}`}\n`);
}

async function compareAll(ours: ApiServer, other: Side, answers: Map<string, Buffer>): Promise<void> {
  memory('idle', ours, other);
  await compare(ours, other, single);
  let made = 0;
  for (const size of sizes) {
    for (const { target, usage } of [ours, other])
      if (usage !== undefined) await createPods(target, clients, 10_000_000 + made, size - made);
    made = size;
    if (other.usage === undefined)
      for (const [accept, body] of await longAnswers(ours.target)) answers.set(accept, body);
    await compare(
      ours,
      other,
      forms.map(([form, accept]) => [
        `list ${size} pods, ${form}`,
        listings,
        (target) => listPods(target, accept, listings),
      ]),
    );
  }
  await delay(5000);
  memory(`with ${made} pods`, ours, other);
  const fanOut: Workload = [
    `events to ${watchers} watchers`,
    events,
    (target) => watchFanOut(target, watchers, events),
  ];
  await compare(ours, other.usage === undefined ? undefined : other, [fanOut]);
}

async function main(): Promise<void> {
  const binary = process.env['KUBE_APISERVER_BIN'];
  const answers = new Map([['default', Buffer.from(podText('x'))]]);
  const ours = await startApiServer('apiserver', undefined);
  try {
    const other =
      binary === undefined ? await startBaseline(ours.credentials, answers) : await startApiServer('apiserver', binary);
    try {
      write(heading(binary === undefined ? 'baseline' : 'KUBE_APISERVER_BIN'));
      await compareAll(ours, other, answers);
    } finally {
      await other.stop();
    }
  } finally {
    await ours.stop();
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
