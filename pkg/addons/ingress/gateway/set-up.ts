import { findCondition } from '../../../api/meta/conditions.ts';
import { formatTime } from '../../../api/meta/time.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode, readOrUndefined } from '../../../client/client-error.ts';
import { className, type InstallDependencies, installGatewayApi } from './install.ts';
import { classStatus } from './plan-gateways.ts';
import { gatewayClasses } from './types.ts';

const attemptsMax = 5;

/** Installs the Gateway API and accepts the built-in class, unless the controller or its stand-in has done so. */
export async function setUpGatewayApi(client: ApiClient, deps: InstallDependencies): Promise<void> {
  const { clock, signal } = deps;
  const key = { name: className };
  const existingClass = await readOrUndefined(client.get(gatewayClasses, key, { signal }));
  if (findCondition(existingClass?.status?.conditions, 'Accepted')?.status === 'True') return;
  if (!(await installGatewayApi(client, deps))) return;
  for (let attempt = 1; ; attempt++) {
    const status = classStatus(await client.get(gatewayClasses, key, { signal }), formatTime(clock.nowMs()));
    try {
      await client.patch(gatewayClasses, key, { type: 'merge', body: { status }, subresource: 'status' }, { signal });
      return;
    } catch (err) {
      if (!hasCode(err, 'conflict') || attempt === attemptsMax) throw err;
    }
  }
}
