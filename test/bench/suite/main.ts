/**
 * Measures the start of three nodes, their idle cost, and the steps of an end-to-end suite, on quick nodes, on kubeadm
 * nodes with and without --fast-timers, and on upstream's components. Each round has new clusters. Needs root. ONLY
 * selects among these sides, CHECKOUT adds another built checkout, and WAITS=0 leaves out the steps that wait for timers.
 */
import { errorMessage } from '../../../pkg/base/errors.ts';
import type { Contender } from '../startup/contender.ts';
import { measureCreation } from '../startup/measure.ts';
import type { Meter } from '../startup/meter.ts';
import { type Figures, print } from '../startup/report.ts';
import { compareSides, type Side } from '../startup/rounds.ts';
import { onNewCluster, prepareCluster, selectedModes, type Mode } from '../startup/sides.ts';
import { onUpstreamCluster } from '../startup/upstream/upstream-cluster.ts';
import { prepareWaits, prepareWork, type Steps } from './steps.ts';

const { CHECKOUT, IDLE, ONLY = 'quick kubeadm fast-timers upstream', WAITS } = process.env;
const workers = 2;
const flagsOfKinds = new Map([
  ['quick', ['--quick']],
  ['kubeadm', []],
  ['fast-timers', ['--fast-timers']],
]);
/** The kernel shortens the name of a process to 15 characters. */
const components = 'single-node kube-apiserver kubelet etcd kube-controller kube-scheduler containerd'.split(' ');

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

async function measureSteps({ kubeconfig, meter }: Contender): Promise<Figures> {
  const steps = await prepareWork(kubeconfig, 'work');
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
  const waits = await timeSteps(await prepareWaits(kubeconfig, 'waits'));
  return { ...figures, ...waits, 'All fourteen, s': sum(Object.values({ ...work, ...waits })) };
}

async function measureRound(cluster: Contender, kindFlags: readonly string[], number: number): Promise<Figures> {
  const flags = ['--offline', `--workers=${workers}`, ...kindFlags];
  const start = await measureCreation(cluster, { flags, isFirst: number === 1, measuresIdle: IDLE !== '0' });
  return { ...start, ...(await measureSteps(cluster)) };
}

/** Returns a side for each kind of cluster. `cleanups` gets the removal of what they keep between their rounds. */
async function sidesOfCheckout(
  checkout: string,
  mode: Mode,
  kinds: readonly string[],
  cleanups: AsyncDisposableStack,
): Promise<readonly Side[]> {
  const cluster = cleanups.adopt(await prepareCluster(checkout, mode, 'create'), (prepared) => prepared.close());
  return kinds.map((kind) => ({
    name: `${checkout === '.' ? '' : 'other '}${kind}, ${mode}`,
    measure: (number) => onNewCluster(cluster, () => measureRound(cluster, flagsOfKinds.get(kind) ?? [], number)),
  }));
}

async function main(): Promise<void> {
  const names = ONLY.split(/[ ,]+/);
  const kinds = names.filter((name) => name !== 'upstream');
  if (kinds.length === 0 || !kinds.every((kind) => flagsOfKinds.has(kind))) {
    throw new Error('ONLY must list some of "quick", "kubeadm" and "fast-timers", and may add "upstream"');
  }
  delete process.env['COXSWAIN_FAST_TIMERS'];
  await using cleanups = new AsyncDisposableStack();
  const sides: Side[] = [];
  const baselines: Side[] = [];
  for (const mode of selectedModes()) {
    sides.push(...(await sidesOfCheckout('.', mode, kinds, cleanups)));
    if (CHECKOUT !== undefined) baselines.push(...(await sidesOfCheckout(CHECKOUT, mode, kinds, cleanups)));
  }
  if (names.includes('upstream')) {
    const measure = (number: number): Promise<Figures> =>
      onUpstreamCluster(workers, (cluster) => measureRound(cluster, [], number));
    baselines.push({ name: 'upstream', measure });
  }
  await compareSides(sides, baselines);
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exit(1);
});
