/**
 * The root process behind `coxswain tunnel`. It gives each boot of a cluster its link to the host, and exits when the
 * cluster's file `tunnel` has gone, so neither a start nor a deletion needs root.
 *
 * Any user can connect to its socket, which only makes it look at the cluster at once. It writes no file.
 */
import { statSync } from 'node:fs';
import { createServer } from 'node:net';
import { attempt, errorMessage } from '../../../base/errors.ts';
import { listen } from '../../../base/http/listen.ts';
import { readValue } from '../../host/proc.ts';
import { sandboxPid } from '../../host/sandbox-process.ts';
import { sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import { addHostLink, hasLink, removeHostLink, updateBalancerRoutes } from './host-link.ts';
import { tunnelLinkOf, tunnelSocketOf, type TunnelPlan } from './tunnel-plan.ts';

/** Commands ask for a look themselves. This interval is for load balancers, crashes and removed directories. */
const lookIntervalMs = 5_000;

function ownerOfProcess(pid: number): number {
  return Number(/^Uid:\s+(\d+)/m.exec(readValue(`/proc/${pid}/status`))?.[1]);
}

class Tunnel {
  readonly #plan: TunnelPlan;
  readonly #root: string;
  readonly #link: string;
  /** The owner can write any PID to the cluster's files, but gets no link to the processes of other users. */
  readonly #owner: number;
  #linkedSandbox: number | undefined;
  readonly #routedAddresses = new Set<string>();
  #isEnding = false;
  #lastLook: Promise<unknown> = Promise.resolve();

  constructor(plan: TunnelPlan) {
    this.#plan = plan;
    this.#root = sandboxOf(plan.stateDirectory);
    this.#link = tunnelLinkOf(plan.stateDirectory);
    this.#owner = statSync(this.#root).uid;
  }

  /** Makes the link match the cluster, after earlier looks. Resolves to the reason if it cannot, or else to ''. */
  look(): Promise<string> {
    const look = this.#lastLook.then(() => this.#update()).then(() => '', errorMessage);
    this.#lastLook = look;
    return look;
  }

  end(): void {
    this.#isEnding = true;
    void this.look();
  }

  async #update(): Promise<void> {
    if (this.#isEnding || attempt(() => sandboxFiles.tunnel.existsIn(this.#root)) !== true) {
      await removeHostLink(this.#link).finally(() => process.exit());
    }
    const pid = sandboxPid(this.#root);
    const sandbox = pid !== undefined && ownerOfProcess(pid) === this.#owner ? pid : undefined;
    await this.#updateLink(sandbox);
    if (sandbox === undefined) return;
    const addresses = (sandboxFiles.ports.read(this.#root) ?? []).flatMap((port) => port.outsideAddresses ?? []);
    await updateBalancerRoutes(this.#link, this.#routedAddresses, addresses);
  }

  async #updateLink(sandbox: number | undefined): Promise<void> {
    const needsLink = sandbox !== undefined;
    if (sandbox === this.#linkedSandbox && hasLink(this.#link) === needsLink) return;
    this.#linkedSandbox = undefined;
    this.#routedAddresses.clear();
    await removeHostLink(this.#link);
    if (sandbox === undefined) return;
    await addHostLink(this.#plan, sandbox);
    this.#linkedSandbox = sandbox;
  }
}

/** Rejects if the cluster has such a process already. */
export async function runTunnel(plan: TunnelPlan): Promise<void> {
  const tunnel = new Tunnel(plan);
  const server = createServer((client) => {
    client.on('error', () => undefined);
    void tunnel.look().then((problem) => client.end(problem, () => client.destroy()));
  });
  await listen(server, { path: tunnelSocketOf(plan.stateDirectory) });
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, () => tunnel.end());
  setInterval(() => void tunnel.look(), lookIntervalMs);
}
