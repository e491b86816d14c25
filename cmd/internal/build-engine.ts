import { type Advice, formatAdvice } from '../../pkg/base/advice.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import { runMain } from '../../pkg/base/main.ts';
import { openBackend } from '../../pkg/cluster/drivers/drivers.ts';
import { clusterPruneAdvice } from '../../pkg/cluster/drivers/namespaces/backend/prune-images.ts';
import { runEngineService } from '../../pkg/cluster/builder/engine/engine-service.ts';
import { substitutesRoot } from '../../pkg/cluster/model/config/component-settings.ts';
import { Progress } from '../../pkg/cluster/model/contracts/progress.ts';
import { ownInstallation } from '../../pkg/cluster/host/package-directory.ts';
import { volumeMount } from '../../pkg/cluster/drivers/docker/container-config.ts';
import { LocalCluster } from '../../pkg/cluster/cluster.ts';
import { TiltCluster } from '../../pkg/cluster/contexts/tilt-cluster.ts';

/** Runs the service that keeps the build engine of a cluster. It loads images as `coxswain load` does. */
export function serveBuildEngine(stateDirectory: string): Promise<void> {
  const logger = createLogger('build-engine');
  return runMain(logger, (signal) => {
    // The path in a container of the docker driver means nothing on the user's host.
    const selector = stateDirectory.startsWith(`${volumeMount.Target}/clusters/`) ? undefined : { stateDirectory };
    const format = (text: Advice): string => formatAdvice(text, { cluster: selector });
    const print = (text: Advice): void => logger.info({}, format(text).trim());
    const host = { ...ownInstallation(), env: process.env, progress: new Progress(print), print, signal };
    const cluster = new LocalCluster(stateDirectory, { ...host, backendOf: openBackend }, { driver: 'namespaces' });
    const tilt = new TiltCluster(stateDirectory, process.env);
    return runEngineService(
      {
        ...host,
        stateDirectory,
        logger,
        format,
        nodes: async () => (await cluster.status()).nodes,
        pruneAdvice: () => clusterPruneAdvice(stateDirectory).then((text) => text && format(text)),
        isClusterOfClients: (socket) => tilt.isThisCluster(socket),
        substitutesRoot: substitutesRoot(cluster.spec),
        load: (layout) => cluster.service.loadImages({ sources: [layout] }),
      },
      signal,
    );
  });
}
