import type { Clock } from '../../../base/clock.ts';
import type { CommandRunner } from '../../../base/iptables/iptables.ts';
import { emptied, emptyTable, type NftTable, runNft, tableChanges } from '../../../base/iptables/nft-table.ts';
import { policyTable, type RenderInput, renderPolicies } from './render.ts';

/** How often the kernel is checked for rules that another process has flushed. */
export const resyncMs = 30_000;

/** The policies' table in nftables. */
export class NftRules {
  readonly #run: CommandRunner;
  readonly #clock: Clock;
  /** Undefined if the kernel state is unknown, in which case the next transaction starts with an empty table. */
  #applied: NftTable | undefined;
  #checkedMs = 0;
  constructor(run: CommandRunner, clock: Clock) {
    this.#run = run;
    this.#clock = clock;
  }

  async write(input: RenderInput): Promise<void> {
    await this.#checkTable();
    const wanted = renderPolicies(input);
    const applied = this.#applied;
    this.#applied = undefined;
    const replace = (): Promise<void> =>
      runNft(this.#run, emptied(policyTable) + tableChanges(policyTable, emptyTable, wanted));
    if (applied === undefined) await replace();
    else {
      const changes = tableChanges(policyTable, applied, wanted);
      if (changes !== '') await runNft(this.#run, changes).catch(replace);
    }
    this.#applied = wanted;
  }

  async remove(): Promise<void> {
    this.#applied = undefined;
    if (await this.#exists()) await runNft(this.#run, `delete table ${policyTable}\n`);
  }

  /** Another process may have flushed all rules, for example on a restart of the nftables service. */
  async #checkTable(): Promise<void> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#applied === undefined || nowMs < this.#checkedMs + resyncMs) return;
    this.#checkedMs = nowMs;
    if (!(await this.#exists())) this.#applied = undefined;
  }

  async #exists(): Promise<boolean> {
    return (await this.#run('nft', ['-t', 'list', 'table', ...policyTable.split(' ')], '')).code === 0;
  }
}
