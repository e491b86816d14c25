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
import { type Figures, print } from './report.ts';
import { compareSides, type Side } from './rounds.ts';
import { onNewCluster, prepareCluster, selectedModes, type Mode } from './sides.ts';
import { onUpstreamCluster } from './upstream/upstream-cluster.ts';

const { BASELINE, CHECKOUT, COMMAND = 'create', FLAGS, PORT, QUICK, IDLE } = process.env;
const { IMAGES, MANIFESTS, OPERATOR, RESTORE, WORKERS = '0 2' } = process.env;
const usesArchives = process.env['ARCHIVES'] === '1';
const hasEmptyCache = usesArchives || process.env['EMPTY_CACHE'] === '1';

const wordsOf = (text: string | undefined): readonly string[] => text?.match(/\S+/g) ?? [];

const portFlags = PORT === undefined ? [] : [`--api-port=${PORT}`];
/** A saved file determines the cluster's type, so only a new cluster gets these. */
const typeFlags = [...(QUICK === undefined ? [] : ['--quick', '--workers=2']), ...wordsOf(FLAGS)];

const command = COMMAND as StartCommand;

function roundOf(number: number, flags: readonly string[]): Round {
  return { flags, isFirst: number === 1, measuresIdle: IDLE !== '0' };
}

function measureStart(cluster: MeasuredCluster, round: Round): Promise<Figures> {
  // The kind command of release 2.1.0 cannot restore a cluster.
  if (command === 'kind' || RESTORE === '0') return measureCreation(cluster, round);
  return measureCreationAndRestore(cluster, round, portFlags);
}

async function measureFirstCluster(checkout: string, round: Round): Promise<Figures> {
  const cluster = new MeasuredCluster(checkout, command, true);
  try {
    return await (usesArchives ? measureInstallation(cluster, round.flags) : measureStart(cluster, round));
  } finally {
    await cluster.close();
  }
}

/** `cleanups` gets the removal of what the side keeps between its rounds. */
async function sideOfCheckout(
  checkout: string,
  mode: Mode,
  flags: readonly string[],
  cleanups: AsyncDisposableStack,
): Promise<Side> {
  const name = `${checkout === '.' ? 'Coxswain' : checkout}, ${mode}`;
  if (hasEmptyCache) {
    if (mode !== 'root') throw new Error('MODES cannot be combined with ARCHIVES or EMPTY_CACHE');
    return { name, measure: (number) => measureFirstCluster(checkout, roundOf(number, flags)) };
  }
  const cluster = cleanups.adopt(await prepareCluster(checkout, mode, command), (prepared) => prepared.close());
  return { name, measure: (number) => onNewCluster(cluster, () => measureStart(cluster, roundOf(number, flags))) };
}

async function compareWithUpstream(): Promise<void> {
  if (BASELINE !== 'upstream') throw new Error('BASELINE must be "upstream"');
  if (CHECKOUT !== undefined || COMMAND !== 'create' || hasEmptyCache) {
    throw new Error('BASELINE cannot be combined with CHECKOUT, COMMAND, ARCHIVES or EMPTY_CACHE');
  }
  if (!/^\d( \d)*$/.test(WORKERS)) throw new Error('WORKERS must be numbers from 0 to 9, such as "0 2"');
  for (const workers of WORKERS.split(' ').map(Number)) {
    print(`\nA control plane node and ${workers} workers`);
    const flags = [...typeFlags, ...portFlags, '--offline', `--workers=${workers}`];
    await using cleanups = new AsyncDisposableStack();
    const sides: Side[] = [];
    for (const mode of selectedModes()) sides.push(await sideOfCheckout('.', mode, flags, cleanups));
    const measure = (number: number): Promise<Figures> =>
      onUpstreamCluster(workers, (cluster) => measureCreation(cluster, roundOf(number, flags)));
    await compareSides(sides, [{ name: 'upstream', measure }]);
  }
}

async function compareInstallationWithRestore(): Promise<void> {
  if (OPERATOR !== 'cert-manager') throw new Error('OPERATOR must be "cert-manager"');
  if (BASELINE !== undefined || CHECKOUT !== undefined || COMMAND !== 'create' || hasEmptyCache) {
    throw new Error('OPERATOR cannot be combined with BASELINE, CHECKOUT, COMMAND, ARCHIVES or EMPTY_CACHE');
  }
  const inputs = await operatorInputs(wordsOf(MANIFESTS), wordsOf(IMAGES));
  await compareSides([{ name: OPERATOR, measure: () => measureOperator(inputs, typeFlags) }], []);
}

async function main(): Promise<void> {
  if (!(COMMAND in createCommands)) throw new Error('COMMAND must be "create", "kind" or "up"');
  if (OPERATOR !== undefined) return compareInstallationWithRestore();
  if (BASELINE !== undefined) return compareWithUpstream();
  // Otherwise the times would include a pull from Docker Hub. The kind command has no flag for this.
  process.env['COXSWAIN_OFFLINE'] ??= '1';
  const flags = [...typeFlags, ...portFlags];
  for (const mode of selectedModes()) {
    await using cleanups = new AsyncDisposableStack();
    const side = await sideOfCheckout('.', mode, flags, cleanups);
    const baselines: Side[] = [];
    for (const checkout of wordsOf(CHECKOUT)) baselines.push(await sideOfCheckout(checkout, mode, flags, cleanups));
    await compareSides([side], baselines);
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exit(1);
});
