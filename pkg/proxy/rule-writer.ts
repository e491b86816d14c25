import type { RenderOptions } from './render-options.ts';
import type { ServicePortModel } from './service-model.ts';
import type { PortChanges } from './service-ports.ts';

/** Writes the rules of one address family with iptables, nftables or IPVS. Methods are called one at a time. */
export interface RuleWriter {
  /**
   * Writes the rules for these ports in one transaction. Only changes since the last call are written, or all rules if
   * `rewriteAll` is set, which is required after a failure. Returns false if there was nothing to write.
   */
  write(ports: readonly ServicePortModel[], options: RenderOptions, rewriteAll: boolean): Promise<boolean>;
  /**
   * Applies these changes incrementally, with the options of the last `write`. Resolves to undefined without writing if
   * a full comparison is needed. Absent if the writer has no incremental mode.
   */
  change?(changes: PortChanges): Promise<boolean | undefined>;
  /** How often all rules are rewritten, because other software may have modified them. */
  readonly rewritePeriodMs: number;
  /** Whether the rules are still in the kernel. */
  isIntact(): Promise<boolean>;
  /** Removes drained backends. Called on every sync. */
  dropEnded?(): Promise<void>;
  /** Whether the kernel has rules of an earlier process. */
  hasLeftovers(): Promise<boolean>;
  /** Removes all rules of a proxy in this mode, including upstream's. */
  remove(): Promise<void>;
  /** The number of rules in the last call, by table. */
  readonly ruleCounts: Readonly<Record<string, number>>;
}
