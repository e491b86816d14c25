import { quantityToInteger } from '../../../api/quantity.ts';
import { errorMessage } from '../../../base/errors.ts';
import { NetworkError } from './network-config.ts';

/** The CNI `bandwidth` capability. Rates are in bits per second, and bursts in bits. */
export interface Bandwidth {
  readonly ingressRate?: number;
  readonly ingressBurst?: number;
  readonly egressRate?: number;
  readonly egressBurst?: number;
}

const bitsMin = 1_000n;
const bitsMax = 1_000_000_000_000_000n;
/** The burst is unlimited, as in other runtimes. The network plugin picks one that fits the rate. */
const burstBits = 2 ** 32 - 1;

function rateOf(text: string): number {
  const bits = quantityToInteger(text);
  if (bits < bitsMin) throw new Error('resource is unreasonably small (< 1kbit)');
  if (bits > bitsMax) throw new Error('resource is unreasonably large (> 1Pbit)');
  return Number(bits);
}

/**
 * Returns the pod's ingress and egress limits from its annotations, or undefined if it has none. Throws NetworkError
 * with upstream's message.
 */
export function podBandwidth(annotations: Readonly<Record<string, string>>): Bandwidth | undefined {
  const ingress = annotations['kubernetes.io/ingress-bandwidth'];
  const egress = annotations['kubernetes.io/egress-bandwidth'];
  if (ingress === undefined && egress === undefined) return undefined;
  try {
    return {
      ...(ingress !== undefined && { ingressRate: rateOf(ingress), ingressBurst: burstBits }),
      ...(egress !== undefined && { egressRate: rateOf(egress), egressBurst: burstBits }),
    };
  } catch (cause) {
    throw new NetworkError(`reading pod bandwidth annotations: ${errorMessage(cause)}`, { cause });
  }
}
