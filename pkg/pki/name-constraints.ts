import { parseIp } from '../api/addresses.ts';
import type { CertificateDetails, NameList } from './certificate-details.ts';

/** Returns why a certificate's names violate a CA's name constraints (RFC 5280, 4.2.1.10), if they do. */
export function nameConstraintViolation(
  { permitted, excluded }: CertificateDetails,
  { names }: CertificateDetails,
): string | undefined {
  if (permitted === undefined && excluded === undefined) return undefined;
  const uriHosts = names.uris.map(uriHost);
  const badUri = names.uris.find((_, i) => uriHosts[i] === undefined);
  if (badUri !== undefined) return `URI ${JSON.stringify(badUri)} cannot be matched against constraints`;
  return (
    fault('IP address', names.ipAddresses, (list) => list.ips, inRange, { permitted, excluded }) ??
    fault('DNS name', names.dnsNames, (list) => list.dns, isBelow, { permitted, excluded }) ??
    fault('URI', uriHosts as readonly string[], (list) => list.uris, isBelow, { permitted, excluded }) ??
    fault('email address', names.emailAddresses, (list) => list.emails, ownsMailbox, { permitted, excluded })
  );
}

function fault<T>(
  kind: string,
  names: readonly string[],
  of: (list: NameList) => readonly T[],
  matches: (constraint: T, name: string, excluding: boolean) => boolean,
  lists: { readonly permitted: NameList | undefined; readonly excluded: NameList | undefined },
): string | undefined {
  const allowed = lists.permitted === undefined ? [] : of(lists.permitted);
  const barred = lists.excluded === undefined ? [] : of(lists.excluded);
  for (const name of names) {
    if (allowed.length > 0 && !allowed.some((constraint) => matches(constraint, name, false)))
      return `${kind} ${JSON.stringify(name)} is not permitted by any constraint`;
    if (barred.some((constraint) => matches(constraint, name, true)))
      return `${kind} ${JSON.stringify(name)} is excluded by a constraint`;
  }
  return undefined;
}

/**
 * `example.com` contains itself and all names below it, `.example.com` only the latter. Excluding `a.example.com` also
 * excludes a certificate for `*.example.com`, which would be valid for it.
 */
function isBelow(constraint: string, name: string, excluding: boolean): boolean {
  const [parent, child] = [constraint.toLowerCase(), name.toLowerCase()];
  if (parent === '' || child === parent) return true;
  if (child.endsWith(parent.startsWith('.') ? parent : `.${parent}`)) return true;
  return (
    excluding &&
    child.startsWith('*.') &&
    parent.indexOf('.') > 0 &&
    child.slice(1) === parent.slice(parent.indexOf('.'))
  );
}

function ownsMailbox(constraint: string, address: string, excluding: boolean): boolean {
  const split = (text: string): readonly [string, string] => {
    const at = text.lastIndexOf('@');
    return [text.slice(0, at), text.slice(at + 1).toLowerCase()];
  };
  const [local, domain] = split(address);
  if (!constraint.includes('@')) return isBelow(constraint, domain, excluding);
  const [wantedLocal, wantedDomain] = split(constraint);
  return local === wantedLocal && domain === wantedDomain;
}

/** The constraint is an address, followed by a mask of the same length. */
function inRange(constraint: Buffer, text: string): boolean {
  const address = parseIp(text);
  if (address === undefined || constraint.length !== 2 * address.length) return false;
  return [...address].every((byte, i) => {
    const mask = constraint[address.length + i] ?? 0;
    return (byte & mask) === ((constraint[i] ?? 0) & mask);
  });
}

/** Returns undefined if the URI has no host or has an IP address, because constraints apply only to names. */
function uriHost(uri: string): string | undefined {
  const host = /^[^:/?#]+:\/\/(?:[^/?#@]*@)?(\[[^\]]*\]|[^:/?#]*)/.exec(uri)?.[1] ?? '';
  return host === '' || host.startsWith('[') || parseIp(host) !== undefined ? undefined : host;
}
