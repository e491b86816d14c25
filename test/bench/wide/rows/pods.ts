/** The life of pods, alone and in a Deployment. */
import type { WatchEvent } from '../../../../pkg/client/watch-stream.ts';
import { pods } from '../../../../pkg/client/resources.ts';
import type { Pod } from '../../../../pkg/generated/types/core-v1.ts';
import { median } from '../../../support/median.ts';
import { repeat } from '../programs.ts';
import { secondsOf } from '../recorder.ts';
import { defaultNamespace, type Rig } from '../rig.ts';

const image = 'nginx:1.22.1';

/** Sends a request that returns a pod, and waits for a later event of that pod. */
async function changePod(
  { client }: Rig,
  change: Promise<Pod>,
  isDone: (event: WatchEvent<Pod>) => boolean,
): Promise<void> {
  const { name, resourceVersion } = (await change).metadata;
  const query = { namespace: 'default', fieldSelector: `metadata.name=${name}`, resourceVersion };
  for await (const event of client.watch(pods, query, { signal: AbortSignal.timeout(120_000) })) {
    if (isDone(event)) return;
  }
  throw new Error(`the watch of ${name} has ended early`);
}

export async function measurePods(rig: Rig): Promise<void> {
  const { recorder, client } = rig;
  const count = recorder.sized(5);
  const starts: number[] = [];
  const deletions: number[] = [];
  const isReady = ({ object }: WatchEvent<Pod>): boolean => object.status?.containerStatuses?.[0]?.ready === true;
  const isGone = ({ type }: WatchEvent<Pod>): boolean => type === 'DELETED';
  await repeat(count, async (index) => {
    const pod = { metadata: { name: `pod-${index}` }, spec: { containers: [{ name: 'main', image }] } };
    const collection = `${defaultNamespace}/pods`;
    starts.push(await secondsOf(() => changePod(rig, client.raw('POST', collection, pod), isReady)));
    deletions.push(await secondsOf(() => changePod(rig, client.raw('DELETE', `${collection}/pod-${index}`), isGone)));
  });
  await recorder.row('pods/start', `a pod until it is ready, median of ${count}`, () =>
    Promise.resolve(median(starts)),
  );
  await recorder.row('pods/delete', `its deletion, median of ${count}`, () => Promise.resolve(median(deletions)));

  // A node runs at most 110 pods, and a rollout adds a quarter.
  const replicas = Math.min(recorder.sized(8), 80);
  const rollOut = async (...command: readonly string[]): Promise<void> => {
    await rig.kubectl(...command);
    await rig.kubectl('rollout', 'status', 'deployment/many', '--timeout=10m');
  };
  await recorder.step('pods/deployment', `a Deployment of ${replicas} pods`, () =>
    rollOut('create', 'deployment', 'many', `--image=${image}`, `--replicas=${replicas}`),
  );
  await recorder.row('pods/rollout', 'its rollout', () => rollOut('rollout', 'restart', 'deployment/many'));
  await recorder.step('pods/collect', 'its deletion in the foreground', () =>
    rig.kubectl('delete', 'deployment/many', '--cascade=foreground'),
  );
}
