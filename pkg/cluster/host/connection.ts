/**
 * A state directory has two kubeconfigs. `kubeconfig` is for the user, who may select another context in it, or remove
 * it. Coxswain connects only with the other one, which has nothing but the administrator of this cluster.
 */
import { advice, coxswain, setting } from '../../base/advice.ts';
import { attempt } from '../../base/errors.ts';
import { replaceFileSync } from '../../base/files/replace-file.ts';
import { adminFile } from '../model/config/quick-node.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { isControlPlane } from '../model/contracts/topology.ts';
import { kubeconfigOf, nodeDirectory, sandboxFiles, sandboxOf, stateFiles } from '../model/state/layout.ts';
import { pathOnDisk } from '../model/state/node-disk.ts';
import {
  adminEntries,
  hasOnlyNamedClusters,
  refreshedKubeconfig,
  withServer,
  withTlsServerName,
} from './admin-kubeconfig.ts';
import { readValue } from './proc.ts';
import { isOwnKubeconfig } from './state-directory.ts';

function connectionOnDisk(stateDirectory: string): string | undefined {
  const root = sandboxOf(stateDirectory);
  const control = sandboxFiles.nodeList.readUnlessDamaged(root)?.find(isControlPlane);
  const port = sandboxFiles.hostPort.read(root);
  if (control === undefined || port === undefined) return undefined;
  const admin = adminEntries(readValue(pathOnDisk(nodeDirectory(root, control.name), adminFile)));
  return admin && withTlsServerName(withServer(admin, `https://127.0.0.1:${port}`), 'kubernetes');
}

/** The file may be lost. The disks of containers and VMs are out of reach. */
function recoverConnection(stateDirectory: string): string | undefined {
  return connectionOnDisk(stateDirectory) ?? adminEntries(stateFiles.kubeconfig.read(stateDirectory) ?? '');
}

/** Returns the kubeconfig of the cluster's administrator. */
export function readConnection(stateDirectory: string): string {
  const text = stateFiles.connection.read(stateDirectory) ?? recoverConnection(stateDirectory);
  if (text !== undefined) return text;
  throw new ClusterError('not-up', 'the cluster has no kubeconfig yet', advice`run ${coxswain('start')}`);
}

/** Returns the path of that kubeconfig, and writes it first if it is missing. */
export function provideConnectionFile(stateDirectory: string): string {
  const file = stateFiles.connection.pathIn(stateDirectory);
  if (stateFiles.connection.read(stateDirectory) !== undefined) return file;
  const text = recoverConnection(stateDirectory);
  if (text !== undefined) replaceFileSync(file, text, { mode: 0o600 });
  return file;
}

/** Returns the user's kubeconfig with the current credentials, or undefined if that would overwrite other entries. */
function updatedUserKubeconfig(present: string | undefined, connection: string): string | undefined {
  if (present === undefined || /^[\s\0]*$/.test(present)) return connection;
  const server = /server: *(\S+)/.exec(connection)?.[1];
  if (!isOwnKubeconfig(present, server) && !hasOnlyNamedClusters(present)) return undefined;
  return attempt(() => refreshedKubeconfig(present, connection));
}

/** Writes both kubeconfigs. Whatever the user has done to theirs, an existing cluster starts. */
export async function saveConnection(
  stateDirectory: string,
  text: string,
  warn: (text: string) => void,
): Promise<void> {
  const userText = updatedUserKubeconfig(stateFiles.kubeconfig.read(stateDirectory), text);
  const file = kubeconfigOf(stateDirectory);
  if (userText !== undefined) {
    await stateFiles.kubeconfig.write(stateDirectory, userText);
  } else if (stateFiles.record.read(stateDirectory)?.isComplete === true) {
    warn(`Warning: ${file} no longer describes this cluster; if you remove it, the next start writes it again`);
  } else {
    const fix = advice`move that file, or use another state directory (${setting('state-dir', 'DIR')})`;
    throw new ClusterError('boot-failed', `${file} is the kubeconfig of another cluster`, fix);
  }
  await stateFiles.connection.write(stateDirectory, text);
}
