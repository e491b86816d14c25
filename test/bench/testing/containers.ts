import { CoreV1Api, KubeConfig } from '@kubernetes/client-node';
import { CoxswainContainer, type StartedCoxswainContainer } from '../../../pkg/libraries/testcontainers/library.ts';
import { connectToKubeconfig } from '../../robustness/rollback/tested-cluster.ts';
import { prepareForTests, timeCleanUp } from './rollbacks.ts';

const podCount = 10;

async function timed(work: () => Promise<unknown>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return performance.now() - beganMs;
}

async function runPods(cluster: StartedCoxswainContainer): Promise<void> {
  const config = new KubeConfig();
  config.loadFromString(cluster.kubeConfig);
  const api = config.makeApiClient(CoreV1Api);
  const container = { name: 'c', image: 'busybox', command: ['sleep', '12345'] };
  for (let index = 0; index < podCount; index++)
    await api.createNamespacedPod({
      namespace: 'default',
      body: { metadata: { name: `p${index}` }, spec: { containers: [container] } },
    });
  for (;;) {
    const { items } = await api.listNamespacedPod({ namespace: 'default' });
    if (items.every(({ status }) => status?.phase === 'Running')) return;
    await new Promise((resolve) => {
      setTimeout(resolve, 200);
    });
  }
}

async function restoreTimes(cluster: StartedCoxswainContainer): Promise<readonly number[]> {
  const client = connectToKubeconfig(cluster.kubeConfig);
  await prepareForTests(client);
  const prepared = await cluster.snapshot();
  const times = [];
  for (let round = 0; round < 5; round++) times.push(await timeCleanUp(client, () => cluster.restore(prepared)));
  client.close();
  return times;
}

/** Starts clusters in containers one after another, and returns the milliseconds for each step. */
export async function containerTimes(clusters: number): Promise<ReadonlyMap<string, readonly number[]>> {
  const rows = { start: [] as number[], reset: [] as number[], restore: [] as number[] };
  for (let run = 0; run < clusters; run++) {
    const beganMs = performance.now();
    const cluster = await new CoxswainContainer().start();
    rows.start.push(performance.now() - beganMs);
    try {
      await runPods(cluster);
      rows.reset.push(await timed(() => cluster.reset()));
      rows.restore.push(...(await restoreTimes(cluster)));
    } finally {
      await cluster.stop();
    }
  }
  return new Map([
    ['container: start, with node and DNS', rows.start],
    [`container: reset with ${podCount} running pods`, rows.reset],
    ['container: restore after a test', rows.restore],
  ]);
}
