import type Docker from 'dockerode';
import { runtimeError } from './runtime-error.ts';
import type { HostEnvironment } from './host-environment.ts';

/** An engine has no other way to say it. */
const unknownCapability = /unknown capability: "(?:CAP_)?([A-Z_]+)"/;

/**
 * Creates a container. Engines before 23 do not know the capabilities that came with Linux 5.8 and 5.9, and refuse them
 * one at a time: "all" leaves those out from then on. Who asks for one of them by its name gets the refusal.
 */
export async function createContainer(
  docker: Pick<Docker, 'createContainer'>,
  environment: HostEnvironment,
  makeOptions: () => Docker.ContainerCreateOptions,
): Promise<Docker.Container> {
  for (;;)
    try {
      return await docker.createContainer(makeOptions());
    } catch (err) {
      const name = unknownCapability.exec(runtimeError(err).message)?.[1];
      if (name === undefined || environment.unknownCapabilities.has(name)) throw err;
      environment.unknownCapabilities.add(name);
    }
}
