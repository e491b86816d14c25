import { statSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { canConnect } from '../../base/can-connect.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import { trackBoots } from '../bootstrap/boot-times.ts';
import { connectNodeWaiter, ensureImages, writeKubeconfig, type BringUpOptions } from '../bootstrap/bring-up.ts';
import { NamespaceDriver } from '../drivers/namespaces/namespace-driver.ts';
import type { NamespaceNode } from '../drivers/namespaces/namespace-node.ts';
import { ClusterError, type ClusterErrorCode } from '../cluster-error.ts';
import type { ClusterNode } from '../node.ts';
import { withServer } from '../host/admin-kubeconfig.ts';
import { WorkloadsNotReadyError } from '../bootstrap/wait-for-pods.ts';
import { apiPort } from '../topology.ts';
import { ControlClient } from './control-client.ts';
import { exitReasonFromLog } from './exit-reason.ts';
import { adminFile, controlSocket, joinFile, externalAdminFile, logFile } from './quick-node.ts';

export type QuickOptions = Omit<BringUpOptions, 'driver'> & { readonly driver: NamespaceDriver };

/** Whether the cluster of a lab is, or will be, one process. */
export function isQuick(options: BringUpOptions): options is BringUpOptions & QuickOptions {
  return options.driver instanceof NamespaceDriver && options.driver.quick !== undefined;
}

const askEveryMs = 10;
const endNotedMs = 300;
/** A slow machine may have to unpack images first. */
const startMs = 300_000;

/** Why the cluster's process has ended since then; undefined while it runs. */
async function endSince(begunMs: number, node: NamespaceNode): Promise<ClusterError | undefined> {
  const ended = statSync(node.pathFromHere('/run/services/single-node/ended'), { throwIfNoEntry: false });
  return ended === undefined || ended.mtimeMs <= begunMs ? undefined : failure('boot-failed', 'ended', node);
}

async function failure(code: ClusterErrorCode, what: string, node: NamespaceNode): Promise<ClusterError> {
  return new ClusterError(
    code,
    `the cluster's process ${what}: ${exitReasonFromLog(await node.readFile(logFile))}`,
    `read ${logFile} on ${node.name} ("coxswain shell"); "coxswain reset" restores the cluster's initial state`,
  );
}

async function waitForControl(begunMs: number, node: NamespaceNode): Promise<void> {
  const deadline = performance.now() + startMs;
  while (!(await canConnect({ path: node.pathFromHere(controlSocket) }))) {
    const end = await endSince(begunMs, node);
    if (end !== undefined) throw end;
    if (performance.now() > deadline) throw await failure('timeout', 'does not answer', node);
    await delay(askEveryMs);
  }
}

/** Starts a cluster with one process on each machine, or what of it is missing, and returns when its pods run. */
export async function bringUpQuick(options: QuickOptions): Promise<readonly ClusterNode[]> {
  const { driver, progress } = options;
  const images = await ensureImages(options);
  // The machines boot again, and what their processes have in memory must outlive that.
  if (driver.lacksUplink) await flushState(options);
  const bootTimesOf = await trackBoots(driver, options.clock);
  const nodes = await progress.phase('nodes started', (detail) => driver.up(images, detail));
  const [control, ...workers] = nodes;
  if (control === undefined) throw new Error('a quick cluster must have a node');
  const notReady = await progress.phase('control plane', async (detail) => {
    detail('starting');
    const begunMs = Date.now();
    await waitForControl(begunMs, control);
    const outside = (text: string): string => withServer(text, `https://${control.ip}:${apiPort}`);
    await control.writeFile(externalAdminFile, outside(await control.readFile(adminFile)), 0o600);
    return askControl(control, async (client) => {
      const admit = async (worker: NamespaceNode): Promise<void> =>
        worker.writeFile(joinFile, outside(await client.call('POST', `/nodes/${worker.name}`)), 0o600);
      await Promise.all(workers.map(admit));
      detail('nodes and pods');
      return (await client.call('GET', '/ready')).split('\n').filter((line) => line !== '');
    }).catch(async (cause: unknown) => {
      // Its supervisor notes an end after the connection is gone.
      await delay(endNotedMs);
      throw (await endSince(begunMs, control)) ?? cause;
    });
  });
  await writeKubeconfig(control, options);
  const boots = await bootTimesOf(nodes);
  if (workers.length > 0)
    await progress.phase('nodes ready', async (detail) => {
      const api = connectNodeWaiter(options);
      await api.ready(nodes, detail, boots).finally(() => api.close());
    });
  // The list dates from the start of the process, so it says nothing about a cluster that was already running.
  if (notReady.length > 0 && boots.has(control.name)) throw new WorkloadsNotReadyError(notReady);
  return nodes;
}

/** With the administrator's credentials, which the machine has. */
async function askControl<T>(node: NamespaceNode, ask: (client: ControlClient) => Promise<T>): Promise<T> {
  const credentials = parseKubeconfig(await node.readFile(adminFile), { file: adminFile });
  const client = new ControlClient({ socketPath: node.pathFromHere(controlSocket) }, credentials);
  return ask(client).finally(() => client.close());
}

/** Writes what the cluster's process has in memory to its machine's disk, unless that is off. */
export async function flushState({ driver }: Pick<QuickOptions, 'driver'>): Promise<void> {
  const [node] = driver.nodes();
  if (node === undefined) return;
  await askControl(node, (client) => client.call('POST', '/kept')).catch((cause: unknown) => {
    throw new ClusterError(
      'command-failed',
      `the cluster cannot write its state: ${(cause as Error).message}`,
      `"coxswain start" starts its process again; see ${logFile} on ${node.name}`,
      { cause },
    );
  });
}
