/**
 * A port of the host belongs to the cluster that has published it, until that cluster is deleted. Otherwise, a client
 * that knows the port would reach another cluster after a rollback, a restart or the deletion of a Service.
 */
import path from 'node:path';
import type { PortClaim } from '../../model/state/formats.ts';
import { stateFiles } from '../../model/state/layout.ts';
import { namesIn } from '../../host/state-directory.ts';
import type { HostListener, OpenPorts, PortRequest } from './forward-listen.ts';
import { idOf, requestOf, type PlannedPort } from './forward-plan.ts';

/** Tests can create any number of Services. Beyond this limit, the ports that were closed first are given up. */
const closedPortsMax = 1_000;

const portKey = ({ port, protocol }: Pick<PortClaim, 'port' | 'protocol'>): string => `${port}/${protocol}`;

export class PortClaims {
  readonly #stateDirectory: string;
  readonly #clustersDirectory: string;
  #claims: readonly PortClaim[];
  /** The names of the other clusters by `portKey`, as they were when this cluster last opened a port. */
  readonly #claimants = new Map<string, string>();

  /** `clustersDirectory` has the state directories of the user's clusters. */
  constructor(stateDirectory: string, clustersDirectory: string) {
    this.#stateDirectory = stateDirectory;
    this.#clustersDirectory = clustersDirectory;
    this.#claims = stateFiles.portClaims.read(stateDirectory) ?? [];
  }

  /** Returns the other cluster that a port belongs to. A mapping takes the port that the user has named anyway. */
  claimant({ kind, protocol }: PlannedPort, port: number): string | undefined {
    return kind === 'Mapping' ? undefined : this.#claimants.get(portKey({ port, protocol }));
  }

  /** Opens a port for each plan, but none of another cluster. Instead of any free port, a plan gets its last one. */
  async open(plans: readonly PlannedPort[], openPorts: OpenPorts): ReturnType<OpenPorts> {
    await this.#readClaimants();
    const listeners = [...(await openPorts(plans.map((plan) => this.#request(plan))))];
    for (const [index, plan] of plans.entries()) {
      listeners[index] = await this.#replaceIfClaimed(plan, listeners[index], openPorts);
    }
    return listeners;
  }

  /** Claims the ports that are open now. */
  async add(openPorts: readonly PortClaim[]): Promise<void> {
    const keys = new Set(openPorts.map(portKey));
    const closedPorts = this.#claims.filter((claim) => !keys.has(portKey(claim)));
    this.#claims = [...closedPorts.slice(-closedPortsMax), ...openPorts];
    if (this.#claims.length > 0) await stateFiles.portClaims.write(this.#stateDirectory, this.#claims);
  }

  async #readClaimants(): Promise<void> {
    const names = await namesIn(this.#clustersDirectory).catch(() => []);
    this.#claimants.clear();
    for (const name of names) {
      const claims = stateFiles.portClaims.read(path.join(this.#clustersDirectory, name)) ?? [];
      for (const claim of claims) this.#claimants.set(portKey(claim), name);
    }
    for (const claim of this.#claims) this.#claimants.delete(portKey(claim));
  }

  #request(plan: PlannedPort): PortRequest {
    const request = requestOf(plan);
    const lastPort = this.#claims.findLast(({ id }) => id === idOf(plan))?.port;
    const candidates = request.candidates
      .flatMap((port) => (port === 0 && lastPort !== undefined ? [lastPort, 0] : port))
      .filter((port) => this.claimant(plan, port) === undefined);
    return { ...request, candidates };
  }

  /** The kernel can pick a free port that belongs to another cluster. It stays open until the kernel picks another. */
  async #replaceIfClaimed(
    plan: PlannedPort,
    listener: HostListener | undefined,
    openPorts: OpenPorts,
  ): Promise<HostListener | undefined> {
    if (listener === undefined || this.claimant(plan, listener.port) === undefined) return listener;
    try {
      const [replacement] = await openPorts([this.#request(plan)]);
      return await this.#replaceIfClaimed(plan, replacement, openPorts);
    } finally {
      listener.server.close();
    }
  }
}
