/** Formats values as Go does, so that scripts written for upstream's etcdctl can parse the output. */

export type GoValue = string | bigint | boolean | Buffer | undefined | readonly GoValue[] | GoStruct;
export interface GoStruct {
  readonly [field: string]: GoValue;
}

export function goJson(value: GoValue): string {
  if (value === undefined) return 'null';
  if (Buffer.isBuffer(value)) return `"${value.toString('base64')}"`;
  if (typeof value === 'string')
    return JSON.stringify(value).replace(/[<>&]/g, (char) => `\\u00${char.charCodeAt(0).toString(16)}`);
  if (typeof value !== 'object') return String(value);
  if (Array.isArray(value)) return `[${value.map(goJson).join(',')}]`;
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([name, field]) => `"${name}":${goJson(field)}`).join(',')}}`;
}

/** Drops zero values, as the tag `omitempty` does. */
export function omitEmpty(struct: GoStruct): GoStruct {
  const isEmpty = (value: GoValue): boolean =>
    !value || ((Array.isArray(value) || Buffer.isBuffer(value)) && value.length === 0);
  return Object.fromEntries(Object.entries(struct).filter(([, value]) => !isEmpty(value)));
}

const escapes: Readonly<Record<string, string>> = {
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '\v': '\\v',
  '"': '\\"',
  '\\': '\\\\',
};

/** The verb %q. */
export function goQuote(text: Buffer | string): string {
  const bytes = Buffer.from(text);
  let quoted = '';
  for (let at = 0; at < bytes.length;) {
    const lead = bytes.readUInt8(at);
    const sequence = bytes.subarray(at, at + (lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : lead >= 0xc0 ? 2 : 1));
    const char = sequence.toString();
    const isUtf8 = Buffer.from(char).equals(sequence);
    const code = isUtf8 ? (char.codePointAt(0) ?? 0) : lead;
    const hex = (digits: number): string => code.toString(16).padStart(digits, '0');
    if (!isUtf8) quoted += `\\x${hex(2)}`;
    else if (escapes[char] !== undefined) quoted += escapes[char];
    else if (/^[\p{L}\p{M}\p{N}\p{P}\p{S} ]$/u.test(char)) quoted += char;
    else quoted += code < 0x80 ? `\\x${hex(2)}` : code < 0x10000 ? `\\u${hex(4)}` : `\\U${hex(8)}`;
    at += isUtf8 ? sequence.length : 1;
  }
  return `"${quoted}"`;
}

/** Formats a size in units of 1000, with one decimal below ten. Halves are rounded to even, as in Go. */
export function humanBytes(bytes: number): string {
  if (bytes < 10) return `${bytes} B`;
  const units = ['B', 'kB', 'MB', 'GB', 'TB', 'PB', 'EB'];
  const power = Math.min(units.length - 1, Math.floor(Math.log10(bytes) / 3));
  const value = Math.floor((bytes / 1000 ** power) * 10 + 0.5) / 10;
  return `${value < 10 ? value.toFixed(1) : halfToEven(value)} ${units[power]}`;
}

function halfToEven(value: number): number {
  const floor = Math.floor(value);
  return value - floor === 0.5 ? floor + (floor % 2) : Math.round(value);
}
