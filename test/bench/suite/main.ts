/**
 * Measures the steps of an end-to-end suite on three nodes: with default settings, with --fast-timers, and on upstream's
 * components. Needs root. ONLY selects among these sides, CHECKOUT adds another built checkout, and WAITS=0 leaves out
 * the steps that wait for timers.
 */
import { errorMessage } from '../../../pkg/base/errors.ts';
import { deployApp, waitForApp } from '../startup/app.ts';
import type { Contender } from '../startup/contender.ts';
import { MeasuredCluster } from '../startup/measured-cluster.ts';
import type { Meter } from '../startup/meter.ts';
import { type Figures, print, printFigures } from '../startup/report.ts';
import { UpstreamCluster } from '../startup/upstream/upstream-cluster.ts';
import { prepareWaits, prepareWork, type Steps } from './steps.ts';

const { BENCH_ROUNDS = '3', CHECKOUT, ONLY = 'default fast-timers upstream', WAITS } = process.env;
const workers = 2;
/** The kernel shortens the name of a process to 15 characters. */
const components = ['kube-apiserver', 'kubelet', 'etcd', 'kube-controller', 'kube-scheduler', 'containerd'];

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

/** Returns the CPU time of the whole cluster and of each component since their start. */
function cpuFigures(meter: Meter): Figures {
  const programs = meter.programs();
  const figures: Record<string, number> = { 'Ten steps, CPU s': meter.cpuSeconds() };
  for (const component of components) {
    const matching = programs.filter(({ name }) => name.slice(0, 15) === component);
    figures[`  ${component}`] = sum(matching.map(({ cpuSeconds }) => cpuSeconds));
  }
  return figures;
}

async function timeSteps(steps: Steps): Promise<Figures> {
  const figures: Record<string, number> = {};
  for (const [name, step] of Object.entries(steps)) {
    const startMs = performance.now();
    await step();
    const seconds = (performance.now() - startMs) / 1000;
    print(`  ${name}: ${seconds.toFixed(1)} s`);
    figures[`${name}, s`] = seconds;
  }
  return figures;
}

async function measureRound({ kubeconfig, meter }: Contender, round: number): Promise<Figures> {
  const steps = await prepareWork(kubeconfig, `work-${round}`);
  const cpuBefore = cpuFigures(meter);
  const work = await timeSteps(steps);
  const cpu = Object.entries(cpuFigures(meter)).map(
    ([name, seconds]) => [name, seconds - (cpuBefore[name] ?? 0)] as const,
  );
  const figures = {
    ...work,
    'Ten steps, s': sum(Object.values(work)),
    ...Object.fromEntries(cpu),
    'Memory afterwards, MB': sum(meter.programs().map(({ pssMb }) => pssMb)),
  };
  if (WAITS === '0') return figures;
  const waits = await timeSteps(await prepareWaits(kubeconfig, `waits-${round}`));
  return { ...figures, ...waits, 'All fourteen, s': sum(Object.values({ ...work, ...waits })) };
}

async function prepareSide(side: string): Promise<Contender> {
  if (side === 'upstream') return UpstreamCluster.prepare(workers);
  const cluster = new MeasuredCluster(side === CHECKOUT ? side : '.', 'create', false);
  await cluster.warmCache();
  return cluster;
}

async function measureSide(side: string): Promise<readonly Figures[]> {
  print(`Creating the cluster: ${side}`);
  const cluster = await prepareSide(side);
  try {
    const timerFlags = side === 'fast-timers' ? ['--fast-timers'] : [];
    const client = await cluster.create(['--offline', `--workers=${workers}`, ...timerFlags]);
    await deployApp(client);
    await waitForApp(client, cluster.kubeconfig);
    client.close();
    const rounds: Figures[] = [];
    for (let round = 1; round <= Number(BENCH_ROUNDS); round++) {
      print(`Round ${round}`);
      rounds.push(await measureRound(cluster, round));
    }
    return rounds;
  } finally {
    await cluster.close();
  }
}

async function main(): Promise<void> {
  const sides = ONLY.split(/[ ,]+/);
  if (!sides.every((side) => ['default', 'fast-timers', 'upstream'].includes(side))) {
    throw new Error('ONLY must list some of "default", "fast-timers" and "upstream"');
  }
  if (CHECKOUT !== undefined) sides.push(CHECKOUT);
  delete process.env['COXSWAIN_FAST_TIMERS'];
  const results = new Map<string, readonly Figures[]>();
  for (const side of sides) results.set(side, await measureSide(side));
  const baselines = [...results].filter(([side]) => side === 'upstream' || side === CHECKOUT);
  const measured = [...results].filter(([side]) => side === 'default' || side === 'fast-timers');
  if (measured.length === 0) printFigures(results);
  for (const result of measured) printFigures(new Map([result, ...baselines]));
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exit(1);
});
