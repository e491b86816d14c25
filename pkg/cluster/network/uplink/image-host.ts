/** Connects the image commands, and the processes that look after images, to the nodes of a sandbox. */
import { spawn } from 'node:child_process';
import path from 'node:path';
import type { ClientDependencies } from '../../../client/api-client.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { loadAdminConfig } from '../../host/admin-kubeconfig.ts';
import type { Runnable, ServiceDependencies } from '../../../base/lifecycle.ts';
import { hostnameOfNode } from '../../model/contracts/topology.ts';
import { readValue } from '../../host/proc.ts';
import { mustRun } from '../../host/run-command.ts';
import { nodePids, sandboxPid } from '../../host/sandbox-process.ts';
import { standardPath, Toolbox, type Command } from '../../host/toolbox.ts';
import { scriptCommand } from '../../host/shell-script.ts';
import { BuildCollector } from '../../images/retention/build-collector.ts';
import { journalName } from '../../images/changes/work-directory.ts';
import { imagePlaces } from '../../images/store/cluster-images.ts';
import { listImageUsers, type ImageUser } from '../../images/retention/image-users.ts';
import {
  containerdSocket,
  dockerCriSocket,
  NodeRuntime,
  type RuntimeAddress,
} from '../../images/node-images/node-runtime.ts';
import { layerCollector } from '../../images/shared-layers/layer-collector.ts';
import { nodeDirectory, sandboxFiles } from '../../model/state/layout.ts';
import { bootFiles } from '../../model/state/node-disk.ts';

/** `rootDirectory` returns undefined for a node that is left out. */
function addresses(root: string, rootDirectory: (node: string) => string | undefined): readonly RuntimeAddress[] {
  const criSocket = sandboxFiles.runtime.read(root) === 'docker' ? dockerCriSocket : undefined;
  return (sandboxFiles.nodeList.read(root) ?? []).flatMap((node) => {
    const directory = rootDirectory(node.name);
    if (directory === undefined) return [];
    return {
      hostname: hostnameOfNode(node),
      rootDirectory: directory,
      disk: nodeDirectory(root, node.name),
      criSocket,
    };
  });
}

/** Returns the running nodes, for a process that has the host's /proc. */
export function runningRuntimes(root: string): readonly RuntimeAddress[] {
  return addresses(root, (name) => {
    const pids = nodePids(root, name);
    return pids && `/proc/${pids.join('/root/proc/')}/root`;
  });
}

/** Returns all nodes, for a process in the sandbox. The sockets of stopped ones do not exist. */
function runtimesInSandbox(root: string): readonly RuntimeAddress[] {
  return addresses(root, (name) => `/proc/${readValue(bootFiles.pid.pathIn(nodeDirectory(root, name))) || 0}/root`);
}

/** The sandbox has the root filesystem's tools, and sees the state directory at its path on the host. */
function inSandbox(root: string, kinds: readonly ('mount' | 'pid')[], command: readonly string[]): Command {
  const environment = ['/usr/bin/env', '-i', `PATH=${standardPath}`, 'LC_ALL=C'];
  return new Toolbox(path.dirname(root)).enter(sandboxPid(root) ?? 0, kinds, [...environment, ...command]);
}

export function runInSandbox(root: string, command: readonly string[]): Promise<string> {
  const [program, ...args] = inSandbox(root, ['mount'], command);
  return mustRun(program, args);
}

/** Starts image-janitor.sh, in a session that Ctrl+C does not reach. It ends with the cluster at the latest. */
export function startJanitor(root: string, workDirectory: string): () => void {
  const sockets = runtimesInSandbox(root).map(({ rootDirectory }) => rootDirectory + containerdSocket);
  const [program, ...args] = inSandbox(
    root,
    ['mount', 'pid'],
    scriptCommand('image-janitor.sh', [workDirectory, journalName, ...sockets]),
  );
  const janitor = spawn(program, args, { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  janitor.on('error', () => undefined).unref();
  janitor.stdin.on('error', () => undefined);
  return () => void janitor.stdin.end('\n');
}

export async function listUsersWith(kubeconfig: string, deps: ClientDependencies): Promise<readonly ImageUser[]> {
  const client = connectClient(loadAdminConfig(kubeconfig), deps);
  return listImageUsers(client).finally(() => client.close());
}

/** Returns the service that removes replaced builds, for a process in the sandbox. */
export function sandboxBuildCollector(root: string, kubeconfig: string, deps: ClientDependencies): Runnable {
  const options = {
    places: imagePlaces(path.dirname(root)),
    connect: () => runtimesInSandbox(root).map((address) => new NodeRuntime(address)),
    listUsers: () => listUsersWith(kubeconfig, deps),
  };
  return new BuildCollector(options, deps);
}

/** Returns the service that removes unused layers, for a process in the sandbox, which is root of the nodes. */
export function sandboxLayerCollector(root: string, deps: ServiceDependencies): Runnable {
  return layerCollector(root, (command) => mustRun('env', command), deps);
}
