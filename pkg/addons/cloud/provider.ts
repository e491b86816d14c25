import type { LoadBalancerStatus, Service } from '../../generated/types/core-v1.ts';

export interface Balancers {
  /** Recorded in the Services that this provider serves. */
  readonly name: string;
  /** Whether this provider serves Services of this class. Undefined means no class. */
  serves(loadBalancerClass: string | undefined): boolean;
  /**
   * Creates or updates the load balancer of a Service and returns its addresses. Idempotent. Throws BalancerError for
   * problems that the user can fix.
   */
  ensure(service: Service): Promise<LoadBalancerStatus>;
  /** Removes the load balancer; does nothing if there is none. */
  release(service: Service): Promise<void>;
  /** Resolves when `serves` knows the provider's configuration. */
  waitUntilReady(signal: AbortSignal): Promise<void>;
  /** Reports that other Services may need to be synced again, for example after a pool has grown. */
  onChange(listener: () => void): void;
}

export class BalancerError extends Error {
  override readonly name = 'BalancerError';
  readonly code = 'refused';
}
