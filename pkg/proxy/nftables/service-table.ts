import type { IpFamily } from '../../base/ip-address.ts';
import type { Hook, NftChain, NftCollection, NftTable } from '../../base/iptables/nft-table.ts';

/** The part of the table that belongs to one Service port. */
export interface PortPart {
  readonly chains: ReadonlyMap<string, NftChain>;
  /** The session affinity sets, which the kernel fills from packets. */
  readonly collections: ReadonlyMap<string, NftCollection>;
  /** Elements of the maps and sets that all ports share. */
  readonly elements: readonly (readonly [collection: string, key: string, verdict: string])[];
}

/** The set of cluster IPs. All ports of a Service share one element. */
export const clusterIpSet = 'cluster-ips';

type Chain = NftChain & { readonly rules: string[] };
type Collection = NftCollection & { readonly elements: Map<string, string> | undefined };

export class ServiceTable implements NftTable, PortPart {
  readonly chains = new Map<string, Chain>();
  readonly collections = new Map<string, Collection>();
  readonly elements: [string, string, string][] = [];
  readonly family: IpFamily;
  readonly ip: 'ip' | 'ip6';
  readonly addressType: 'ipv4_addr' | 'ipv6_addr';
  /** Whether two Services share an address and port, so that removing one can affect the other. */
  #hasRivals = false;
  constructor(family: IpFamily) {
    this.family = family;
    this.ip = family === 'IPv4' ? 'ip' : 'ip6';
    this.addressType = family === 'IPv4' ? 'ipv4_addr' : 'ipv6_addr';
  }
  chain(name: string, rules: readonly string[] = [], hook?: Hook): string[] {
    const chain = this.chains.get(name) ?? { rules: [], ...(hook !== undefined && { hook }) };
    this.chains.set(name, chain);
    chain.rules.push(...rules);
    return chain.rules;
  }
  collection(kind: 'set' | 'map', name: string, type: string, filledByPackets = false): void {
    this.collections.set(name, { kind, type, elements: filledByPackets ? undefined : new Map() });
  }
  element(name: string, key: string, verdict = ''): void {
    this.elements.push([name, key, verdict]);
  }
  /** Per-port chains and sets have unique names. */
  add({ chains, collections, elements }: PortPart): void {
    for (const [name, chain] of chains) this.chains.set(name, chain as Chain);
    for (const [name, { kind, type }] of collections) this.collections.set(name, { kind, type, elements: undefined });
    for (const [name, key, verdict] of elements) {
      const all = this.collections.get(name)?.elements;
      if (name !== clusterIpSet && all?.has(key) === true) this.#hasRivals = true;
      all?.set(key, verdict);
    }
  }

  /** Whether the Services in `gone` can be replaced by those in `came` without examining other Services. */
  canExchange(gone: ServiceTable, came: ServiceTable): boolean {
    if (this.#hasRivals || came.#hasRivals) return false;
    return [...came.collections].every(([name, { elements }]) => {
      const [own, leaving] = [this.collections.get(name)?.elements, gone.collections.get(name)?.elements];
      return [...(elements?.keys() ?? [])].every((key) => own?.has(key) !== true || leaving?.has(key) === true);
    });
  }
  exchange(gone: ServiceTable, came: ServiceTable): void {
    for (const name of gone.chains.keys()) this.chains.delete(name);
    for (const [name, chain] of came.chains) this.chains.set(name, chain);
    for (const [name, { elements }] of gone.collections) {
      if (elements === undefined) this.collections.delete(name);
      for (const key of elements?.keys() ?? []) this.collections.get(name)?.elements?.delete(key);
    }
    for (const [name, collection] of came.collections) {
      if (collection.elements === undefined) this.collections.set(name, collection);
      for (const [key, verdict] of collection.elements ?? []) this.collections.get(name)?.elements?.set(key, verdict);
    }
  }
}
