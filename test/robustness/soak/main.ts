import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { repository } from '../../support/checkout.ts';
import { withTestCluster } from '../../support/test-cluster.ts';

const outputDirectory = path.join(repository, '.cache/soak');
/** By default, Events and etcd's history take an hour and ten minutes to level off. */
const clusterFlags = [
  '--offline',
  '--arg=kube-apiserver:--event-ttl=1m',
  '--arg=kube-apiserver:--etcd-compaction-interval=30s',
];

function runFaults(minutes: number, seed: number, port: string | undefined): Promise<readonly string[]> {
  const flags = [...clusterFlags, '--etcd-members=3', ...(port === undefined ? [] : [`--api-port=${port}`])];
  return withTestCluster('soak', flags, async (cluster) => {
    // The modules of the cluster tests read this variable when they are loaded.
    process.env['TEST_CLUSTER_DIR'] = cluster.stateDirectory;
    const { Soak } = await import('./run.ts');
    const found = await new Soak({ minutes, seed, outputDirectory }).run();
    if (found.length > 0)
      await cluster.coxswain(['logs', 'soak', path.join(outputDirectory, 'logs')]).catch(errorMessage);
    return found;
  });
}

async function main(): Promise<number> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { minutes: text, seed: text, port: text, only: text } });
  const { only, port } = values;
  const [minutes, seed] = [Number(values.minutes ?? 20), Number(values.seed ?? Date.now() % 1e9)];
  if (!(minutes >= 1 && minutes <= 10_080)) throw new OptionError('--minutes must be a number from 1 to 10080');
  if (!Number.isSafeInteger(seed)) throw new OptionError('--seed must be an integer');
  if (only !== undefined && only !== 'faults' && only !== 'week')
    throw new OptionError('--only must be faults or week');
  rmSync(outputDirectory, { recursive: true, force: true });
  mkdirSync(outputDirectory, { recursive: true });
  process.stdout.write(`Running the soak test with --minutes=${minutes} --seed=${seed}\n`);
  const failures = only === 'week' ? [] : [...(await runFaults(minutes, seed, port))];
  if (only !== 'faults') {
    // This loads the modules of the cluster tests too, so it must come second.
    const { runWeek } = await import('./week/week.ts');
    failures.push(...(await runWeek({ minutes, clusterFlags, outputDirectory })));
  }
  for (const failure of failures) process.stdout.write(`FAIL: ${failure}\n`);
  process.stdout.write(`${failures.length === 0 ? 'Passed' : 'Failed'}. The results are in ${outputDirectory}.\n`);
  return failures.length === 0 ? 0 : 1;
}

main().then(
  (code) => process.exit(code),
  (err: unknown) => {
    process.stderr.write(`error: ${errorMessage(err)}\n`);
    process.exit(err instanceof OptionError ? 2 : 1);
  },
);
