import type { ClientChecks } from './client-checks.ts';
import type { LeaseChecks } from './lease-checks.ts';
import type { SimMember } from './member.ts';
import type { Model } from './model.ts';
import type { Network } from './network.ts';
import type { Life, World } from './world.ts';

/** The parts of the simulation that clients use: the cluster, and the checks of their results. */
export interface ClientEnvironment {
  readonly world: World;
  readonly network: Network;
  readonly model: Model;
  readonly checks: ClientChecks;
  readonly leases: LeaseChecks;
  /** Mean pause between two calls. */
  readonly thinkMs: number;
  /** Clients must start no new calls. */
  readonly quiet: boolean;
  member(number: number): SimMember | undefined;
  /** Returns any member that was not removed; its process may be down. */
  someMember(): number;
  /** Registers a client, so that messages can reach it. */
  admit(client: Life): void;
}
