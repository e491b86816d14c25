import path from 'node:path';
import type Docker from 'dockerode';
import { GenericContainer, getContainerRuntimeClient, Wait } from 'testcontainers';
import { Progress } from '../../../pkg/cluster/model/contracts/progress.ts';
import { ensureNodeImage } from '../../../pkg/cluster/drivers/docker/node-image.ts';
import { ownInstallation } from '../../../pkg/cluster/host/package-directory.ts';

/** Returns the name of this checkout's node image, which is built if the engine lacks it. */
export async function nodeImage(): Promise<string> {
  const dockerode = (await getContainerRuntimeClient()).container.dockerode as unknown as Docker;
  const progress = new Progress(() => undefined, Date.now, false);
  return ensureNodeImage(dockerode, { ...ownInstallation(), stateDirectory: path.resolve('.coxswain'), progress });
}

/** Has the node image's programs, but runs no cluster. Testcontainers would wait for the image's health check. */
export async function toolContainer(): Promise<GenericContainer> {
  return new GenericContainer(await nodeImage()).withWaitStrategy(Wait.forListeningPorts());
}
