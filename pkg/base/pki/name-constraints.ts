import { parseIp } from '../ip-address.ts';
import { isDomainName, mailboxOf, unmapped, uriHostOf, type AlternativeNames } from '../x509/alternative-names.ts';
import type { NameConstraints } from '../x509/constraints.ts';

/** Checks a certificate's names against a CA's name constraints (RFC 5280, 4.2.1.10). A malformed name fails. */
export function meetsNameConstraints(names: AlternativeNames, { permitted, excluded }: NameConstraints): boolean {
  const meets = <Kind extends keyof AlternativeNames, Name>(
    kind: Kind,
    name: Name | undefined,
    matches: (constraint: AlternativeNames[Kind][number], name: Name, excluding: boolean) => boolean,
  ): boolean =>
    name !== undefined &&
    (permitted[kind].length === 0 || permitted[kind].some((constraint) => matches(constraint, name, false))) &&
    !excluded[kind].some((constraint) => matches(constraint, name, true));
  return (
    names.ips.every((ip) => meets('ips', ip, inRange)) &&
    names.dnsNames.every((name) => isDomainName(name) && meets('dnsNames', name, isBelow)) &&
    names.uris.every((uri) => meets('uris', uriDomain(uri), isBelow)) &&
    names.emailAddresses.every((address) => meets('emailAddresses', mailboxOf(address), ownsMailbox))
  );
}

const withoutFirstLabel = (name: string): string => /\..*/s.exec(name)?.[0] ?? '';

/**
 * `example.com` contains itself and all names below it, `.example.com` only the latter. Excluding `a.example.com` also
 * excludes a certificate for `*.example.com`, which would be valid for it.
 */
function isBelow(constraint: string, name: string, excluding: boolean): boolean {
  const parent = constraint.toLowerCase();
  const child = name.toLowerCase();
  if (parent === '' || child === parent) return true;
  if (child.endsWith(parent.startsWith('.') ? parent : `.${parent}`)) return true;
  return (
    excluding && child.startsWith('*') && parent.includes('.') && withoutFirstLabel(child) === withoutFirstLabel(parent)
  );
}

function ownsMailbox(
  constraint: string,
  { local, domain }: { readonly local: string; readonly domain: string },
  excluding: boolean,
): boolean {
  if (!constraint.includes('@')) return isBelow(constraint, domain, excluding);
  const wanted = mailboxOf(constraint);
  return local === wanted?.local && domain === wanted.domain;
}

/** The constraint is an address, followed by a mask of the same length. */
function inRange(constraint: Buffer, address: Buffer): boolean {
  if (constraint.length !== 2 * address.length) return false;
  // In Go, an IPv4-mapped address belongs only to a range of such addresses.
  if (unmapped(address).length !== unmapped(constraint.subarray(0, address.length)).length) return false;
  return address.every((byte, i) => {
    const mask = constraint[address.length + i] ?? 0;
    return (byte & mask) === ((constraint[i] ?? 0) & mask);
  });
}

/** Returns undefined if the URI has no host or has an IP address, because constraints apply only to names. */
function uriDomain(uri: string): string | undefined {
  const host = uriHostOf(uri)?.replace(/:\d*$/, '') ?? '';
  return host === '' || host.startsWith('[') || parseIp(host) !== undefined || !isDomainName(host) ? undefined : host;
}
