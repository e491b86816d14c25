import { PersistentShell, type ShellResult } from '../base/persistent-shell.ts';

export type IptablesBackend = 'nft' | 'legacy';
/**
 * Chains that decide about the backend, however many rules the other one has: those of kube-proxy, which stay where they
 * are until the machine boots, and the empty one by which a kubelet shows what its machine uses.
 */
const marks = { 'KUBE-SERVICES': 2e9, 'KUBE-IPTABLES-HINT': 1e9 } as const;
export type IptablesTable = 'nat' | 'filter' | 'mangle';

export type IptablesErrorCode = 'restore-failed' | 'command-failed' | 'missing-program';

export class IptablesError extends Error {
  override readonly name = 'IptablesError';
  readonly code: IptablesErrorCode;
  constructor(code: IptablesErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** Runs one of the iptables programs. Tests replace it with recorded results. */
export type CommandRunner = (command: string, args: readonly string[], input: string) => Promise<ShellResult>;

const shell = new PersistentShell();

/** The programs end with 1 if there is no such rule or chain, and with 2 if there is no chain to jump to. */
const notThere = 2;

export const runSystemCommand: CommandRunner = async (command, args, input) => {
  const result = await shell.run(command, args, input);
  if (result.code === 127)
    throw new IptablesError('missing-program', `cannot run ${command}; is the package iptables installed?`);
  return result;
};

export interface Jump {
  readonly table: IptablesTable;
  readonly from: string;
  /** Its last word is the chain that it jumps to. */
  readonly rule: readonly string[];
}

/** The user-defined ones: only built-in chains have a policy. */
const chainNames = (saved: readonly string[]): readonly string[] =>
  saved.filter((line) => line.startsWith(':') && line.includes(' - [')).map((line) => line.slice(1, line.indexOf(' ')));

/** The line by which iptables-restore puts this jump before the other rules of its chain. */
export function insertion({ from, rule }: Jump): string {
  return `-I ${from} ${rule.map((word) => (word.includes(' ') ? `"${word}"` : word)).join(' ')}`;
}

/**
 * Decides what to look for in the kernel: everything the first time and after `again`, then one thing each time. Each
 * look starts a program, and other programs flush whole tables, usually all of them.
 */
export class Rounds<T> {
  readonly #all: readonly T[];
  /** Undefined: look for all of them. */
  #next: number | undefined;
  constructor(all: readonly T[]) {
    this.#all = all;
  }
  /** Call when everything was found, or written. */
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
  /** With `default`, the programs without a backend in their name: on a machine, but not in a container, they are right. */
  constructor(
    backend: IptablesBackend | 'default',
    run: CommandRunner = runSystemCommand,
    family: 'IPv4' | 'IPv6' = 'IPv4',
  ) {
    this.backend = backend;
    this.#run = run;
    this.#command = `${family === 'IPv4' ? 'iptables' : 'ip6tables'}${backend === 'default' ? '' : `-${backend}`}`;
  }

  /** Returns whether the program is installed and the kernel supports its tables. */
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
        'neither iptables-nft-save nor iptables-legacy-save can be run; is the package iptables installed, and is this root?',
      );
    return legacy > nft ? 'legacy' : 'nft';
  }

  /**
   * Applies one transaction of iptables-restore --noflush, completely or not at all. Throws `restore-failed` with the
   * program's error message.
   */
  async restore(input: string): Promise<void> {
    const { code, stderr } = await this.#run(`${this.#command}-restore`, ['-w', '5', '--noflush', '--counters'], input);
    if (code === 0) return;
    const line = /line:? (\d+)/.exec(stderr)?.[1];
    const at = line === undefined ? '' : ` at "${input.split('\n')[Number(line) - 1] ?? ''}"`;
    throw new IptablesError('restore-failed', `iptables-restore refused the rules${at}: ${stderr.trim()}`);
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

  /** Throws if the program could not look, as when others hold the lock: a rule that is there would be added again. */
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
   * Returns the user-defined chains of the table nat, and which of these jumps are missing in the kernel, from one look
   * at it: one program for each rule took a second of a starting cluster.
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
