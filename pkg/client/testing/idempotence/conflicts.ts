import { FaultyRun } from '../../../base/testing/faulty-run.ts';
import type { Trial } from './component-idempotence.ts';
import type { FailedWrite } from './component-transport.ts';
import { type Component, MemoryCluster } from './memory-cluster.ts';

/** Runs the component for the duration of the trial. */
export function runTrial(
  cluster: MemoryCluster,
  component: Component,
  { seconds = 30, others = () => undefined }: Trial,
  failedWrite?: FailedWrite,
): Promise<void> {
  return cluster.run({ component, seconds, others, ...(failedWrite && { failedWrite }) }, new FaultyRun('no files'));
}

/** Returns the cluster at the start of the trial, and after each of its changes. */
export async function scenesOf(component: Component, trial: Trial): Promise<ReadonlyMap<string, MemoryCluster>> {
  const started = new MemoryCluster(trial.customKinds);
  await trial.start(started);
  const scenes = new Map([['is new', started]]);
  if (trial.then === undefined) return scenes;
  const settled = started.copy(9);
  await runTrial(settled, component, trial);
  for (const [name, step] of Object.entries(trial.then)) {
    const cluster = settled.copy(10);
    step(cluster);
    scenes.set(name, cluster);
  }
  return scenes;
}

/** Tests that a component converges to the same objects after one 409 on any of its writes. */
export function testConflicts(
  name: string,
  component: Component,
  trial: Trial,
  kinds: readonly FailedWrite['kind'][] = ['conflicting'],
): void {
  test.each(kinds)(`${name}: retries every write that is %s`, async (kind) => {
    for (const [scene, prepared] of await scenesOf(component, trial)) {
      const plain = prepared.copy();
      await runTrial(plain, component, trial);
      const { objects } = plain.state;
      for (let atWrite = 0; ; atWrite++) {
        const cluster = prepared.copy();
        await runTrial(cluster, component, trial, { kind, atWrite });
        const [write] = cluster.traffic.failed;
        if (write === undefined) break;
        const where = { scene, atWrite, write };
        expect({ ...where, objects: cluster.state.objects }).toEqual({ ...where, objects });
      }
    }
  });
}
