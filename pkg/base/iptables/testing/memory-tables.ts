import type { ShellResult } from '../../shell/persistent-shell.ts';

type Chains = Map<string, string[]>;

const builtIn: Readonly<Record<string, readonly string[]>> = {
  mangle: ['PREROUTING', 'INPUT', 'FORWARD', 'OUTPUT', 'POSTROUTING'],
  nat: ['PREROUTING', 'INPUT', 'OUTPUT', 'POSTROUTING'],
  filter: ['INPUT', 'FORWARD', 'OUTPUT'],
};

const emptyTables = (): Map<string, Chains> =>
  new Map(Object.entries(builtIn).map(([table, chains]) => [table, new Map(chains.map((chain) => [chain, []]))]));

const done = (stdout = ''): ShellResult => ({ code: 0, stdout, stderr: '' });
const failed = (code: number, stderr: string): ShellResult => ({ code, stdout: '', stderr });

const targetOf = (rule: string): string => / -[jg] (\S+)/.exec(` ${rule}`)?.[1] ?? '';

/** An in-memory model of the iptables rules of one address family and backend. Rules are compared as text. */
export class MemoryTables {
  #tables = emptyTables();

  /** Returns undefined if the command is not an iptables command. */
  run(command: string, args: readonly string[], input: string): ShellResult | undefined {
    if (!/^ip6?tables\b/.test(command)) return undefined;
    if (command.endsWith('-save')) return done(this.text(args[1]));
    if (command.endsWith('-restore')) return this.#restore(input);
    const [table = '', verb = '', chain = '', ...words] = args.slice(args.indexOf('-t') + 1);
    return this.#change(this.#tables, table, [verb, chain, ...words.map(quoted)].join(' '));
  }

  /** All chains and rules, as iptables-save shows them. */
  text(only?: string): string {
    const lines: string[] = [];
    for (const [table, chains] of this.#tables) {
      if (only !== undefined && only !== table) continue;
      lines.push(`*${table}`);
      for (const chain of chains.keys())
        lines.push(`:${chain} ${builtIn[table]?.includes(chain) === true ? 'ACCEPT' : '-'} [0:0]`);
      for (const [chain, rules] of chains) for (const rule of rules) lines.push(`-A ${chain} ${rule}`);
      lines.push('COMMIT');
    }
    return `${lines.join('\n')}\n`;
  }

  /** Removes the first rule of a chain, as another process might. */
  remove(table: string, chain: string): void {
    this.#tables.get(table)?.get(chain)?.shift();
  }

  /** Removes the rules of a chain, or of the whole table. */
  flush(table: string, chain?: string): void {
    for (const [name, rules] of this.#tables.get(table) ?? []) if (name === (chain ?? name)) rules.length = 0;
  }

  /** Applies all tables of the input or none, and keeps the chains that it does not name. */
  #restore(input: string): ShellResult {
    const next = structuredClone(this.#tables);
    let table = '';
    for (const [index, line] of input.split('\n').entries()) {
      if (line.startsWith('*')) table = line.slice(1);
      const [chain = ''] = line.slice(1).split(' ');
      if (line.startsWith(':')) next.get(table)?.set(chain, []);
      const { code, stderr } = line.startsWith('-') ? this.#change(next, table, line) : done();
      if (code !== 0) return failed(code, `${stderr}\nError occurred at line: ${index + 1}`);
    }
    this.#tables = next;
    return done();
  }

  #change(tables: ReadonlyMap<string, Chains>, table: string, line: string): ShellResult {
    const [verb = '', chain = ''] = line.split(' ');
    const rule = line.slice(verb.length + chain.length + 2);
    const chains = tables.get(table) ?? (new Map() as Chains);
    if (verb === '-N') chains.set(chain, []);
    const rules = chains.get(chain);
    if (rules === undefined) return failed(1, 'No chain/target/match by that name.');
    const target = targetOf(rule);
    if (/^(KUBE|COXSWAIN)-/.test(target) && !chains.has(target)) return failed(2, `Chain '${target}' does not exist`);
    const at = rules.indexOf(rule);
    if ((verb === '-C' || verb === '-D') && at < 0)
      return failed(1, 'Bad rule (does a matching rule exist in that chain?).');
    if (verb === '-A') rules.push(rule);
    if (verb === '-I') rules.unshift(rule);
    if (verb === '-D') rules.splice(at, 1);
    if (verb !== '-X') return done();
    const isUsed = [...chains.values()].some((each) => each.some((other) => targetOf(other) === chain));
    if (isUsed || rules.length > 0) return failed(1, `Chain '${chain}' is in use`);
    chains.delete(chain);
    return done();
  }
}

const quoted = (word: string): string => (word.includes(' ') ? `"${word}"` : word);
