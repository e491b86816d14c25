export type IpFamily = 'IPv4' | 'IPv6';

/**
 * Returns the four or sixteen bytes of an address; undefined when the string is not an address. Leading zeros in IPv4
 * are rejected.
 */
export function parseIp(text: string): readonly number[] | undefined {
  return text.includes(':') ? parseIpv6(text) : parseIpv4(text);
}

const byte = '(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])';

const ipv4 = new RegExp(`^${byte}(?:\\.${byte}){3}$`);

function parseIpv4(text: string): readonly number[] | undefined {
  return ipv4.test(text) ? text.split('.').map(Number) : undefined;
}

function parseIpv6(text: string): readonly number[] | undefined {
  const halves = text.split('::');
  if (halves.length > 2) return undefined;
  const groupsOf = (half: string, isEnd: boolean): readonly number[] | undefined => {
    if (half === '') return [];
    const bytes: number[] = [];
    const groups = half.split(':');
    for (const [index, group] of groups.entries()) {
      if (group.includes('.') && isEnd && index === groups.length - 1) {
        const tail = parseIpv4(group);
        if (tail === undefined) return undefined;
        bytes.push(...tail);
      } else if (/^[0-9a-fA-F]{1,4}$/.test(group)) {
        const value = parseInt(group, 16);
        bytes.push(value >> 8, value & 0xff);
      } else return undefined;
    }
    return bytes;
  };
  const head = groupsOf(halves[0] ?? '', halves.length === 1);
  const tail = halves.length === 2 ? groupsOf(halves[1] ?? '', true) : [];
  if (head === undefined || tail === undefined) return undefined;
  const missing = 16 - head.length - tail.length;
  if (halves.length === 2 ? missing < 2 : missing !== 0) return undefined;
  return [...head, ...new Array<number>(missing).fill(0), ...tail];
}

export function ipFamily(text: string): IpFamily | undefined {
  if (text.includes(':')) return parseIpv6(text) === undefined ? undefined : 'IPv6';
  return ipv4.test(text) ? 'IPv4' : undefined;
}

/** Returns the canonical spelling of an address of four or sixteen bytes. */
export function formatIp(bytes: readonly number[] | Uint8Array): string {
  if (bytes.length === 4) return bytes.join('.');
  const groups: number[] = [];
  for (let index = 0; index < 16; index += 2) groups.push(((bytes[index] ?? 0) << 8) | (bytes[index + 1] ?? 0));
  let best = { start: -1, length: 1 };
  for (let start = 0; start < 8; start++) {
    let length = 0;
    while (start + length < 8 && groups[start + length] === 0) length++;
    if (length > best.length) best = { start, length };
  }
  const hex = groups.map((group) => group.toString(16));
  if (best.start < 0) return hex.join(':');
  return `${hex.slice(0, best.start).join(':')}::${hex.slice(best.start + best.length).join(':')}`;
}

/** Reports whether this is an IPv4-mapped IPv6 address, ::ffff:1.2.3.4. */
export function isMappedIpv4(bytes: readonly number[] | Uint8Array): boolean {
  return (
    bytes.length === 16 && bytes.every((byte, index) => (index < 10 ? byte === 0 : index < 12 ? byte === 0xff : true))
  );
}
