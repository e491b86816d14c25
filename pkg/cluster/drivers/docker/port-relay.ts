/** Lets a container engine open the host ports that only root may open. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { PortMapping } from '../../config/port-mappings.ts';
import { relayReady } from '../../forwarding/relay-ports.ts';
import { builtInCommand } from '../../host/built-in-kubectl.ts';
import { followEngine, hasStatus, unlessMissing } from './engine.ts';

/** It has no files, so nothing is pulled. The container runs the host's Node.js. */
const repo = 'coxswain/empty';
const emptyArchiveBytes = 1024;
const startMsMax = 30_000;

function relayConfig(bundle: string, mappings: readonly PortMapping[]): Docker.ContainerCreateOptions {
  const [node, start = ''] = builtInCommand(bundle, []);
  const libraries = ['/usr', '/lib', '/lib64', '/nix/store'].filter((directory) => existsSync(directory));
  const mounts = [
    ...libraries.map((directory) => ({ Source: directory, Target: directory })),
    { Source: node, Target: '/node' },
    { Source: path.join(path.dirname(start), 'listen.cjs'), Target: '/listen.cjs' },
  ];
  return {
    Image: repo,
    Cmd: ['/node', '/listen.cjs', '--relay', JSON.stringify(mappings)],
    // The output then has no frames.
    Tty: true,
    StopSignal: 'SIGKILL',
    HostConfig: {
      AutoRemove: true,
      NetworkMode: 'host',
      UsernsMode: 'host',
      ReadonlyRootfs: true,
      CapDrop: ['ALL'],
      // The mounted files may be readable only by the user.
      CapAdd: ['NET_BIND_SERVICE', 'DAC_OVERRIDE'],
      SecurityOpt: ['label=disable'],
      Mounts: mounts.map((mount) => ({ ...mount, Type: 'bind', ReadOnly: true })),
    },
  };
}

/** Starts a container that runs `relayPorts`, and that the engine removes when it exits. Throws if it does not work. */
export async function startPortRelay(
  docker: Docker,
  { stateDirectory, bundle }: { readonly stateDirectory: string; readonly bundle: string },
  mappings: readonly PortMapping[],
): Promise<void> {
  if ((await unlessMissing(docker.getImage(repo).inspect())) === undefined)
    await followEngine(docker, await docker.importImage(Readable.from([Buffer.alloc(emptyArchiveBytes)]), { repo }));
  const id = createHash('sha256').update(stateDirectory).digest('hex').slice(0, 8);
  const name = `coxswain-ports-${id}-${mappings[0]?.relayPort}`;
  const container = await docker.createContainer({ ...relayConfig(bundle, mappings), name });
  const output = (await container.attach({ stream: true, stdout: true, stderr: true })) as unknown as Readable;
  try {
    await container.start();
    let last = 'its container did not start';
    for await (const line of createInterface({ input: output, signal: AbortSignal.timeout(startMsMax) })) {
      if (line.trim() === relayReady) return;
      last = line.trim() || last;
    }
    throw new Error(last);
  } catch (err) {
    await container.remove({ force: true }).catch((removal: unknown) => {
      if (!hasStatus(removal, 404, 409)) throw removal;
    });
    throw err;
  } finally {
    output.destroy();
  }
}
