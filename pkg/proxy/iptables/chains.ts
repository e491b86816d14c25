/** The tables of chains with rules. */
export type RuleTable = 'nat' | 'filter';

/** The rules of each chain as newline-terminated lines for iptables-restore. */
export type Chains = ReadonlyMap<string, string>;

export interface RuleSet {
  readonly nat: Chains;
  readonly filter: Chains;
  readonly ruleCounts: Readonly<Record<RuleTable, number>>;
}

/** Rules for the end of one chain. */
export interface ChainPart {
  readonly table: RuleTable;
  readonly chain: string;
  readonly lines: string;
  readonly ruleCount: number;
}

/** Collects the rules of several chains, without "-A CHAIN". */
export class RuleLists {
  readonly #tables = { nat: new Map<string, string[]>(), filter: new Map<string, string[]>() };

  /** Creates the chain if it does not exist. */
  chain(table: RuleTable, name: string): string[] {
    return this.#tables[table].getOrInsertComputed(name, () => []);
  }

  has(table: RuleTable, name: string): boolean {
    return this.#tables[table].has(name);
  }

  /** `join` flattens the lines of a chain into one string, so that their many fragments can be garbage collected. */
  get parts(): readonly ChainPart[] {
    const parts: ChainPart[] = [];
    for (const table of ['nat', 'filter'] as const)
      for (const [chain, rules] of this.#tables[table]) {
        const lines = rules.map((rule) => `-A ${chain} ${rule}`);
        parts.push({ table, chain, lines: [...lines, ''].join('\n'), ruleCount: rules.length });
      }
    return parts;
  }
}

/** Merges rule lists. Several lists can contribute to the same chain. */
export class RuleSetBuilder implements RuleSet {
  readonly nat = new Map<string, string>();
  readonly filter = new Map<string, string>();
  readonly ruleCounts = { nat: 0, filter: 0 };

  add(parts: readonly ChainPart[]): void {
    for (const { table, chain, lines, ruleCount } of parts) {
      this[table].set(chain, (this[table].get(chain) ?? '') + lines);
      this.ruleCounts[table] += ruleCount;
    }
  }
}

/** Returns the rules of a chain as they are written in `lines`, without "-A CHAIN". */
export function rulesIn(lines = ''): readonly string[] {
  return (lines.match(/.+/g) ?? []).map((line) => line.replace(/^-A \S+ /, ''));
}
