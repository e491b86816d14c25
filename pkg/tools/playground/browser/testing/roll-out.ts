import { SystemClock } from '../../../../base/clock.ts';
import { ApiClient } from '../../../../client/api-client.ts';
import { deployments, pods } from '../../../../client/resources.ts';
import { startBrowserControlPlane } from '../browser-control-plane.ts';

const namespace = 'default';
const app = { app: 'web' };

/** Starts a control plane, rolls out a Deployment with three replicas, and returns the phases of its pods. */
export async function rollOut(): Promise<readonly (string | undefined)[]> {
  const plane = await startBrowserControlPlane({ nodes: 1 });
  const client = new ApiClient(
    { server: 'https://tab' },
    plane.transport('kubernetes-admin', 'system:masters'),
    { token: () => undefined },
    { clock: new SystemClock() },
  );
  const template = { metadata: { labels: app }, spec: { containers: [{ name: 'web', image: 'nginx' }] } };
  const spec = { replicas: 3, selector: { matchLabels: app }, template };
  await client.create(deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'web', namespace },
    spec,
  });
  for await (const { object } of client.watch(deployments, { namespace }))
    if (object.status?.availableReplicas === 3) break;
  const { items } = await client.list(pods, { namespace });
  await plane.stop();
  return items.map(({ status }) => status?.phase);
}
