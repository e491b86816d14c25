import { insertion, type Iptables, type IptablesTable, Rounds } from '../../base/iptables/iptables.ts';
import { isServiceChain } from './chain-names.ts';
import { rulesIn, type RuleSet } from './chains.ts';
import { nothingApplied, ruleDelta, type Extras } from './delta.ts';

/** An empty chain in each table. If it is missing, the table was flushed. */
const canaryChain = 'KUBE-PROXY-CANARY';
const canaryTables = ['mangle', 'nat', 'filter'] as const;

/** A rule in a built-in chain that jumps to one of ours. */
export interface ChainJump {
  readonly table: IptablesTable;
  readonly from: string;
  readonly to: string;
  readonly comment: string;
  readonly match?: readonly string[];
}

const jumpRule = ({ to, comment, match = [] }: ChainJump): readonly string[] => [
  ...match,
  '-m',
  'comment',
  '--comment',
  comment,
  '-j',
  to,
];

export interface ChainLayout {
  readonly jumps: readonly ChainJump[];
  /** Upstream's additional jumps to these chains. They must be removed before the chains. */
  readonly upstreamJumps: readonly ChainJump[];
  /** A filter table chain that exists only in this mode, both here and upstream. */
  readonly marker: string;
  /** Chains that are only reached from other chains, excluding per-Service chains. */
  readonly inner: readonly string[];
}

/** Writes one mode's chains to the nat and filter tables, which are shared with other software. */
export class ChainWriter {
  readonly #iptables: Iptables;
  readonly #layout: ChainLayout;
  #applied: RuleSet = nothingApplied;
  readonly #tables = new Rounds(canaryTables);
  constructor(iptables: Iptables, layout: ChainLayout) {
    this.#iptables = iptables;
    this.#layout = layout;
  }

  get ruleCounts(): Readonly<Record<string, number>> {
    return this.#applied.ruleCounts;
  }

  /** Writes the chains that differ from the last call, or all of them. Returns false if there was nothing to write. */
  async writeChains(wanted: RuleSet, rewriteAll: boolean): Promise<boolean> {
    const text = rewriteAll
      ? ruleDelta(nothingApplied, wanted, await this.#extras())
      : ruleDelta(this.#applied, wanted);
    if (text !== undefined) await this.#iptables.restore(text);
    this.#applied = wanted;
    return text !== undefined;
  }

  /** Jumps are written in the same transaction, because a second one would read and write all rules again. */
  async #extras(): Promise<Readonly<Record<IptablesTable, Extras>>> {
    const jumps = this.#layout.jumps.map((jump) => ({ table: jump.table, from: jump.from, rule: jumpRule(jump) }));
    const { nat, missing } = await this.#iptables.survey(jumps);
    const of = (table: IptablesTable): Extras => ({
      leftovers: table === 'nat' ? nat.filter(isServiceChain) : [],
      empty: [canaryChain],
      insertions: missing.filter((jump) => jump.table === table).map(insertion),
    });
    return { nat: of('nat'), filter: of('filter'), mangle: of('mangle') };
  }

  async isIntact(): Promise<boolean> {
    for (const table of this.#tables.due)
      if (!(await this.#iptables.hasChain(table, canaryChain))) {
        this.#tables.again();
        return false;
      }
    this.#tables.found();
    return true;
  }

  /**
   * Whether all jumps exist and every chain has as many rules as were written. Reads all rules, so use it only in modes
   * with few rules.
   */
  async isComplete(): Promise<boolean> {
    for (const table of ['nat', 'filter'] as const) {
      const rules = await this.#iptables.rules(table);
      const count = (chain: string): number => rules.filter((rule) => rule.startsWith(`-A ${chain} `)).length;
      if ([...this.#applied[table]].some(([chain, written]) => count(chain) !== rulesIn(written).length)) return false;
      const hasJump = ({ from, to }: ChainJump): boolean =>
        rules.some((rule) => rule.startsWith(`-A ${from} `) && rule.endsWith(` -j ${to}`));
      if (!this.#layout.jumps.filter((jump) => jump.table === table).every(hasJump)) return false;
    }
    return true;
  }

  async hasLeftovers(): Promise<boolean> {
    return (await this.#iptables.chains('filter')).includes(this.#layout.marker);
  }

  async remove(): Promise<void> {
    for (const jump of [...this.#layout.jumps, ...this.#layout.upstreamJumps])
      await this.#iptables.removeJump(jump.table, jump.from, jumpRule(jump));
    for (const table of canaryTables) await this.#removeChains(table);
    this.#applied = nothingApplied;
  }

  async #removeChains(table: IptablesTable): Promise<void> {
    const { jumps, inner } = this.#layout;
    const known = new Set<string>([canaryChain, ...jumps.map(({ to }) => to), ...inner]);
    const ours = (await this.#iptables.chains(table)).filter((chain) => known.has(chain) || isServiceChain(chain));
    if (ours.length === 0) return;
    await this.#iptables.restore(
      [
        `*${table}`,
        ...ours.map((chain) => `:${chain} - [0:0]`),
        ...ours.map((chain) => `-X ${chain}`),
        'COMMIT',
        '',
      ].join('\n'),
    );
  }
}
