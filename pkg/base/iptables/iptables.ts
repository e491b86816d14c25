import { CodedError } from '../errors.ts';
import { PersistentShell, type ShellResult } from '../shell/persistent-shell.ts';
import { splitTransaction } from './split-transaction.ts';

export type IptablesBackend = 'nft' | 'legacy';
/**
 * Chains that determine the backend regardless of rule counts: kube-proxy's, which persist until reboot, and the
 * kubelet's empty hint chain.
 */
const marks = { 'KUBE-SERVICES': 2e9, 'KUBE-IPTABLES-HINT': 1e9 } as const;
export type IptablesTable = 'nat' | 'filter' | 'mangle';

export type IptablesErrorCode = 'restore-failed' | 'command-failed' | 'missing-program';

export class IptablesError extends CodedError<IptablesErrorCode> {
  override readonly name = 'IptablesError';
}

/** Runs an iptables command. Tests replace it with recorded results. */
export type CommandRunner = (command: string, args: readonly string[], input: string) => Promise<ShellResult>;

const shell = new PersistentShell();

/** iptables exits with 1 if the rule or chain does not exist, and with 2 if the jump target does not exist. */
const notThere = 2;

export const runSystemCommand: CommandRunner = async (command, args, input) => {
  const result = await shell.run(command, args, input);
  if (result.code === 127) throw new IptablesError('missing-program', `cannot run ${command}; is iptables installed?`);
  return result;
};

interface RestoreFailure {
  readonly error: IptablesError;
  /** Counts from 1. */
  readonly line: number | undefined;
  readonly isTooLarge: boolean;
}

export interface Jump {
  readonly table: IptablesTable;
  readonly from: string;
  /** The last argument is the target chain. */
  readonly rule: readonly string[];
}

/** Returns the user-defined chains. Only built-in chains have a policy. */
const chainNames = (saved: readonly string[]): readonly string[] =>
  saved.filter((line) => line.startsWith(':') && line.includes(' - [')).map((line) => line.slice(1, line.indexOf(' ')));

/** Returns the iptables-restore line that inserts this jump at the top of its chain. */
export function insertion({ from, rule }: Jump): string {
  return `-I ${from} ${rule.map((word) => (word.includes(' ') ? `"${word}"` : word)).join(' ')}`;
}

/**
 * Chooses which items to verify in the kernel: all of them initially and after `again`, then one per round. Each check
 * starts a process, and other tools usually flush all tables at once, so one sample detects a flush.
 */
export class Rounds<T> {
  readonly #all: readonly T[];
  /** If undefined, the next round checks everything. */
  #next: number | undefined;
  constructor(all: readonly T[]) {
    this.#all = all;
  }
  /** Call this when everything was found or written. */
  found(): void {
    this.#next = this.#next === undefined ? 0 : (this.#next + 1) % this.#all.length;
  }
  again(): void {
    this.#next = undefined;
  }
  get due(): readonly T[] {
    return this.#next === undefined ? this.#all : this.#all.slice(this.#next, this.#next + 1);
  }
}

/** Manages the rules of one address family through one backend. Every call waits up to 5 s for the xtables lock. */
export class Iptables {
  readonly backend: IptablesBackend | 'default';
  readonly #run: CommandRunner;
  readonly #command: string;
  /**
   * `default` uses the commands without a backend in their name. They are correct on a host, but not in a container.
   */
  constructor(
    backend: IptablesBackend | 'default',
    run: CommandRunner = runSystemCommand,
    family: 'IPv4' | 'IPv6' = 'IPv4',
  ) {
    this.backend = backend;
    this.#run = run;
    this.#command = `${family === 'IPv4' ? 'iptables' : 'ip6tables'}${backend === 'default' ? '' : `-${backend}`}`;
  }

  /** Reports whether the command is installed and the kernel supports its tables. */
  async isUsable(): Promise<boolean> {
    const { code } = await this.#run(`${this.#command}-save`, ['-t', 'nat'], '').catch(() => ({ code: 1 }));
    return code === 0;
  }

  /**
   * Returns the backend that has the rules of kube-proxy, or else the kubelet's hint, or else more rules than the other
   * one; nft when both are empty. Using both at once loses packets.
   */
  static async detect(run: CommandRunner = runSystemCommand): Promise<IptablesBackend> {
    const weight = async (backend: IptablesBackend): Promise<number> => {
      const { code, stdout } = await run(`iptables-${backend}-save`, [], '').catch(() => ({
        code: 1,
        stdout: '',
        stderr: '',
      }));
      if (code !== 0) return -1;
      const lines = stdout.split('\n');
      return Object.entries(marks).reduce(
        (sum, [chain, value]) => sum + (lines.some((line) => line.startsWith(`:${chain} `)) ? value : 0),
        lines.filter((line) => line.startsWith('-A')).length,
      );
    };
    const [nft, legacy] = await Promise.all([weight('nft'), weight('legacy')]);
    if (nft < 0 && legacy < 0)
      throw new IptablesError(
        'missing-program',
        'cannot run iptables-nft-save or iptables-legacy-save; check that iptables is installed and that this process runs as root',
      );
    return legacy > nft ? 'legacy' : 'nft';
  }

  /**
   * Applies input for iptables-restore --noflush. Each table is written atomically, unless its changes are too large for
   * the kernel to accept at once. Throws `restore-failed` with the command's error message.
   */
  async restore(input: string): Promise<void> {
    const failure = await this.#tryRestore(input);
    if (failure === undefined) return;
    if (failure.line === undefined || !failure.isTooLarge) throw failure.error;
    // The tables before the failed one have been written.
    const lines = input.split('\n');
    const start = lines.slice(0, failure.line).findLastIndex((line) => line.startsWith('*'));
    const tables = lines
      .slice(start)
      .join('\n')
      .split(/^COMMIT$/m)
      .slice(0, -1);
    for (const [header = '', ...changes] of tables.map((text) => text.split('\n').filter((line) => line !== '')))
      for (const part of splitTransaction(changes, await this.#save(header.slice(1) as IptablesTable))) {
        const failed = await this.#tryRestore([header, ...part, 'COMMIT', ''].join('\n'));
        if (failed !== undefined) throw failed.error;
      }
  }

  async #tryRestore(input: string): Promise<RestoreFailure | undefined> {
    const { code, stderr } = await this.#run(`${this.#command}-restore`, ['-w', '5', '--noflush', '--counters'], input);
    if (code === 0) return undefined;
    const line = Number(/line:? (\d+)/.exec(stderr)?.[1]) || undefined;
    const at = line === undefined ? '' : ` at "${input.split('\n')[line - 1] ?? ''}"`;
    const error = new IptablesError('restore-failed', `iptables-restore rejected the rules${at}: ${stderr.trim()}`);
    // The exit code is the same for all errors of the kernel.
    return { error, line, isTooLarge: stderr.includes('Message too long') };
  }

  async #save(table?: IptablesTable): Promise<readonly string[]> {
    const args = table === undefined ? [] : ['-t', table];
    const { code, stdout, stderr } = await this.#run(`${this.#command}-save`, args, '');
    if (code !== 0) throw new IptablesError('command-failed', `iptables-save: ${stderr.trim()}`);
    return stdout.split('\n');
  }

  /** Returns the names of the table's user-defined chains. */
  async chains(table: IptablesTable): Promise<readonly string[]> {
    return chainNames(await this.#save(table));
  }

  /** Returns the table's rules, such as "-A INPUT -j KUBE-FIREWALL". */
  async rules(table: IptablesTable): Promise<readonly string[]> {
    return (await this.#save(table)).filter((line) => line.startsWith('-A '));
  }

  async hasRule(table: IptablesTable, chain: string, rule: readonly string[]): Promise<boolean> {
    return this.#finds(['-w', '5', '-t', table, '-C', chain, ...rule]);
  }

  /**
   * Throws if the check itself fails, for example on lock contention, because an existing rule would be added again.
   */
  async #finds(args: readonly string[]): Promise<boolean> {
    const { code, stderr } = await this.#run(this.#command, args, '');
    if (code > notThere) throw new IptablesError('command-failed', `iptables ${args.join(' ')}: ${stderr.trim()}`);
    return code === 0;
  }

  /** Makes sure that the chain exists and that `from` begins or ends with this rule; idempotent. */
  async ensureJump(
    table: IptablesTable,
    from: string,
    rule: readonly string[],
    position: 'first' | 'last',
  ): Promise<void> {
    if (await this.hasRule(table, from, rule)) return;
    const { code, stderr } = await this.#run(
      this.#command,
      ['-w', '5', '-t', table, position === 'first' ? '-I' : '-A', from, ...rule],
      '',
    );
    if (code !== 0)
      throw new IptablesError('command-failed', `iptables -t ${table} ${from} ${rule.join(' ')}: ${stderr.trim()}`);
  }

  /**
   * Returns the user-defined chains of the nat table and the jumps that are missing, from a single scan. Running one
   * command per rule added a second to cluster startup.
   */
  async survey(
    jumps: readonly Jump[],
  ): Promise<{ readonly nat: readonly string[]; readonly missing: readonly Jump[] }> {
    const lines = await this.#save();
    const nat = lines.slice(lines.indexOf('*nat'));
    const missing: Jump[] = [];
    for (const jump of jumps) {
      const target = jump.rule.at(-1) ?? '';
      const hasSimilar = lines.some((line) => line.startsWith(`-A ${jump.from} `) && line.endsWith(` -j ${target}`));
      if (!hasSimilar || !(await this.hasRule(jump.table, jump.from, jump.rule))) missing.push(jump);
    }
    return { nat: chainNames(nat.slice(0, nat.indexOf('COMMIT'))), missing };
  }

  /** Removes the rule; does nothing if it does not exist. */
  async removeJump(table: IptablesTable, from: string, rule: readonly string[]): Promise<void> {
    await this.#run(this.#command, ['-w', '5', '-t', table, '-D', from, ...rule], '');
  }

  async hasChain(table: IptablesTable, chain: string): Promise<boolean> {
    return this.#finds(['-w', '5', '-t', table, '-S', chain]);
  }
}
