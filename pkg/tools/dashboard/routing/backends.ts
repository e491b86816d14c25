import { targetOf, type KernelRules, type Rule } from './kernel-rules.ts';

/** A Service endpoint and the iptables rules that select it. */
export interface Backend {
  readonly address: string;
  readonly port: number;
  /**
   * The chance that a request which reaches this rule matches it. Undefined for the last rule, which always matches.
   */
  readonly probability: number | undefined;
  /** The rule that selects this endpoint. Absent for a headless Service. */
  readonly choice?: Rule;
  /** The DNAT rule. */
  readonly rewrite?: Rule;
}

const probabilityOf = ({ text }: Rule): number | undefined => {
  const found = /--probability (\S+)/.exec(text)?.[1];
  return found === undefined ? undefined : Number(found);
};

/** Follows the jumps from the entry rule to the chain that load-balances across endpoints. */
export function balancingChain(rules: KernelRules, entry: Rule): string {
  const chain = targetOf(entry);
  if (!/^KUBE-(EXT|FW)-/.test(chain)) return chain;
  // The last rule handles external traffic. Earlier ones handle traffic from pods and from the node itself.
  const last = rules.of('nat', chain).at(-1);
  return last === undefined ? chain : balancingChain(rules, last);
}

/** Returns the backends of a chain in rule order. */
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

/** Evaluates the rules in order, as the kernel does. Returns the index of the first match, or -1 if there is none. */
export function pickBackend(backends: readonly Backend[], random: () => number): number {
  return backends.findIndex(({ probability }) => probability === undefined || random() < probability);
}
