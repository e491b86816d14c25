/** How to distinguish packets of this cluster's (or this node's) pods from others. */
export type PodTraffic =
  | { readonly kind: 'range'; readonly range: string }
  /** By incoming interface; `isPrefix`: every interface whose name starts with `name`. */
  | { readonly kind: 'interface'; readonly name: string; readonly isPrefix: boolean };

/** Options for all Services on this node, independent of the kind of rules. */
export interface RenderOptions {
  /**
   * Traffic from other sources to a cluster IP is masqueraded so that replies return through this node. Undefined if
   * pod traffic cannot be distinguished.
   */
  readonly podTraffic: PodTraffic | undefined;
  readonly masqueradeAll: boolean;
  readonly masqueradeBit: number;
  /** The addresses of this node where node ports are served; `allBut`: all except those in a range. */
  readonly nodePortIps: { readonly allBut: string | undefined } | readonly string[];
  /** This node's own addresses, in the order of its interfaces. */
  readonly nodeIps: readonly string[];
  /**
   * The kernel treats out-of-window TCP packets as valid, to support asymmetric routes. Packets that are still marked
   * invalid are not dropped.
   */
  readonly tcpBeLiberal?: boolean;
}

/** Formats the 32-bit packet mark with this bit set, as iptables and nft expect it. */
export function packetMark(bit: number): string {
  return `0x${(2 ** bit).toString(16)}`;
}
