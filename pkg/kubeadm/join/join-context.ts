import type { ClusterSession } from '../cluster/session.ts';
import type { JoinConfiguration } from '../config/kinds.ts';
import type { RunContext } from '../node/run-context.ts';
import type { Discovery } from './discovery.ts';

export interface JoinContext extends RunContext {
  readonly join: JoinConfiguration;
  readonly discovery: Discovery;
  /** Administrator access. Available only on control plane nodes. */
  readonly session: ClusterSession;
  /** Defaults to the address from which the node reaches the cluster. */
  readonly nodeIp: string | undefined;
  /** Whether this run resumes an interrupted one. */
  readonly resumed: boolean;
  readonly ignoredChecks: ReadonlySet<string>;
  /** Called after the preflight checks pass, before anything on the node changes. */
  readonly begin: () => Promise<void>;
}
