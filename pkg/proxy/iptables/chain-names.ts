import { hash as digest } from 'node:crypto';

const base32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

/**
 * Returns the first 16 base-32 letters of the SHA-256. Upstream's chain names end with the same hash, so that both
 * proxies can clean up each other's chains.
 */
function hash(text: string): string {
  const bytes = digest('sha256', text, 'binary');
  const letters: number[] = [];
  for (let bit = 0; bit < 80; bit += 5) {
    const at = bit >> 3;
    const pair = (bytes.charCodeAt(at) << 8) | bytes.charCodeAt(at + 1);
    letters.push(base32.charCodeAt((pair >> (11 - (bit & 7))) & 31));
  }
  return String.fromCharCode(...letters);
}

/** The names of the chains that one Service port may have. */
export interface ServiceChains {
  /** Balances over all backends. */
  readonly all: string;
  /** Balances over the backends on this node. */
  readonly local: string;
  /** For traffic from outside the cluster. */
  readonly external: string;
  /** Enforces the source ranges of a load balancer. */
  readonly firewall: string;
}

export function serviceChains(id: string, protocol: string): ServiceChains {
  const end = hash(id + protocol.toLowerCase());
  return {
    all: `KUBE-SVC-${end}`,
    local: `KUBE-SVL-${end}`,
    external: `KUBE-EXT-${end}`,
    firewall: `KUBE-FW-${end}`,
  };
}

export function endpointChain(id: string, protocol: string, backend: string): string {
  return `KUBE-SEP-${hash(id + protocol.toLowerCase() + backend)}`;
}

/** Whether the chain belongs to one Service and is removed with it. */
export function isServiceChain(name: string): boolean {
  return /^KUBE-(SVC|SVL|EXT|FW|SEP)-[A-Z2-7]{16}$/.test(name);
}
