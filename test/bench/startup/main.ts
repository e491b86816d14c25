/**
 * Measures how long a cluster and an application in it take to start, both new and from a saved file, and what the idle
 * cluster uses. Needs root. CHECKOUT names other built checkouts, which are measured in turn with this one. With
 * BASELINE=upstream, the other side is upstream's Kubernetes, with one node and with three. OPERATOR=cert-manager
 * compares a new installation of that operator with a saved cluster that has it.
 */
import { errorMessage } from '../../../pkg/base/errors.ts';
import { measureCreation, measureCreationAndRestore, measureInstallation, type Round } from './measure.ts';
import { createCommands, MeasuredCluster, type StartCommand } from './measured-cluster.ts';
import { measureOperator, operatorInputs } from './operator.ts';
import { type Figures, print, printFigures } from './report.ts';
import { UpstreamCluster } from './upstream/upstream-cluster.ts';

const { BASELINE, CHECKOUT, COMMAND = 'create', FLAGS, PORT, QUICK, IDLE } = process.env;
const { BENCH_ROUNDS = '1', IMAGES, MANIFESTS, OPERATOR, RESTORE, WORKERS = '0 2' } = process.env;
const usesArchives = process.env['ARCHIVES'] === '1';
const hasEmptyCache = usesArchives || process.env['EMPTY_CACHE'] === '1';

const wordsOf = (text: string | undefined): readonly string[] => text?.match(/\S+/g) ?? [];

const portFlags = PORT === undefined ? [] : [`--api-port=${PORT}`];
/** A saved file determines the cluster's type, so only a new cluster gets these. */
const typeFlags = [...(QUICK === undefined ? [] : ['--quick', '--workers=2']), ...wordsOf(FLAGS)];

type Side = (round: Round) => Promise<Figures>;

async function measureCheckout(checkout: string, round: Round): Promise<Figures> {
  const cluster = new MeasuredCluster(checkout, COMMAND as StartCommand, hasEmptyCache);
  try {
    if (!hasEmptyCache) await cluster.warmCache();
    if (usesArchives) return await measureInstallation(cluster, round.flags);
    // The kind command of release 2.1.0 cannot restore a cluster.
    if (COMMAND === 'kind' || RESTORE === '0') return await measureCreation(cluster, round);
    return await measureCreationAndRestore(cluster, round, portFlags);
  } finally {
    await cluster.close();
  }
}

async function measureUpstream(workers: number, round: Round): Promise<Figures> {
  const cluster = await UpstreamCluster.prepare(workers);
  try {
    return await measureCreation(cluster, round);
  } finally {
    await cluster.close();
  }
}

/** Measures the sides in turn, so that a change of the host's speed affects both. */
async function compare(sides: Readonly<Record<string, Side>>, flags: readonly string[]): Promise<void> {
  const results = new Map<string, Figures[]>();
  for (let number = 1; number <= Number(BENCH_ROUNDS); number++) {
    for (const [name, measure] of Object.entries(sides)) {
      print(`\nRound ${number} of ${name}`);
      const figures = await measure({ flags, isFirst: number === 1, measuresIdle: IDLE !== '0' });
      results.set(name, [...(results.get(name) ?? []), figures]);
    }
  }
  printFigures(results);
}

async function compareWithUpstream(): Promise<void> {
  if (BASELINE !== 'upstream') throw new Error('BASELINE must be "upstream"');
  if (CHECKOUT !== undefined || COMMAND !== 'create' || hasEmptyCache) {
    throw new Error('BASELINE cannot be combined with CHECKOUT, COMMAND, ARCHIVES or EMPTY_CACHE');
  }
  if (!/^\d( \d)*$/.test(WORKERS)) throw new Error('WORKERS must be numbers from 0 to 9, such as "0 2"');
  for (const workers of WORKERS.split(' ').map(Number)) {
    print(`\nA control plane node and ${workers} workers`);
    const sides: Readonly<Record<string, Side>> = {
      Coxswain: (round) => measureCheckout('.', round),
      upstream: (round) => measureUpstream(workers, round),
    };
    await compare(sides, [...typeFlags, ...portFlags, '--offline', `--workers=${workers}`]);
  }
}

async function compareInstallationWithRestore(): Promise<void> {
  if (OPERATOR !== 'cert-manager') throw new Error('OPERATOR must be "cert-manager"');
  if (BASELINE !== undefined || CHECKOUT !== undefined || COMMAND !== 'create' || hasEmptyCache) {
    throw new Error('OPERATOR cannot be combined with BASELINE, CHECKOUT, COMMAND, ARCHIVES or EMPTY_CACHE');
  }
  const inputs = await operatorInputs(wordsOf(MANIFESTS), wordsOf(IMAGES));
  await compare({ [OPERATOR]: ({ flags }) => measureOperator(inputs, flags) }, typeFlags);
}

async function main(): Promise<void> {
  if (!(COMMAND in createCommands)) throw new Error('COMMAND must be "create", "kind" or "up"');
  if (OPERATOR !== undefined) return compareInstallationWithRestore();
  if (BASELINE !== undefined) return compareWithUpstream();
  // Otherwise the times would include a pull from Docker Hub. The kind command has no flag for this.
  process.env['COXSWAIN_OFFLINE'] ??= '1';
  const sides: Record<string, Side> = {};
  for (const checkout of ['.', ...wordsOf(CHECKOUT)]) {
    sides[checkout] = (round) => measureCheckout(checkout, round);
  }
  await compare(sides, [...typeFlags, ...portFlags]);
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exit(1);
});
