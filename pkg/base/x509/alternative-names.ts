/** Subject alternative names, and the syntax that Go requires of them. */
import { asciiOf, contentsTagged, sequenceOf, type DerValue } from './der-reader.ts';
import { numbered, sequence } from './der.ts';

export interface AlternativeNames {
  readonly dnsNames: readonly string[];
  readonly emailAddresses: readonly string[];
  /** Each has 4 or 16 bytes. */
  readonly ips: readonly Buffer[];
  readonly uris: readonly string[];
}

/** The tags of the GeneralName choices. */
const nameTags = { email: 1, dns: 2, uri: 6, ip: 7 } as const;

/** Groups a list of GeneralName values by type. Other types are ignored. */
export function namesByType(names: readonly DerValue[]): AlternativeNames {
  return {
    dnsNames: contentsTagged(names, nameTags.dns).map(asciiOf),
    emailAddresses: contentsTagged(names, nameTags.email).map(asciiOf),
    ips: contentsTagged(names, nameTags.ip),
    uris: contentsTagged(names, nameTags.uri).map(asciiOf),
  };
}

export function writeAlternativeNames({ dnsNames, emailAddresses, ips, uris }: AlternativeNames): Buffer {
  const texts = (tag: number, names: readonly string[]): Buffer =>
    Buffer.concat(names.map((name) => numbered(tag, Buffer.from(asciiOf(Buffer.from(name))))));
  return sequence(
    texts(nameTags.dns, dnsNames),
    texts(nameTags.email, emailAddresses),
    Buffer.concat(ips.map((ip) => numbered(nameTags.ip, unmapped(ip)))),
    texts(nameTags.uri, uris),
  );
}

export const nameCount = ({ dnsNames, emailAddresses, ips, uris }: AlternativeNames): number =>
  dnsNames.length + emailAddresses.length + ips.length + uris.length;

export function readAlternativeNames(extension: DerValue | undefined): AlternativeNames {
  const names = namesByType(extension === undefined ? [] : sequenceOf(extension));
  const ip = names.ips.find(({ length }) => length !== 4 && length !== 16);
  if (ip !== undefined) throw new Error(`x509: cannot parse IP address of length ${ip.length}`);
  const uri = names.uris.find((each) => !isDomainName(uriHostOf(each) ?? '.'));
  if (uri !== undefined) throw new Error(`x509: cannot parse URI ${JSON.stringify(uri)}`);
  return names;
}

const mappedPrefix = Buffer.from('00000000000000000000ffff', 'hex');

/** Go prints, compares and signs an IPv4-mapped address as IPv4. */
export const unmapped = (ip: Buffer): Buffer => (mappedPrefix.equals(ip.subarray(0, 12)) ? ip.subarray(12) : ip);

/** Go only requires visible ASCII characters, and no empty label. The empty name is valid. */
export const isDomainName = (name: string): boolean => /^[!-~]*$/.test(name) && !/^\.|\.\.|\.$/.test(name);

const badEscape = /%(?![0-9a-f]{2})/i;
const hostAndPort = /^(?:\[[0-9a-f.]*:[0-9a-f:.]*\]|[\w.~!$&'()*+,;=<>"\]-]*)(?::\d*)?$/i;

/** Returns the host and port, which are empty for a URI without an authority, or undefined if the URI is malformed. */
export function uriHostOf(uri: string): string | undefined {
  const [, scheme, hierarchy = '', fragment = ''] = /^([a-z][a-z0-9+.-]*:)?([^?#]*)[^#]*(.*)$/is.exec(uri) ?? [];
  if (/[^ -~]/.test(uri) || badEscape.test(fragment)) return undefined;
  if (scheme !== undefined && !hierarchy.startsWith('/')) return '';
  if (badEscape.test(hierarchy) || /^[^/]*:/.test(hierarchy)) return undefined;
  const [, authority = ''] = /^\/\/([^/]*)/.exec(hierarchy) ?? [];
  const at = authority.lastIndexOf('@') + 1;
  const host = authority.slice(at);
  return /^[\w.:~!$&'()*+,;=%@-]*$/.test(authority.slice(0, at)) && hostAndPort.test(host) ? host : undefined;
}

// oxlint-disable-next-line no-control-regex
const quotedMailbox = /^"((?:[^"\\\0\t\n\r]|\\[^\0\n\r])*)"@(.*)$/s;
const plainMailbox = /^((?:[\w!#$%&'*+/=?^`{|}~.-]|\\.)+)@(.*)$/s;

/** Splits an email address (RFC 2821, 4.1.2). Returns undefined if it is malformed. */
export function mailboxOf(address: string): { readonly local: string; readonly domain: string } | undefined {
  const isQuoted = address.startsWith('"');
  const [, escaped, domain = ''] = (isQuoted ? quotedMailbox : plainMailbox).exec(address) ?? [];
  const local = escaped?.replace(/\\(.)/gs, '$1');
  if (local === undefined || !isDomainName(domain) || (!isQuoted && /^\.|\.\.|\.$/.test(local))) return undefined;
  return { local, domain: domain.toLowerCase() };
}
