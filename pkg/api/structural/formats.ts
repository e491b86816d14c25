/**
 * The string formats that values are validated against, by name without dashes: `date-time` and `datetime` are one
 * format. Unknown formats are not validated.
 */
import { readSchemaDuration } from '../../base/duration.ts';
import { ipFamily, parseIp } from '../../base/ip-address.ts';
import { type JsonObject, textOrEmpty } from '../../base/json.ts';
import { checkDns1123Label, checkDns1123Subdomain } from '../names.ts';
import { parseCidr, withoutLeadingZeros } from '../addresses.ts';
import { parseRequestUri, UrlParseError } from '../../cel/library/url-parts.ts';

type Check = (text: string) => boolean;

const matches =
  (pattern: RegExp): Check =>
  (text) =>
    pattern.test(text);

const hex = '[0-9a-f]';
const uuidOf = (version: string, variant = hex): Check =>
  matches(new RegExp(`^${hex}{8}-?${hex}{4}-?${version}${hex}{3}-?${variant}${hex}{3}-?${hex}{12}$`, 'i'));

/** Upstream ignores what follows a second `T`, and takes any character for the decimal point. */
function isDateTime(text: string): boolean {
  const [date = '', time = ''] = text.toLowerCase().split('t');
  return isDate(date) && /^(?:[01]\d|2[0-3]):[0-5]\d:[0-5]\d(?:.\d+)?(?:z|[+-]\d\d:\d\d)$/.test(time);
}

function isDay(year: number, month: number, day: number): boolean {
  if (month < 1 || month > 12 || day < 1) return false;
  const leap = (year % 4 === 0 && year % 100 !== 0) || year % 400 === 0;
  return day <= ([31, leap ? 29 : 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31][month - 1] ?? 0);
}

function isDate(text: string): boolean {
  const parts = /^(\d{4})-(\d\d)-(\d\d)$/.exec(text);
  return parts !== null && isDay(Number(parts[1]), Number(parts[2]), Number(parts[3]));
}

function isEmail(text: string): boolean {
  const bare = /<([^<>]+)>$/.exec(text)?.[1] ?? text;
  const user = /^([\w.!#$%&'*+/=?^`{|}~-]+)@(?:\[[^\]\s]+\]|[A-Za-z0-9](?:[A-Za-z0-9.-]*[A-Za-z0-9])?)$/.exec(
    bare,
  )?.[1];
  return user !== undefined && !/^\.|\.\.|\.$/.test(user);
}

const hostLetter = '[a-zA-Z0-9\\p{S}\\p{L}]';
/** Upstream's pattern: a single name has a hyphen after its first character only, a domain has them within each label. */
const hostnamePattern = new RegExp(
  `^(?:${hostLetter}-?${hostLetter}{0,62}|(?:${hostLetter}(?:[-a-zA-Z0-9\\p{S}\\p{L}]{0,61}${hostLetter})?\\.)+[a-zA-Z\\p{L}]{2,63})$`,
  'u',
);

function isHostname(text: string): boolean {
  return (
    Buffer.byteLength(text) <= 255 &&
    text.split('.').every((label) => Buffer.byteLength(label) <= 63) &&
    hostnamePattern.test(text)
  );
}

const isbnDigits = (text: string): string => text.replace(/[\s-]/g, '');

function isIsbn10(text: string): boolean {
  const digits = isbnDigits(text);
  if (!/^\d{9}[\dX]$/.test(digits)) return false;
  let sum = 0;
  for (let index = 0; index < 10; index++) sum += (index + 1) * (digits[index] === 'X' ? 10 : Number(digits[index]));
  return sum % 11 === 0;
}

function isIsbn13(text: string): boolean {
  const digits = isbnDigits(text);
  if (!/^\d{13}$/.test(digits)) return false;
  let sum = 0;
  for (let index = 0; index < 13; index++) sum += (index % 2 === 0 ? 1 : 3) * Number(digits[index]);
  return sum % 10 === 0;
}

function isCreditCard(text: string): boolean {
  const digits = text.replace(/[^\d]/g, '');
  if (
    !/^(?:4\d{12}(?:\d{3})?|5[1-5]\d{14}|6(?:011|5\d\d)\d{12}|3[47]\d{13}|3(?:0[0-5]|[68]\d)\d{11}|(?:2131|1800|35\d{3})\d{11})$/.test(
      digits,
    )
  )
    return false;
  let sum = 0;
  for (let index = 0; index < digits.length; index++) {
    const digit = Number(digits[digits.length - 1 - index]);
    sum += index % 2 === 0 ? digit : digit * 2 - (digit > 4 ? 9 : 0);
  }
  return sum % 10 === 0;
}

function isBase64(text: string): boolean {
  return text.length % 4 === 0 && /^[A-Za-z0-9+/]+={0,2}$/.test(text);
}

function isMac(text: string): boolean {
  return [
    /^[0-9a-f]{2}([:-])(?:[0-9a-f]{2}\1){4}[0-9a-f]{2}$/i,
    /^[0-9a-f]{2}([:-])(?:[0-9a-f]{2}\1){6}[0-9a-f]{2}$/i,
    /^[0-9a-f]{2}([:-])(?:[0-9a-f]{2}\1){18}[0-9a-f]{2}$/i,
    /^[0-9a-f]{4}(?:\.[0-9a-f]{4}){2}$/i,
    /^[0-9a-f]{4}(?:\.[0-9a-f]{4}){3}$/i,
  ].some((form) => form.test(text));
}

const checks: ReadonlyMap<string, Check> = new Map<string, Check>([
  ['bsonobjectid', matches(/^[0-9a-f]{24}$/i)],
  ['uri', (text) => !(parseRequestUri(text) instanceof UrlParseError)],
  ['email', isEmail],
  ['hostname', isHostname],
  ['ipv4', (text) => text.includes('.') && parseIp(withoutLeadingZeros(text)) !== undefined],
  ['ipv6', (text) => ipFamily(text) === 'IPv6'],
  ['cidr', (text) => parseCidr(withoutLeadingZeros(text)) !== undefined],
  ['mac', isMac],
  ['uuid', uuidOf(hex)],
  ['uuid3', uuidOf('3')],
  ['uuid4', uuidOf('4', '[89ab]')],
  ['uuid5', uuidOf('5', '[89ab]')],
  ['isbn', (text) => isIsbn10(text) || isIsbn13(text)],
  ['isbn10', isIsbn10],
  ['isbn13', isIsbn13],
  ['creditcard', isCreditCard],
  ['ssn', matches(/^\d{3}[- ]?\d{2}[- ]?\d{4}$/)],
  ['hexcolor', matches(/^#?(?:[0-9a-f]{3}|[0-9a-f]{6})$/i)],
  [
    'rgbcolor',
    matches(
      /^rgb\(\s*(?:(?:0|[1-9]\d?|1\d\d?|2[0-4]\d|25[0-5])\s*,\s*){2}(?:0|[1-9]\d?|1\d\d?|2[0-4]\d|25[0-5])\s*\)$/,
    ),
  ],
  ['byte', isBase64],
  ['password', () => true],
  ['date', isDate],
  ['duration', (text) => readSchemaDuration(text) !== undefined],
  ['datetime', isDateTime],
  ['k8sshortname', (text) => checkDns1123Label(text).length === 0],
  ['k8slongname', (text) => checkDns1123Subdomain(text).length === 0],
]);

const numberFormats: Readonly<Record<string, readonly string[]>> = {
  integer: ['int32', 'int64'],
  number: ['float', 'double'],
};

/** Reports whether the schema's format applies to values of its type. An unknown format causes a warning. */
export function isFormatKnown(schema: JsonObject): boolean {
  const format = textOrEmpty(schema['format']);
  const type = schema['x-kubernetes-int-or-string'] === true ? '' : textOrEmpty(schema['type']);
  return type === '' || type === 'string'
    ? checks.has(format.replaceAll('-', ''))
    : Object.hasOwn(numberFormats, type) && numberFormats[type]?.includes(format) === true;
}

/** Reports whether the text matches the format; true for an unknown format. */
export function hasFormat(format: string, text: string): boolean {
  return checks.get(format.replaceAll('-', ''))?.(text) ?? true;
}
