import { CommandError } from '../command-error.ts';

const escapes: Readonly<Record<string, string>> = { a: '\x07', e: '\x1b', n: '\n', r: '\r', t: '\t', '\\': '\\' };

/** Replaces backslash escapes, as `echo -e` and `printf` do. */
export const unescape = (text: string): string =>
  text.replace(/\\(?:([aenrt\\])|0?([0-7]{1,3})|x([\da-f]{2}))/gi, (all, letter?: string, octal?: string, hex = '') =>
    letter === undefined
      ? String.fromCharCode(octal === undefined ? Number.parseInt(hex, 16) : Number.parseInt(octal, 8))
      : (escapes[letter] ?? all),
  );

function convert(conversion: string, value: string, precision: number | undefined): string {
  const number = Number.parseFloat(value) || 0;
  switch (conversion) {
    case 's':
      return value.slice(0, precision);
    case 'b':
      return unescape(value);
    case 'c':
      return value.charAt(0);
    case 'f':
      return number.toFixed(precision ?? 6);
    case 'x':
      return Math.trunc(number).toString(16);
    default:
      return String(Math.trunc(number));
  }
}

/** Formats like C's sprintf, taking its arguments from the front of `args`. Throws CommandError. */
export function sprintf(format: string, args: string[]): string {
  return format.replace(
    /%(?:(-?)(0?)(\d{0,6})(?:\.(\d\d?))?([sbcdifx%])|.?)/gs,
    (all, minus: string, zero: string, width: string, precision?: string, conversion?: string) => {
      if (conversion === undefined) throw new CommandError(`${all}: only %s, %b, %c, %d, %i, %f and %x are supported`);
      if (conversion === '%') return '%';
      const text = convert(conversion, args.shift() ?? '', precision === undefined ? undefined : Number(precision));
      return minus === '' ? text.padStart(Number(width), zero || ' ') : text.padEnd(Number(width));
    },
  );
}
