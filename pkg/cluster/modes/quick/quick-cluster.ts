import { statSync } from 'node:fs';
import path from 'node:path';
import { advice, coxswain } from '../../../base/advice.ts';
import { must } from '../../../base/assert.ts';
import { SystemClock } from '../../../base/clock.ts';
import { watchPath } from '../../../base/files/watch-path.ts';
import { untilAborted } from '../../../base/signals.ts';
import { canConnect } from '../../../base/http/can-connect.ts';
import { waitForClusterNodes, writeKubeconfig } from '../../readiness/admin-client.ts';
import type { BootedNodes, Bootstrap, BringUpOptions } from '../bootstrap.ts';
import { ClusterError, type ClusterErrorCode } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode, NodeDriver } from '../../model/contracts/node.ts';
import { adminEntries, loadAdminConfig, withServer } from '../../host/admin-kubeconfig.ts';
import { poll } from '../../host/poll.ts';
import { WorkloadsNotReadyError } from '../../readiness/wait-for-pods.ts';
import { apiPort } from '../../model/contracts/topology.ts';
import { ControlClient } from '../../host/control-client.ts';
import { exitReasonFromLog } from '../../readiness/exit-reason.ts';
import { adminFile, controlSocket, joinFile, externalAdminFile, logFile } from '../../model/config/quick-node.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';

interface QuickNode extends ClusterNode {
  /** Returns the path by which the host reaches a file of the node. */
  pathFromHere(file: string): string;
}

/** What a quick cluster needs from its driver. */
export interface QuickDriver extends NodeDriver {
  readonly quickVersion: KubernetesVersion;
  nodes(): readonly QuickNode[];
  up(
    images: string,
    progress: (detail: string) => void,
    shutDown: () => Promise<void>,
  ): Promise<readonly ClusterNode[]>;
  setQuickVersion(version: KubernetesVersion): Promise<void>;
  restartQuickProcess(node: ClusterNode): Promise<void>;
}

export type QuickOptions = Omit<BringUpOptions, 'driver'> & { readonly driver: QuickDriver };

interface QuickNodes {
  readonly driver: Pick<QuickDriver, 'nodes'>;
}

const exitCheckMs = 200;
const exitRecordedMs = 10_000;
/** A slow host may have to unpack images first. */
const startMs = 300_000;

/** Returns an error if the cluster's process has exited since the given time. */
async function exitErrorSince(startedMs: number, node: QuickNode): Promise<ClusterError | undefined> {
  const ended = statSync(node.pathFromHere('/run/services/single-node/ended'), { throwIfNoEntry: false });
  return ended === undefined || ended.mtimeMs <= startedMs ? undefined : failure('boot-failed', 'exited', node);
}

async function failure(code: ClusterErrorCode, what: string, node: QuickNode): Promise<ClusterError> {
  return new ClusterError(
    code,
    `the cluster's process ${what}: ${exitReasonFromLog(await node.readFile(logFile))}`,
    advice`read ${logFile} on ${node.name} (${coxswain('shell')}); ${coxswain('reset')} restores the cluster's initial state`,
  );
}

async function waitForControl(startedMs: number, node: QuickNode, signal?: AbortSignal): Promise<void> {
  const deadline = performance.now() + startMs;
  const socket = node.pathFromHere(controlSocket);
  let wake = (): void => undefined;
  const watched = { clock: new SystemClock(), fallbackMs: exitCheckMs, names: [path.basename(socket)] };
  const stopWatching = watchPath(path.dirname(socket), watched, () => wake());
  const timer = setInterval(() => wake(), exitCheckMs);
  try {
    for (;;) {
      const woken = new Promise<void>((resolve) => (wake = resolve));
      if (await canConnect({ path: socket })) return;
      const exitError = await exitErrorSince(startedMs, node);
      if (exitError !== undefined) throw exitError;
      if (performance.now() > deadline) throw await failure('timeout', 'does not respond', node);
      await untilAborted(woken, signal);
    }
  } finally {
    stopWatching();
    clearInterval(timer);
  }
}

/** Starts a cluster that has one process on each node. */
export class QuickBootstrap implements Bootstrap {
  readonly #options: QuickOptions;
  readonly #booted: BootedNodes;
  #notReady: readonly string[] = [];

  constructor(options: QuickOptions, booted: BootedNodes) {
    this.#options = options;
    this.#booted = booted;
  }

  /** The process waits for the pods, including those on workers, so this step also admits the workers. */
  async startControlPlane(): Promise<void> {
    const { driver, progress, signal } = this.#options;
    const control = must(driver.nodes()[0], 'a quick cluster has a node');
    const outside = (text: string): string => withServer(text, `https://${control.ip}:${apiPort}`);
    const attempt = async (detail: (text: string) => void): Promise<void> => {
      detail('starting');
      const startedMs = Date.now();
      await waitForControl(startedMs, control, signal);
      const onNode = await control.readFile(adminFile);
      await control.writeFile(externalAdminFile, outside(adminEntries(onNode) ?? onNode), 0o600);
      const report = await callControlApi(control, async (client) => {
        const admit = async (worker: ClusterNode): Promise<void> =>
          worker.writeFile(joinFile, outside(await client.call('POST', `/nodes/${worker.name}`)), 0o600);
        await Promise.all(this.#booted.workers.map(admit));
        detail('waiting for nodes and pods');
        return untilAborted(client.call('GET', '/ready'), signal);
      }).catch(async (cause: unknown) => {
        // The connection closes first. The supervisor records the exit when all components have stopped.
        throw (await poll(() => exitErrorSince(startedMs, control), signal?.aborted ? 0 : exitRecordedMs)) ?? cause;
      });
      this.#notReady = report.split('\n').filter((line) => line !== '');
    };
    await progress.phase('control plane', (detail) =>
      attempt(detail).catch(async (err: unknown) => {
        // A process that ran before may exit for a cause that is gone, such as a full disk. Its supervisor restarts it.
        const hasExited = err instanceof ClusterError && err.code === 'boot-failed';
        if (!hasExited || (await this.#booted.bootTimes()).has(control.name)) throw err;
        await attempt(detail);
      }),
    );
    await writeKubeconfig(control, this.#options);
  }

  async joinNodes(): Promise<void> {
    const boots = await this.#booted.bootTimes();
    // A process waits for its own node only when it starts. On a running cluster, that Node may be gone by now.
    if (this.#booted.workers.length === 0 && boots.has(this.#booted.control.name)) return;
    await this.#options.progress.phase('nodes ready', (detail) =>
      waitForClusterNodes(this.#options, this.#booted.nodes, { detail, boots }),
    );
  }

  async waitUntilReady(): Promise<void> {
    // The list dates from the start of the process, so it says nothing about a cluster that was already running.
    if (this.#notReady.length > 0 && (await this.#booted.bootTimes()).has(this.#booted.control.name))
      throw new WorkloadsNotReadyError(this.#notReady);
  }

  async runningVersion(): Promise<KubernetesVersion> {
    return this.#options.driver.quickVersion;
  }

  /** Each call of the control API closes its own connection. */
  [Symbol.dispose](): void {}
}

/** Calls the control API with the administrator's credentials from the node. */
async function callControlApi<T>(node: QuickNode, use: (client: ControlClient) => Promise<T>): Promise<T> {
  const credentials = loadAdminConfig(adminFile, await node.readFile(adminFile));
  const client = new ControlClient({ socketPath: node.pathFromHere(controlSocket) }, credentials);
  return use(client).finally(() => client.close());
}

/** Whether the cluster's process is running. Otherwise its objects are only on disk. */
export async function hasStateInMemory({ driver }: QuickNodes): Promise<boolean> {
  const [node] = driver.nodes();
  return node?.isUp === true && (await canConnect({ path: node.pathFromHere(controlSocket) }));
}

/** Writes the cluster's in-memory state to the node's disk. Does nothing if the cluster is stopped. */
export async function flushState({ driver }: QuickNodes): Promise<void> {
  const [node] = driver.nodes();
  if (node === undefined) return;
  await callControlApi(node, (client) => client.call('POST', '/kept')).catch((cause: unknown) => {
    throw new ClusterError(
      'command-failed',
      `the cluster cannot write its state: ${(cause as Error).message}`,
      advice`check ${logFile} on ${node.name}; run ${coxswain('start')} to restart the process`,
      { cause },
    );
  });
}
