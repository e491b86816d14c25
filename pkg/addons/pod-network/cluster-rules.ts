import type { IptablesTable } from '../../base/iptables/iptables.ts';

export interface ClusterRule {
  readonly table: IptablesTable;
  readonly chain: string;
  readonly words: readonly string[];
}

/** The rules of our own chains: accept all pod traffic and masquerade traffic that leaves the cluster. */
export function ownRules(clusterCidr: string): readonly ClusterRule[] {
  const leaving = ['-s', clusterCidr, '!', '-d', clusterCidr, '-m', 'addrtype', '!', '--dst-type', 'LOCAL'];
  const comment = ['-m', 'comment', '--comment', 'traffic of pods that leaves the cluster'];
  return [
    { table: 'nat', chain: 'COXSWAIN-POSTROUTING', words: [...leaving, ...comment, '-j', 'MASQUERADE'] },
    { table: 'filter', chain: 'COXSWAIN-FORWARD', words: ['-s', clusterCidr, '-j', 'ACCEPT'] },
    { table: 'filter', chain: 'COXSWAIN-FORWARD', words: ['-d', clusterCidr, '-j', 'ACCEPT'] },
  ];
}

const jump = (table: IptablesTable, from: string, to: string): ClusterRule => ({
  table,
  chain: from,
  words: ['-m', 'comment', '--comment', 'coxswain node-network', '-j', to],
});

/** The jumps from the built-in chains to ours. */
export const jumps: readonly ClusterRule[] = [
  jump('nat', 'POSTROUTING', 'COXSWAIN-POSTROUTING'),
  jump('filter', 'FORWARD', 'COXSWAIN-FORWARD'),
];

/** Returns the input for `iptables-restore --noflush`, which empties each declared chain and adds these rules. */
export function restoreText(rules: readonly ClusterRule[]): string {
  const quoted = (word: string): string => (word.includes(' ') ? `"${word}"` : word);
  return [...new Set(rules.map(({ table }) => table))]
    .map((table) => {
      const own = rules.filter((rule) => rule.table === table);
      return [
        `*${table}`,
        ...new Set(own.map(({ chain }) => `:${chain} - [0:0]`)),
        ...own.map(({ chain, words }) => `-A ${chain} ${words.map(quoted).join(' ')}`),
        'COMMIT\n',
      ].join('\n');
    })
    .join('');
}
