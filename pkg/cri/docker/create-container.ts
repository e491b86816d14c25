import type Docker from 'dockerode';
import { runtimeError } from './runtime-error.ts';
import type { HostEnvironment } from './host-environment.ts';

/** The engine reports this only in its message. */
const unknownCapability = /unknown capability: "(?:CAP_)?([A-Z_]+)"/;

/**
 * Creates a container. Engines before 23 do not know the capabilities added in Linux 5.8 and 5.9, and reject them one
 * at a time. "All" omits those from then on, but a container that requests one by name gets the error.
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
