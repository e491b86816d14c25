import { realpathSync } from 'node:fs';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { Environment } from '../../host/host-user.ts';
import { addressOf, localEngineAddresses } from './engine-address.ts';
import { connectEngine, connectTo, type ConnectedEngine } from './engine.ts';
import { isCopyOf } from '../../host/state-directory.ts';
import { stateFiles } from '../../model/state/layout.ts';
import type { EngineRecord } from '../../model/state/formats.ts';

/** The containers and the network of a cluster have this label. Its value is the path of the state directory. */
export const clusterLabel = 'io.coxswain.cluster';

/** The engine that has a cluster's containers, or that will get them. */
export type ClusterEngine = ConnectedEngine & Pick<EngineRecord, 'label' | 'image'>;

/** /var/run/docker.sock is often a symbolic link, which each desktop engine points to its own socket. */
function stableUrl(url: string): string {
  const socket = /^unix:\/\/(.+)/.exec(url)?.[1];
  return socket === undefined ? url : `unix://${realpathSync(socket)}`;
}

export function labelFilter(label: string): string {
  return JSON.stringify({ label: [`${clusterLabel}=${label}`] });
}

async function hasContainers({ docker }: ConnectedEngine, label: string): Promise<boolean> {
  return (await docker.listContainers({ all: true, filters: labelFilter(label) })).length > 0;
}

/** Without the record of the engine, the user's other local engines are searched for the cluster's containers. */
async function connectUnrecorded(stateDirectory: string, env: Environment): Promise<ConnectedEngine> {
  const current = await connectEngine(env);
  const hasRun = stateFiles.kubeconfig.existsIn(stateDirectory);
  if (!hasRun || (await hasContainers(current, stateDirectory))) return current;
  for (const address of localEngineAddresses(env)) {
    const other = await connectTo(address).catch(() => undefined);
    if (other !== undefined && (await hasContainers(other, stateDirectory))) return other;
  }
  return current;
}

/** Connects to the engine on which the cluster was created, whatever the current Docker context is. */
export async function connectClusterEngine(stateDirectory: string, env: Environment): Promise<ClusterEngine> {
  const file = stateFiles.engine.pathIn(stateDirectory);
  const record = stateFiles.engine.readUnlessDamaged(stateDirectory);
  if (record === undefined) {
    const found = await connectUnrecorded(stateDirectory, env);
    // A damaged record is an error only if the containers cannot be found without it.
    if (stateFiles.engine.existsIn(stateDirectory) && !(await hasContainers(found, stateDirectory)))
      stateFiles.engine.require(stateDirectory);
    return { ...found, label: stateDirectory };
  }
  const own = isCopyOf(stateDirectory, record.label)
    ? { label: stateDirectory }
    : { label: record.label, image: record.image };
  try {
    return { ...(await connectTo(addressOf(record.url, "the cluster's engine", env, record.tlsDirectory))), ...own };
  } catch (cause) {
    // The same engine may have a new address.
    const current = await connectEngine(env).catch(() => undefined);
    if (current !== undefined && (await hasContainers(current, own.label))) return { ...current, ...own };
    throw new ClusterError(
      'missing-program',
      `the container engine of this cluster does not respond at ${record.url}`,
      `start that engine, and check that you may use it; if it no longer exists, remove ${file}`,
      { cause },
    );
  }
}

/** Call this before a container is created. */
export async function recordEngine(stateDirectory: string, { address, label, image }: ClusterEngine): Promise<void> {
  const record: EngineRecord = { url: stableUrl(address.url), tlsDirectory: address.tlsDirectory, label, image };
  await stateFiles.engine.write(stateDirectory, record);
}
