import type { HostRow, HostsOptions } from '../corefile/hosts-options.ts';
import {
  authoritativeReply,
  failedReply,
  type DnsRecord,
  type InvalidationToken,
  type Query,
  type Reply,
} from '../message.ts';
import { isInZone, reversedAddress } from '../names.ts';
import { canonicalIp } from '../../../api/addresses.ts';
import type { Plugin } from './plugin.ts';

/** The names and addresses of a hosts file. `replace` sets new content and invalidates answers from the old one. */
export class HostsTable {
  readonly #options: HostsOptions;
  #byName = new Map<string, readonly string[]>();
  #byAddress = new Map<string, readonly string[]>();
  #token = { valid: true };
  constructor(options: HostsOptions) {
    this.#options = options;
    this.replace([]);
  }

  replace(rows: readonly HostRow[]): void {
    const own = new Set(this.#options.rows.flatMap((row) => row.names));
    const all = [
      ...this.#options.rows,
      ...rows.map((row) => ({ ...row, names: row.names.filter((name) => !own.has(name)) })),
    ];
    this.#byName = new Map();
    this.#byAddress = new Map();
    for (const { address, names } of all) {
      for (const name of names) {
        this.#byName.set(name, [...(this.#byName.get(name) ?? []), address]);
        if (!name.startsWith('*.')) this.#byAddress.set(address, [...(this.#byAddress.get(address) ?? []), name]);
      }
    }
    this.#token.valid = false;
    this.#token = { valid: true };
  }

  get token(): InvalidationToken {
    return this.#token;
  }

  /** A wildcard stands for one label. It applies to each address family for which the name has no entry of its own. */
  #addressesOf(name: string): readonly string[] | undefined {
    const exact = this.#byName.get(name);
    const wildcard = this.#byName.get(name.replace(/^[^.]+\./, '*.'));
    if (exact === undefined || wildcard === undefined) return exact ?? wildcard;
    const families = new Set(exact.map((address) => address.includes(':')));
    return [...exact, ...wildcard.filter((address) => !families.has(address.includes(':')))];
  }

  answer({ name, question }: Query): Reply | undefined {
    const { ttl, reverse } = this.#options;
    const address = reverse ? reversedAddress(name) : undefined;
    const pointers = address === undefined ? undefined : this.#byAddress.get(canonicalIp(address) ?? address);
    const addresses = this.#addressesOf(name);
    if (pointers === undefined && addresses === undefined) return undefined;
    const records: readonly DnsRecord[] =
      pointers !== undefined
        ? question.type === 'PTR'
          ? pointers.map((data) => ({ type: 'PTR', name: question.name, ttl, data }))
          : []
        : (addresses ?? [])
            .filter((row) => question.type === (row.includes(':') ? 'AAAA' : 'A'))
            .map((data) => ({ type: data.includes(':') ? 'AAAA' : 'A', name: question.name, ttl, data }));
    return authoritativeReply(records, { tokens: [this.#token], untilMs: Infinity });
  }
}

export function hostsPlugin(options: HostsOptions, table: HostsTable): Plugin {
  return (next) => (query) => {
    const inZones = options.zones.some((zone) => isInZone(query.name, zone));
    if (!inZones && query.question.type !== 'PTR') return next(query);
    const { type } = query.question;
    const fallsThrough = options.fallthrough.some((zone) => isInZone(query.name, zone));
    if (fallsThrough && options.fallsThroughOtherTypes && !['A', 'AAAA', 'PTR'].includes(type)) return next(query);
    const reply = table.answer(query);
    if (reply !== undefined) return reply;
    if (type === 'PTR' || fallsThrough) return next(query);
    // Without an SOA record for a zone the name cannot be reported as missing. Upstream answers SERVFAIL, too.
    return failedReply('SERVFAIL');
  };
}
