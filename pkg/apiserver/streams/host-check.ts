import { parseLooseIp, specialIpMessages } from '../../api/addresses.ts';
import { errorMessage } from '../../base/errors.ts';
import { ipFamily } from '../../base/ip-address.ts';
import { badRequest } from '../contracts/api-error.ts';
import type { Outgoing } from '../contracts/outgoing.ts';

/** Throws 400 unless requests may be proxied to the host. */
export type HostCheck = (host: string) => Promise<void>;

/**
 * Throws 400 for loopback, link-local, unspecified, multicast and broadcast addresses in every notation, including
 * IPv4-mapped IPv6, because they would reach services on this host.
 */
export function checkAddress(address: string): void {
  const bytes = ipFamily(address) === undefined ? undefined : parseLooseIp(address);
  const [first = 0] = bytes ?? [];
  const reserved =
    bytes?.length === 4 ? (first >= 224 && first < 240) || bytes.every((byte) => byte === 255) : first === 0xff;
  if (bytes === undefined || reserved || specialIpMessages(address).length > 0) throw badRequest('address not allowed');
}

/** Any user who can write a Node's status controls its address, so every address of a host name must be allowed. */
export function hostCheck(addressesOf: Outgoing['lookup']): HostCheck {
  return async (host) => {
    if (ipFamily(host) !== undefined) {
      checkAddress(host);
      return;
    }
    let addresses: readonly string[];
    try {
      addresses = await addressesOf(host);
    } catch (err) {
      throw badRequest(`lookup ${host}: ${errorMessage(err)}`);
    }
    if (addresses.length === 0) throw badRequest('no addresses for hostname');
    for (const address of addresses) checkAddress(address);
  };
}
