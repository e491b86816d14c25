import type { IpFamily } from '../../base/ip-address.ts';
import type { CommandRunner } from '../../base/iptables/iptables.ts';
import { emptied, emptyTable, runNft, tableChanges, type NftTable } from '../../base/iptables/nft-table.ts';
import { RuleCache } from '../rule-cache.ts';
import type { RenderOptions } from '../render-options.ts';
import type { RuleWriter } from '../rule-writer.ts';
import type { ServicePortModel } from '../service-model.ts';
import type { PortChanges } from '../service-ports.ts';
import { renderPorts, renderTable } from './render.ts';
import type { PortPart, ServiceTable } from './service-table.ts';

const tableName = 'kube-proxy';

function rulesIn({ chains }: NftTable): number {
  let count = 0;
  for (const { rules } of chains.values()) count += rules.length;
  return count;
}

/**
 * Writes rules to a table of its own. Rewriting all rules recreates the table, which loses the backends of clients with
 * session affinity.
 */
export class NftablesWriter implements RuleWriter {
  /** Never, because other software does not modify our table. */
  readonly rewritePeriodMs = Infinity;
  readonly #run: CommandRunner;
  readonly #family: IpFamily;
  readonly #kind: 'ip' | 'ip6';
  /** The table's family and name, in nft syntax. */
  readonly #table: string;
  readonly #parts = new RuleCache<PortPart>();
  /** The applied table and the renderer for its ports. Undefined before the first write. */
  #applied:
    | { readonly table: ServiceTable; readonly render: (ports: readonly ServicePortModel[]) => ServiceTable }
    | undefined;
  #ruleCount = 0;
  constructor(run: CommandRunner, family: IpFamily) {
    this.#run = run;
    this.#family = family;
    this.#kind = family === 'IPv4' ? 'ip' : 'ip6';
    this.#table = `${this.#kind} ${tableName}`;
  }

  /** Whether nft is installed and the kernel supports nftables. */
  async isUsable(): Promise<boolean> {
    return (await this.#run('nft', ['list', 'tables'], '').catch(() => ({ code: 1 }))).code === 0;
  }

  get ruleCounts(): Readonly<Record<string, number>> {
    return { [tableName]: this.#ruleCount };
  }

  async write(ports: readonly ServicePortModel[], options: RenderOptions, rewriteAll: boolean): Promise<boolean> {
    const parts = this.#parts.under(options);
    const wanted = renderTable(ports, options, this.#family, parts);
    const before = rewriteAll ? undefined : this.#applied?.table;
    const changes = tableChanges(this.#table, before ?? emptyTable, wanted);
    if (changes !== '') await runNft(this.#run, (rewriteAll ? emptied(this.#table) : '') + changes);
    this.#applied = { table: wanted, render: (some) => renderPorts(some, options, this.#family, parts) };
    this.#ruleCount = rulesIn(wanted);
    return changes !== '';
  }

  async change(ports: PortChanges): Promise<boolean | undefined> {
    if (this.#applied === undefined) return undefined;
    const { table, render } = this.#applied;
    const [gone, came] = [render(ports.gone), render(ports.came)];
    if (!table.canExchange(gone, came)) return undefined;
    const changes = tableChanges(this.#table, gone, came);
    if (changes !== '') await runNft(this.#run, changes);
    table.exchange(gone, came);
    this.#ruleCount += rulesIn(came) - rulesIn(gone);
    return changes !== '';
  }

  async isIntact(): Promise<boolean> {
    return (await this.#run('nft', ['-t', 'list', 'table', this.#kind, tableName], '')).code === 0;
  }

  hasLeftovers(): Promise<boolean> {
    return this.isIntact();
  }

  async remove(): Promise<void> {
    if (await this.isIntact()) await runNft(this.#run, `delete table ${this.#table}\n`);
    this.#applied = undefined;
  }
}
