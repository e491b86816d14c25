import type { InitSettings } from '../config/load.ts';
import type { ClusterSession } from '../cluster/session.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import type { RunContext } from '../node/run-context.ts';

export interface InitContext extends RunContext {
  readonly settings: InitSettings;
  /** This control plane node. */
  readonly node: ControlPlaneNode;
  readonly session: ClusterSession;
  /** Whether this run resumes an interrupted one. */
  readonly resumed: boolean;
  /** Whether the user has named the phase. An add-on then starts at once. */
  readonly isSinglePhase?: boolean;
  readonly ignoredChecks: ReadonlySet<string>;
  /** Called after the preflight checks pass, before anything on the node changes. */
  readonly begin: () => Promise<void>;
  readonly kubeconfigDirectory: string;
  readonly uploadCerts: boolean;
  readonly certificateKey: string;
  readonly hides: { readonly token: boolean; readonly certificateKey: boolean };
}
