// The nft back end sends a transaction as one netlink message. In a user namespace it cannot enlarge the socket's
// buffer, so the kernel rejects a transaction of more than about 250 rules.

/** Leaves 1.6 kB of the default buffer for each line, which is twice what a rule of kube-proxy takes. */
const maxLines = 128;

/** Lines that should be committed together. */
type Step = readonly string[];

const chainOf = (line: string): string =>
  (line.startsWith(':') ? line.slice(1).split(' ')[0] : line.split(' ')[1]) ?? '';
const declaration = (chain: string): string => `:${chain} - [0:0]`;

/** `present` is the number of rules that the chain has now, or undefined if it does not exist. */
function replaceChain(chain: string, rules: readonly string[], present: number | undefined): readonly Step[] {
  if (rules.length < maxLines) return [[declaration(chain), ...rules]];
  // The old rules keep serving until all new ones follow them.
  const lines = present === undefined ? [declaration(chain), ...rules] : rules;
  return [...lines, ...Array.from({ length: present ?? 0 }, () => `-D ${chain} 1`)].map((line) => [line]);
}

function ruleCounts(saved: readonly string[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const line of saved)
    if (line.startsWith(':')) counts.set(chainOf(line), 0);
    else if (line.startsWith('-A ')) counts.set(chainOf(line), (counts.get(chainOf(line)) ?? 0) + 1);
  return counts;
}

/** Orders the changes so that a chain is complete before a rule jumps to it, and is emptied only after none does. */
function orderedSteps(lines: readonly string[], saved: readonly string[]): readonly Step[] {
  const deleted = new Set(lines.filter((line) => line.startsWith('-X ')).map(chainOf));
  const declared = lines.filter((line) => line.startsWith(':')).map(chainOf);
  const pending = new Map(declared.filter((chain) => !deleted.has(chain)).map((chain) => [chain, [] as string[]]));
  const others: string[] = [];
  for (const line of lines)
    if (!/^(:|-X )/.test(line)) ((line.startsWith('-A ') && pending.get(chainOf(line))) || others).push(line);

  const counts = ruleCounts(saved);
  const write = (chain: string): readonly Step[] => {
    const rules = pending.get(chain);
    if (rules === undefined) return [];
    pending.delete(chain);
    const targets = rules.map((rule) => /.* -[jg] (\S+)/.exec(rule)?.[1] ?? '');
    return [...targets.flatMap(write), ...replaceChain(chain, rules, counts.get(chain))];
  };
  const flushes = declared.filter((chain) => deleted.has(chain)).map(declaration);
  const rest = [...others, ...flushes, ...[...deleted].map((chain) => `-X ${chain}`)];
  return [...declared.flatMap(write), ...rest.map((line) => [line])];
}

/**
 * Splits one table's input for `iptables-restore --noflush` into small transactions with the same result. `lines` are
 * those between the table's name and COMMIT, and `saved` is the output of iptables-save for that table.
 */
export function splitTransaction(lines: readonly string[], saved: readonly string[]): readonly (readonly string[])[] {
  const transactions: string[][] = [];
  for (const step of orderedSteps(lines, saved)) {
    const last = transactions.at(-1);
    if (last !== undefined && last.length + step.length <= maxLines) last.push(...step);
    else transactions.push([...step]);
  }
  return transactions;
}
