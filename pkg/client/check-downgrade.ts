import { downgradeCheckPath, DowngradeError, type DataLoss } from '../api/downgrade-error.ts';
import { findKubernetesVersion, isAtLeast, type KubernetesVersion } from '../base/kubernetes-version.ts';
import type { ApiClient } from './api-client.ts';

/** Throws DowngradeError if the API server has a later version than `target`, and data that `target` would lose. */
export async function checkDowngrade(client: Pick<ApiClient, 'raw'>, target: KubernetesVersion): Promise<void> {
  const { gitVersion } = await client.raw<{ readonly gitVersion: string }>('GET', '/version');
  const running = findKubernetesVersion(gitVersion);
  if (running === undefined || isAtLeast(target, running)) return;
  const loss = await client.raw<DataLoss>('GET', `${downgradeCheckPath}?to=${target}`);
  if (loss.count > 0) throw new DowngradeError(running, target, loss);
}
