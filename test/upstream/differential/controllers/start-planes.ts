import { setMaxListeners } from 'node:events';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { until } from '../../../../pkg/base/testing/until.ts';
import type { Credentials } from '../../../support/control-plane/credentials.ts';
import type { Server, Servers } from '../servers.ts';
import { startMetricsServer } from './metrics-server.ts';
import { Plane } from './plane.ts';
import type { Planes } from './play-history.ts';

/** Periods are short, so that states settle quickly. The nodes have no kubelet that would renew their leases. */
const controllerManagerFlags = [
  '--node-monitor-period=2s',
  '--node-monitor-grace-period=36000s',
  '--node-startup-grace-period=36000s',
  '--node-eviction-rate=100',
  '--horizontal-pod-autoscaler-sync-period=4s',
  '--horizontal-pod-autoscaler-downscale-stabilization=1s',
  '--pvclaimbinder-sync-period=8s',
];

/** Returns the file's path. */
function writeSchedulerConfig({ dir, schedulerKubeconfig }: Credentials): string {
  const file = path.join(dir, 'scheduler.json');
  // The score for balanced allocation has changed since 1.34.
  const plugins = { score: { disabled: [{ name: 'NodeResourcesBalancedAllocation' }] } };
  const config = {
    apiVersion: 'kubescheduler.config.k8s.io/v1',
    kind: 'KubeSchedulerConfiguration',
    leaderElection: { leaderElect: false },
    clientConnection: { kubeconfig: schedulerKubeconfig },
    podInitialBackoffSeconds: 1,
    podMaxBackoffSeconds: 1,
    percentageOfNodesToScore: 100,
    profiles: [{ schedulerName: 'default-scheduler', plugins }],
  };
  writeFileSync(file, JSON.stringify(config));
  return file;
}

async function startPlane(server: Server, ownFlags: readonly string[], signal: AbortSignal): Promise<Plane> {
  const { client, credentials } = server;
  const plane = new Plane(client, credentials.adminKubeconfig);
  const metricsServer = await startMetricsServer(plane, credentials);
  signal.addEventListener('abort', () => metricsServer.close());
  await plane.createSharedObjects();
  // Upstream's autoscaler would not repeat discovery for a while.
  await until('the metrics APIs', async () => {
    const { status } = await client.send({ method: 'GET', path: '/apis/external.metrics.k8s.io/v1beta1' });
    return status === 200;
  });
  server.plane.startControllers({
    controllerManager: [...controllerManagerFlags, ...ownFlags],
    scheduler: [`--config=${writeSchedulerConfig(credentials)}`],
  });
  return plane;
}

/** Starts the controllers and schedulers, and runs `use` once both sides react. Rejects if one of them stops reacting. */
export async function withPlanes<T>(servers: Servers, use: (planes: Planes) => Promise<T>): Promise<T> {
  const stop = new AbortController();
  // Each informer listens.
  setMaxListeners(0, stop.signal);
  const { upstream, coxswain } = servers.both;
  try {
    const planes = await Promise.all([
      startPlane(upstream, [`--flex-volume-plugin-dir=${path.join(upstream.credentials.dir, 'flex')}`], stop.signal),
      // This turns off the built-in load balancer, which upstream lacks.
      startPlane(coxswain, ['--cloud-provider=external'], stop.signal),
    ]);
    const failure = new Promise<never>((_, reject) => {
      for (const plane of planes) plane.run(stop.signal).catch(reject);
    });
    const started = until('the controllers', () => planes.every(({ roundTrips }) => roundTrips > 2), {
      timeoutMs: 300_000,
    });
    return await Promise.race([failure, started.then(() => use(planes))]);
  } finally {
    stop.abort();
  }
}
