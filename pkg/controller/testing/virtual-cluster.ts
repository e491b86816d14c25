import type { Features } from '../../api/features/features.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { FaultyRun } from '../../base/testing/faulty-run.ts';
import { MemoryCluster } from '../../client/testing/idempotence/memory-cluster.ts';
import type { Step } from '../../client/testing/idempotence/steps.ts';
import { managerOf } from './idempotence/controller-trial.ts';
import { usualOptions } from './idempotence/options.ts';
import { usualTrials } from './idempotence/usual-trials.ts';

const options = usualOptions();

interface Script {
  /** The changes, by the second at which they happen. Those of second 0 come before the controller starts. */
  readonly steps?: Readonly<Record<number, Step>>;
  readonly seconds?: number;
  /** Replaces the other actors of the trial. */
  readonly others?: Step;
  readonly features?: Features;
  readonly fastTimers?: boolean;
}

/** Runs a controller in virtual time, starting with the objects of its usual trial. */
export async function runScript(name: string, script: Script): Promise<MemoryCluster> {
  const trial = usualTrials[name];
  if (trial === undefined) throw new Error(`${name} has no trial`);
  const { steps = {}, seconds = 30, others = trial.others ?? (() => undefined), features = defaultFeatures } = script;
  const cluster = new MemoryCluster(trial.customKinds);
  await trial.start(cluster);
  for (const [second, step] of Object.entries(steps)) {
    if (second === '0') step(cluster);
    else cluster.clock.after(Number(second) * 1000, () => step(cluster));
  }
  const component = managerOf(
    [name],
    options.then((usual) => ({ ...usual, features, fastTimers: script.fastTimers ?? false })),
  );
  await cluster.run({ component, seconds, others }, new FaultyRun('no files'));
  return cluster;
}
