/** Runs in the container of a Docker cluster, and applies the host's requests to the cluster of namespaces there. */
import { lookup } from 'node:dns/promises';
import { readFile, rm } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { advice, type Advice } from '../base/advice.ts';
import { assert, must } from '../base/assert.ts';
import { OptionError } from '../base/option-error.ts';
import { untilAborted } from '../base/signals.ts';
import { ClusterError, notRunningError } from './model/contracts/cluster-error.ts';
import { Progress } from './model/contracts/progress.ts';
import {
  type AgentEvent,
  type AgentRequest,
  type NodeAction,
  type NodeState,
} from './drivers/docker/agent-protocol.ts';
import { namespaceHostChecks } from './host/namespace-checks.ts';
import { ownInstallation, packageDirectory } from './host/package-directory.ts';
import type { ClusterSpec } from './model/settings/cluster-spec.ts';
import { LocalCluster } from './cluster.ts';
import type { EngineHost } from './model/config/cluster-settings.ts';
import type { ClusterHost } from './drivers/backend.ts';
import type { AgentEngine, AgentMethods, StartedState } from './drivers/docker/docker-backend.ts';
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

async function openNamespaces(cluster: LocalCluster): Promise<NamespacesBackend> {
  const backend = await cluster.open();
  assert(backend instanceof NamespacesBackend, 'the cluster in a container runs in namespaces');
  return backend;
}

/** The host holds the cluster's lock, and shows the status that these send as progress. */
function imageMethods(cluster: LocalCluster, progress: (detail: string) => void): Readonly<Record<string, unknown>> {
  const open = (): Promise<NamespacesBackend> => openNamespaces(cluster);
  return {
    imageLayers: async () => (await open()).images.layers(),
    loadImages: async () => (await open()).load([process.stdin], progress),
    listImages: async () => (await open()).listImages(),
    tagImage: async ({ reference, newName }: { readonly reference: string; readonly newName: string }) =>
      (await open()).tagImage(reference, newName, progress),
    removeImages: async ({ references, force }: { readonly references: string[]; readonly force: boolean }) =>
      (await open()).removeImages(references, force, progress),
    pruneImages: async ({ cacheBytesMax }: { readonly cacheBytesMax: number }) =>
      (await open()).pruneImages(cacheBytesMax, progress),
  };
}

function methodsOf(
  stateDirectory: string,
  host: Omit<ClusterHost, 'backendOf'>,
): AgentMethods & Readonly<Record<string, unknown>> {
  const open = (engineHost?: EngineHost, requested?: ClusterSpec): LocalCluster => {
    // The engine publishes ports of the container's own address.
    const backendOf: ClusterHost['backendOf'] = async (context) =>
      new NamespacesBackend(context, { listenAddress: '0.0.0.0', engineHost });
    return new LocalCluster(stateDirectory, { ...host, backendOf }, requested);
  };
  const cluster = open();
  return {
    ...imageMethods(cluster, host.progress.write),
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
      await open(engineHost).upgrade(kubernetesVersion);
    },
    setLoopbackPorts: ({ ports }) => {
      const close = cluster.spec.hostLoopbackPorts.filter((port) => !ports.includes(port));
      return cluster.changeLoopbackPorts({ allow: ports, close });
    },
    adoptNodes: (conversion: Conversion) => adoptNodes(stateDirectory, conversion, host),
    version: () => Promise.resolve(cluster.versions),
    stop: (options) => cluster.stop(options),
    save: ({ file }) => cluster.save(file),
    checkpoint: async ({ action, name }) => (await cluster.open()).checkpoint?.(action, name),
    build: (request) => cluster.build(request),
    openBuildEngine: async ({ cacheBytesMax }) =>
      (await cluster.open()).openBuildEngine?.(cacheBytesMax, host.progress),
    remove: ({ file }) => rm(file, { force: true }),
    nodes: async () => nodeStates((await cluster.status()).nodes),
    pause: async ({ name, isPaused }: { readonly name: string; readonly isPaused: boolean }) => {
      await (await cluster.status()).nodes.find((each) => each.name === name)?.setPaused?.(isPaused);
    },
    node: async ({ name, action }: { readonly name: string; readonly action: NodeAction }) => {
      const node = (await cluster.status()).nodes.find((each) => each.name === name);
      if (node === undefined) throw notRunningError(name);
      await (action === 'powerOn' || action === 'powerOff' ? node[action]() : node.setLink?.(action === 'connect'));
    },
  };
}

/** Reads one line, and leaves the rest of the input in the stream. */
async function readLine(input: Readable): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of input.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    const end = chunk.indexOf('\n');
    chunks.push(end < 0 ? chunk : chunk.subarray(0, end));
    if (end < 0) continue;
    input.unshift(chunk.subarray(end + 1));
    break;
  }
  return Buffer.concat(chunks).toString();
}

/** Serves one request on the standard streams. See drivers/docker/agent-protocol.ts. */
export async function runAgent(): Promise<void> {
  const send = (event: AgentEvent): void => void process.stdout.write(`${JSON.stringify(event)}\n`);
  // A step must not be left half done because the host has gone.
  process.stdout.on('error', () => undefined);
  const interruption = new AbortController();
  const listeners = [
    (): void => interruption.abort(new ClusterError('not-up', 'interrupted', 'run the command again')),
  ];
  const { method, params, isTerminal, hasBody = false } = JSON.parse(await readLine(process.stdin)) as AgentRequest;
  if (!hasBody) {
    createInterface({ input: process.stdin })
      .on('line', () => listeners.at(-1)?.())
      .on('close', () => listeners[0]?.());
  }
  const host: Omit<ClusterHost, 'backendOf'> = {
    ...ownInstallation(),
    env: process.env,
    progress: new Progress((text) => send({ type: 'progress', text }), undefined, isTerminal),
    print: (text) => send({ type: 'print', text }),
    onInterrupt: (listener) => {
      listeners.push(listener);
      return () => void listeners.splice(listeners.indexOf(listener), 1);
    },
    signal: interruption.signal,
  };
  const methods = methodsOf(path.join(packageDirectory(), '..', 'state'), host);
  try {
    const run = must(methods[method], 'the host calls a known method') as (params: unknown) => Promise<unknown>;
    send({ type: 'result', value: await run(params) });
  } catch (err) {
    if (err instanceof OptionError) send({ type: 'bad-option', text: err.advice });
    else if (err instanceof ClusterError) send({ type: 'error', code: err.code, text: err.message, fix: err.advice });
    else throw err;
  } finally {
    process.stdin.destroy();
  }
}
