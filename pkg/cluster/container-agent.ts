/** Runs in the container of a Docker cluster, and applies the host's requests to the cluster of namespaces there. */
import { lookup } from 'node:dns/promises';
import { readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { advice, type Advice } from '../base/advice.ts';
import { untilAborted } from '../base/signals.ts';
import { notRunningError } from './model/contracts/cluster-error.ts';
import type { AgentEngine, AgentMethods, NodeState, StartedState } from './drivers/docker/agent-methods.ts';
import type { ClusterService } from './service/cluster-service.ts';
import { serveCall, type ServedCaller } from './service/serve-call.ts';
import { namespaceHostChecks } from './host/namespace-checks.ts';
import { ownInstallation, packageDirectory } from './host/package-directory.ts';
import type { ClusterSpec } from './model/settings/cluster-spec.ts';
import { LocalCluster } from './cluster.ts';
import type { EngineHost } from './model/config/cluster-settings.ts';
import type { ClusterHost } from './drivers/backend.ts';
import { sandboxFiles, sandboxOf } from './model/state/layout.ts';
import { NamespacesBackend } from './drivers/namespaces/backend/namespaces-backend.ts';
import { workloadsNotReady } from './readiness/wait-for-pods.ts';
import type { ClusterNode } from './model/contracts/node.ts';
import { engineHostName } from './model/contracts/topology.ts';
import { adoptNodes } from './migrations/node-containers/adopt-nodes.ts';
import type { Conversion } from './migrations/node-containers/conversion.ts';

const lookupMs = 5_000;

const nodeStates = (nodes: readonly ClusterNode[]): readonly NodeState[] =>
  nodes.map(({ name, hostname, ip, ipv6, isUp, isPaused, notice }) => ({
    name,
    hostname,
    ip,
    ipv6,
    isUp,
    isPaused,
    notice,
  }));

/** Waits for a start, and describes the cluster. A cluster whose workloads do not recover is still running. */
async function stateAfter(cluster: LocalCluster, start: Promise<unknown>): Promise<StartedState> {
  const notReady = await workloadsNotReady(start);
  const { nodes } = await cluster.status();
  return {
    ...cluster.versions,
    nodes: nodeStates(nodes),
    kubeconfig: await readFile(cluster.kubeconfigFile, 'utf8'),
    notReady,
    notice: sandboxFiles.networkNotice.read(sandboxOf(cluster.stateDirectory)),
  };
}

/** Returns where the host is, as seen from this container. An offline cluster does not reach it. */
async function findHost({ offline }: ClusterSpec, engine: AgentEngine): Promise<EngineHost | undefined> {
  if (offline === true) return undefined;
  const found = await untilAborted(lookup(engineHostName, 4), AbortSignal.timeout(lookupMs)).catch(() => undefined);
  return { address: found?.address, isLoopback: engine.reachesHostLoopback };
}

/** Returns what the engine's kernel lacks. The host cannot try that kernel itself. */
async function kernelWarnings(stateDirectory: string): Promise<readonly Advice[]> {
  return (await namespaceHostChecks(stateDirectory))
    .filter(({ name, status }) => status === 'warning' && name === 'packet rules')
    .map(({ name, detail, fix = '' }) => advice`Warning: ${name} on the engine's host: ${detail}; ${fix}`);
}

interface MigrationMethods {
  adoptNodes(conversion: Conversion): Promise<void>;
}

function methodsOf(stateDirectory: string, caller: ServedCaller): ClusterService & AgentMethods & MigrationMethods {
  const host = { ...ownInstallation(), env: process.env, ...caller };
  const open = (engineHost?: EngineHost, requested?: ClusterSpec): LocalCluster => {
    // The engine publishes ports of the container's own address.
    const backendOf: ClusterHost['backendOf'] = async (context) =>
      new NamespacesBackend(context, { listenAddress: '0.0.0.0', engineHost });
    return new LocalCluster(stateDirectory, { ...host, backendOf }, requested);
  };
  const cluster = open();
  return {
    ...cluster.service,
    start: async ({ isReset, spec, changes, from, force, recoversEtcd, ...engine }) => {
      if (cluster.record?.isComplete !== true)
        for (const warning of await kernelWarnings(stateDirectory)) host.print(warning);
      const engineHost = await findHost(spec, engine);
      // The engine may have lost its volume, in which case the cluster is created again.
      const target = open(engineHost, changes);
      const start = isReset ? target.reset({ force }) : target.start({ from, inherited: spec, recoversEtcd });
      return stateAfter(cluster, start).finally(() => from !== undefined && rm(from, { force: true }));
    },
    upgrade: async ({ kubernetesVersion, ...engine }) => {
      const engineHost = await findHost(cluster.record?.spec ?? {}, engine);
      const target = open(engineHost);
      await target.locked(async () => (await target.open()).upgrade(kubernetesVersion));
    },
    setLoopbackPorts: ({ ports }) => {
      const close = cluster.spec.hostLoopbackPorts.filter((port) => !ports.includes(port));
      return cluster.changeLoopbackPorts({ allow: ports, close });
    },
    adoptNodes: (conversion) => adoptNodes(stateDirectory, conversion, host),
    version: () => Promise.resolve(cluster.versions),
    stop: (options) => cluster.stop(options),
    nodes: async () => nodeStates((await cluster.status()).nodes),
    pause: async ({ name, isPaused }) => {
      await (await cluster.status()).nodes.find((each) => each.name === name)?.setPaused?.(isPaused);
    },
    node: async ({ name, action }) => {
      const node = (await cluster.status()).nodes.find((each) => each.name === name);
      if (node === undefined) throw notRunningError(name);
      await (action === 'powerOn' || action === 'powerOff' ? node[action]() : node.setLink?.(action === 'connect'));
    },
  };
}

/** Serves one call on the standard streams. */
export async function runAgent(): Promise<void> {
  const directory = path.join(packageDirectory(), '..');
  await serveCall(process.stdin, process.stdout, {
    methodsFor: (caller) => methodsOf(path.join(directory, 'state'), caller),
    outgoingFile: path.join(directory, 'outgoing.tar'),
  });
  process.stdin.destroy();
}
