import { errorMessage } from '../../../pkg/base/errors.ts';
import { Cluster, type ClusterOptions } from './cluster.ts';
import { possibleFaults } from './faults.ts';
import { Model } from './model.ts';
import { membershipOperations, operations } from './operations.ts';
import { checkKeys, restartAndReadBack } from './read-back.ts';
import { damageAndRecover, type RecoveryOutcome } from './recovery.ts';

export interface HistoryTotals {
  readonly puts: number;
  readonly faults: number;
  readonly restarts: number;
  readonly recoveries: readonly RecoveryOutcome[];
}

/**
 * Runs each kind of operation and each fault once, in the order that the seed selects. Three consecutive seeds have
 * one, two and three members. Rejects with the steps so far and the members' logs.
 */
export async function runHistory(options: ClusterOptions): Promise<HistoryTotals> {
  const cluster = new Cluster(options);
  const model = new Model(cluster);
  const size = (options.seed % 3) + 1;
  const faults = cluster.shuffled(possibleFaults(size));
  const steps = [`start ${size}`];
  const recoveries: RecoveryOutcome[] = [];
  let restarts = 0;
  const waitUntilServing = async (): Promise<void> => {
    for (const member of cluster.members) await checkKeys(cluster, model, member, false);
  };
  try {
    while (cluster.members.length < size) await cluster.createMember();
    for (const member of cluster.members) cluster.start(member, 'new');
    // The members have no snapshot yet.
    recoveries.push(await damageAndRecover(cluster, model, steps));
    await model.putMany(160);
    await waitUntilServing();
    for (const [index, operation] of cluster.shuffled(operations).entries()) {
      const fault = faults[index];
      if (fault !== undefined) {
        const victim = cluster.pick(cluster.members);
        steps.push(`${fault.name} of ${victim.name}`);
        await fault(cluster, model, victim);
        await waitUntilServing();
      }
      const member = cluster.pick(cluster.members);
      steps.push(`${operation.name} through ${member.name}`);
      for await (const _ of operation(cluster, model, member)) {
        steps.push('restart');
        await restartAndReadBack(cluster, model, member);
        restarts++;
        if (membershipOperations.includes(operation)) recoveries.push(await damageAndRecover(cluster, model, steps));
      }
    }
    return { puts: model.keys.size + model.deletedKeys.size, faults: faults.length, restarts, recoveries };
  } catch (cause) {
    const report = [
      `seed ${options.seed} fails: ${errorMessage(cause)}`,
      `Steps: ${steps.join(', ')}`,
      cluster.describe(),
    ];
    throw new Error(report.join('\n'), { cause });
  } finally {
    await cluster.destroy();
  }
}
