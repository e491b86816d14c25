/** Installs the chart of test/e2e/shop, on Coxswain and on upstream's components. */
import { copyFile } from 'node:fs/promises';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { persistentVolumeClaims, pods } from '../../../pkg/client/resources.ts';
import { checkResult, mustRun } from '../../../pkg/cluster/host/run-command.ts';
import { shopPaths } from '../../e2e/shop/shop-inputs.ts';
import { applyManifests, waitForDeployment, waitUntilTrue } from '../../robustness/rollback/tested-cluster.ts';
import { UpstreamCluster } from '../startup/upstream/upstream-cluster.ts';
import { medianOfRounds, staticVolume, timeOf } from './rollbacks.ts';

const claimNames = ['postgres-0', 'redis-0', 'store-0', 'store-1', 'store-2'].map((pod) => `data-${pod}`);

/** The application waits for its database here, because a back-off would lengthen upstream's time. */
export async function installShop(kubeconfig: string, ...values: string[]): Promise<void> {
  const flags = [`--kubeconfig=${kubeconfig}`, '--wait', `--set=${['web.connectSeconds=120', ...values].join()}`];
  await mustRun(shopPaths.helm, ['install', 'shop', `${shopPaths.example}/chart`, ...flags]);
}

async function deleteShop(kubeconfig: string, client: ApiClient): Promise<void> {
  const query = { namespace: 'default' };
  await mustRun(shopPaths.helm, ['uninstall', 'shop', `--kubeconfig=${kubeconfig}`]);
  for (const name of claimNames) await client.delete(persistentVolumeClaims, { ...query, name });
  await waitUntilTrue('the pods and the claims are gone', async () => {
    const lists = await Promise.all([client.list(pods, query), client.list(persistentVolumeClaims, query)]);
    return lists.every(({ items }) => items.length === 0);
  });
}

/** Returns the milliseconds for deleting the release with its claims, and installing it again. */
export async function timeUpstreamReinstall(): Promise<number> {
  const cluster = await UpstreamCluster.prepare(0);
  const onNode = async (...command: string[]) => checkResult(command, await cluster.firstNode.exec(command));
  let volumeCount = 0;
  try {
    const client = await cluster.create();
    const addVolumes = async () => {
      for (const claim of claimNames) {
        const name = `volume-${volumeCount++}`;
        await onNode('mkdir', '-m', '777', `/var/lib/${name}`);
        await applyManifests(client, staticVolume('default', name, claim));
      }
    };
    await copyFile(shopPaths.image, cluster.firstNode.pathFromHere('/var/lib/shop.tar'));
    await onNode('ctr', '--namespace=k8s.io', 'images', 'import', '/var/lib/shop.tar');
    await waitForDeployment(client, 'kube-system', 'coredns');
    await addVolumes();
    await installShop(cluster.kubeconfig);
    return await medianOfRounds(Number(process.env['BENCH_RUNS'] ?? 0) || 3, async () => {
      const deletionMs = await timeOf(() => deleteShop(cluster.kubeconfig, client));
      await addVolumes();
      return deletionMs + (await timeOf(() => installShop(cluster.kubeconfig)));
    }).finally(() => client.close());
  } finally {
    await cluster.close();
  }
}
