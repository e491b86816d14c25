import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import type { Connect } from '../connections/api.ts';
import type { Patches } from './patches.ts';
import type { ConnectEtcd } from '../connections/etcd-members.ts';
import type { NodeFiles } from './files.ts';
import type { Host } from './host.ts';

/** The dependencies of every command. */
export interface RunContext {
  /** In a dry run, writes go to a temporary directory. */
  readonly files: NodeFiles;
  readonly host: Host;
  readonly clock: Clock;
  readonly random: Random;
  /** Prints a line of progress. */
  readonly printLine: (line: string) => void;
  /** Prints a warning. */
  readonly warn: (line: string) => void;
  readonly dryRun: boolean;
  readonly patches: Patches;
  /** Defaults to a network connection. */
  readonly connect?: Connect;
  readonly connectEtcd?: ConnectEtcd;
}
