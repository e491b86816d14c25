import type { Logger } from '../../base/log.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import type { CommandRunner } from '../../base/iptables/iptables.ts';
import { internalAddress } from './routes.ts';

/** Written by the controller that assigns load balancer addresses to nodes (pkg/addons/cloud). */
const annotation = 'coxswain.io/load-balancer-addresses';
/** Marks our own addresses, so that other addresses of the node are never removed. */
const metric = 158;

export function assignedAddresses({ metadata }: Node): readonly string[] {
  return (metadata.annotations?.[annotation] ?? '').split(',').filter((address) => address !== '');
}

interface Present {
  readonly address: string;
  readonly device: string;
}

/** Parses `ip -o addr show`: our own addresses, and the device that has the node's address. */
export function parseAddresses(
  text: string,
  nodeAddress: string,
): { readonly device?: string; readonly own: readonly Present[] } {
  const rows = [...text.matchAll(/^\d+: (\S+)\s+inet6? ([0-9a-f.:]+)\/\d+(.*)$/gm)].map((match) => ({
    device: match[1] as string,
    address: match[2] as string,
    isOurs: (match[3] as string).includes(` metric ${metric} `),
  }));
  const device = rows.find(({ address }) => address === nodeAddress)?.device;
  return { ...(device !== undefined && { device }), own: rows.filter(({ isOurs }) => isOurs) };
}

/**
 * Adds the addresses that are assigned to this node and removes those that no longer are. Neighbors are notified,
 * because they may have cached another node for the address. Returns the changes.
 *
 * `isFirst`: a previous process may have been killed before it notified them, so all addresses are announced.
 */
export async function syncBalancerAddresses(
  self: Node,
  run: CommandRunner,
  { isFirst }: { readonly isFirst: boolean },
): Promise<readonly string[]> {
  const wanted = assignedAddresses(self);
  const listing = await run('ip', ['-o', 'addr', 'show'], '');
  const { device, own } = parseAddresses(listing.stdout, internalAddress(self) ?? '');
  const fresh = device === undefined ? [] : wanted.filter((address) => !own.some((row) => row.address === address));
  const stale = own.filter(({ address }) => !wanted.includes(address));
  const changes = [
    ...stale.map((row) => `addr del ${row.address}/${hostLength(row.address)} dev ${row.device}`),
    ...fresh.map(
      (address) =>
        `addr add ${address}/${hostLength(address)} dev ${device}${address.includes(':') ? ' nodad' : ''} metric ${metric}`,
    ),
  ];
  const result =
    changes.length === 0 ? undefined : await run('ip', ['-force', '-batch', '-'], `${changes.join('\n')}\n`);
  // If one address was rejected, the others were still added, and the retry would not see them as new.
  for (const address of isFirst && device !== undefined ? wanted : fresh)
    if (!address.includes(':'))
      await run('arping', ['-U', '-c', '2', '-w', '2', '-I', device ?? '', address], '').catch(() => undefined);
  if (result !== undefined && result.code !== 0)
    throw new Error(`ip rejected a load-balancer address: ${result.stderr.trim()}`);
  return changes;
}

const hostLength = (address: string): number => (address.includes(':') ? 128 : 32);

/** The load balancer addresses that one node holds. */
export class BalancerAddresses {
  readonly #run: CommandRunner;
  readonly #logger: Logger;
  /** Undefined until the first check, because a previous process may have left some. */
  #held: string | undefined;
  constructor({ run, logger }: { readonly run: CommandRunner; readonly logger: Logger }) {
    this.#run = run;
    this.#logger = logger;
  }

  /** Runs commands only if there are or were addresses. Most nodes never have one. */
  async sync(self: Node): Promise<void> {
    const wanted = assignedAddresses(self).join();
    if (wanted === '' && this.#held === '') return;
    const changes = await syncBalancerAddresses(self, this.#run, { isFirst: this.#held === undefined });
    this.#held = wanted;
    if (changes.length > 0) this.#logger.info({ changes }, 'changed load-balancer addresses');
  }
}
