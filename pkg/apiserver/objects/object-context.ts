import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { Outgoing } from '../contracts/outgoing.ts';
import type { ResourceTable } from '../resources/served-resource.ts';
import type { Storage } from '../storage/storage.ts';
import type { KindHooks } from './kind-hooks.ts';

/** The parts of the server that reading and writing objects needs. ServerContext adds those of the request stages. */
export interface ObjectContext {
  readonly storage: Storage;
  readonly table: ResourceTable;
  /** Used again by requests that need more than their own verb; see extra-authorization.ts. */
  readonly authorizer: Authorizer;
  /** Admission plugins, in the order in which they run. */
  readonly admission: readonly AdmissionPlugin[];
  /** Returns the side effects of a kind, such as the addresses that Services allocate. */
  readonly hooks: (group: string, resource: string) => KindHooks | undefined;
  readonly clock: Clock;
  readonly random: Random;
  readonly outgoing: Outgoing;
  /** How long an Event is kept. */
  readonly eventTtlSeconds: number;
  /** A watch without timeoutSeconds ends after this time, or up to twice as long. */
  readonly minRequestTimeoutMs: number;
}
