import { targetOf, type KernelRules, type Rule } from './kernel-rules.ts';

/** One pod that a request may reach, and the rule that sends it there. */
export interface Backend {
  readonly address: string;
  readonly port: number;
  /** Of the requests that come to this rule; undefined for the last one, which takes the rest. */
  readonly probability: number | undefined;
  /** Absent where no rule chooses. */
  readonly choice?: Rule;
  /** Rewrites the destination. */
  readonly rewrite?: Rule;
}

const probabilityOf = ({ text }: Rule): number | undefined => {
  const found = /--probability (\S+)/.exec(text)?.[1];
  return found === undefined ? undefined : Number(found);
};

/** The chain that balances, found from the rule that catches the request as the kernel does: from chain to chain. */
export function balancingChain(rules: KernelRules, entry: Rule): string {
  const chain = targetOf(entry);
  if (!/^KUBE-(EXT|FW)-/.test(chain)) return chain;
  // The last rule is for everybody else: earlier ones are for pods and for the machine itself.
  const last = rules.of('nat', chain).at(-1);
  return last === undefined ? chain : balancingChain(rules, last);
}

/** The backends of a chain in the order in which its rules are tried. */
export function backendsOf(rules: KernelRules, chain: string): readonly Backend[] {
  return rules
    .of('nat', chain)
    .filter((rule) => targetOf(rule).startsWith('KUBE-SEP-') && !rule.text.includes('--rcheck'))
    .flatMap((choice) => {
      const rewrite = rules.of('nat', targetOf(choice)).find((rule) => targetOf(rule) === 'DNAT');
      const [, address = '', port = ''] = /--to-destination \[?([^\]\s]+?)\]?:(\d+)$/.exec(rewrite?.text ?? '') ?? [];
      return rewrite === undefined
        ? []
        : [{ address, port: Number(port), probability: probabilityOf(choice), choice, rewrite }];
    });
}

/** Throws the dice of each rule in turn, as the kernel does, and returns the place of the one that wins. -1: nobody. */
export function pickBackend(backends: readonly Backend[], random: () => number): number {
  return backends.findIndex(({ probability }) => probability === undefined || random() < probability);
}
