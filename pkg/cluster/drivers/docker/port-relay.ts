/** Lets a container engine open the host ports that only root may open, and a port on one of its own networks. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import type { PortMapping } from '../../model/config/port-mappings.ts';
import { apiPort } from '../../model/contracts/topology.ts';
import { relayReady } from '../../network/forwarding/relay-ports.ts';
import { mainScript } from '../../host/built-in-kubectl.ts';
import { sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import { shortHash } from './container-config.ts';
import { followEngine, hasStatus, unlessMissing } from './engine.ts';
import { neededLibraryPath } from '../../host/own-nodejs.ts';

/** It has no files, so nothing is pulled. The container runs the host's Node.js. */
const repo = 'coxswain/empty';
const emptyArchiveBytes = 1024;
const startMsMax = 30_000;

interface RelayedCluster {
  readonly stateDirectory: string;
  readonly bundle: string;
}

interface Relay {
  readonly name: string;
  readonly args: readonly string[];
  readonly network: string;
  readonly aliases?: string[];
  readonly mounts?: readonly { readonly Source: string; readonly Target: string }[];
}

function relayConfig(bundle: string, relay: Relay): Docker.ContainerCreateOptions {
  const node = process.execPath;
  const start = mainScript(bundle);
  const libraryPath = neededLibraryPath();
  const directories = new Set(['/usr', '/lib', '/lib64', '/nix/store', ...libraryPath.split(':')]);
  const libraries = [...directories].filter((directory) => existsSync(directory));
  const mounts = [
    ...libraries.map((directory) => ({ Source: directory, Target: directory })),
    { Source: node, Target: '/node' },
    { Source: path.join(path.dirname(start), 'listen.cjs'), Target: '/listen.cjs' },
    ...(relay.mounts ?? []),
  ];
  return {
    name: relay.name,
    Image: repo,
    Cmd: ['/node', '/listen.cjs', ...relay.args],
    ...(libraryPath !== '' && { Env: [`LD_LIBRARY_PATH=${libraryPath}`] }),
    // The output then has no frames.
    Tty: true,
    StopSignal: 'SIGKILL',
    HostConfig: {
      AutoRemove: true,
      NetworkMode: relay.network,
      UsernsMode: 'host',
      ReadonlyRootfs: true,
      CapDrop: ['ALL'],
      // The mounted files may be readable only by the user.
      CapAdd: ['NET_BIND_SERVICE', 'DAC_OVERRIDE'],
      SecurityOpt: ['label=disable'],
      Mounts: mounts.map((mount) => ({ ...mount, Type: 'bind', ReadOnly: true })),
    },
    NetworkingConfig: relay.aliases && { EndpointsConfig: { [relay.network]: { Aliases: relay.aliases } } },
  };
}

/** Starts a container that runs `relayPorts`. */
export function startPortRelay(
  docker: Docker,
  { stateDirectory, bundle }: RelayedCluster,
  mappings: readonly PortMapping[],
): Promise<void> {
  const name = `coxswain-ports-${shortHash(stateDirectory).slice(0, 8)}-${mappings[0]?.relayPort}`;
  return startRelay(docker, bundle, { name, args: ['--relay', JSON.stringify(mappings)], network: 'host' });
}

/** Starts a container that runs `relayApiSocket`, unless the cluster has one. */
export async function startApiRelay(
  docker: Docker,
  { stateDirectory, bundle }: RelayedCluster,
  network: string,
  alias: string,
): Promise<void> {
  const name = `coxswain-api-${shortHash(stateDirectory)}`;
  const mounts = [{ Source: sandboxFiles.apiSocket.pathIn(sandboxOf(stateDirectory)), Target: '/api.sock' }];
  const args = ['--relay-api', '/api.sock', String(apiPort)];
  if ((await unlessMissing(docker.getContainer(name).inspect())) === undefined)
    await startRelay(docker, bundle, { name, args, network, aliases: [alias], mounts });
}

/** The engine removes the container when it exits. Throws if it does not work. */
async function startRelay(docker: Docker, bundle: string, relay: Relay): Promise<void> {
  if ((await unlessMissing(docker.getImage(repo).inspect())) === undefined)
    await followEngine(docker, await docker.importImage(Readable.from([Buffer.alloc(emptyArchiveBytes)]), { repo }));
  const container = await docker.createContainer(relayConfig(bundle, relay));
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
