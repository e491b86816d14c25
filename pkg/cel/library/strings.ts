import { type Library, declare, memberOverload, overload } from '../functions.ts';
import { dynType, intType, listOf, stringType } from '../types.ts';
import { textSizeMax, textTooLong } from '../value/arithmetic.ts';
import { isSingleUnits } from '../value/text.ts';
import { CelList, type CelValue, Failure, type Outcome } from '../values.ts';
import { formatText } from './format-string.ts';
import { quote } from './quote.ts';
import { spend } from '../../base/work.ts';

/** Returns a string that can be indexed by code points: the string itself when each is one UTF-16 unit. */
function points(text: string): string | readonly string[] {
  if (isSingleUnits(text)) return text;
  spend(text.length / 2);
  return [...text];
}

function slice(chars: string | readonly string[], start: number, end?: number): string {
  return typeof chars === 'string' ? chars.slice(start, end) : chars.slice(start, end).join('');
}

function outOfRange(index: bigint): Failure {
  return new Failure(`index out of range: ${index}`);
}

function charAt(text: string, index: bigint): Outcome {
  const chars = points(text);
  if (index < 0n || index > chars.length) return outOfRange(index);
  return chars[Number(index)] ?? '';
}

function substring(text: string, start: bigint, end?: bigint): Outcome {
  const chars = points(text);
  if (end !== undefined && start > end) return new Failure(`invalid substring range. start: ${start}, end: ${end}`);
  if (start < 0n || start > chars.length) return outOfRange(start);
  if (end !== undefined && end > chars.length) return outOfRange(end);
  return slice(chars, Number(start), end === undefined ? undefined : Number(end));
}

function indexOf(text: string, part: string, offset: bigint): Outcome {
  if (part === '') return offset;
  if (offset < 0n) return outOfRange(offset);
  const chars = points(text);
  if (offset >= chars.length) return -1n;
  if (typeof chars === 'string') return BigInt(chars.indexOf(part, Number(offset)));
  const units = text.indexOf(part, slice(chars, 0, Number(offset)).length);
  return units < 0 ? -1n : BigInt([...text.slice(0, units)].length);
}

function lastIndexOf(text: string, part: string, offset?: bigint): Outcome {
  const chars = points(text);
  const from = offset ?? BigInt(chars.length - 1);
  if (part === '') return offset ?? BigInt(chars.length);
  if (offset === undefined && text === '') return -1n;
  if (from < 0n) return outOfRange(from);
  if (from >= chars.length) return -1n;
  spend((text.length * part.length) / 256);
  if (typeof chars === 'string') return BigInt(chars.lastIndexOf(part, Number(from)));
  const units = text.lastIndexOf(part, slice(chars, 0, Number(from)).length);
  return units < 0 ? -1n : BigInt([...text.slice(0, units)].length);
}

function replace(text: string, from: string, to: string, limit: number): Outcome {
  if (limit === 0) return text;
  spend(text.length / 2);
  const parts = from === '' ? betweenCharacters(text) : text.split(from);
  const count = limit < 0 ? parts.length - 1 : Math.min(limit, parts.length - 1);
  if (text.length + count * to.length > textSizeMax) return textTooLong;
  return (
    parts.slice(0, count + 1).join(to) +
    parts
      .slice(count + 1)
      .map((part) => from + part)
      .join('')
  );
}

/** An empty search text matches before every character and at the end. */
function betweenCharacters(text: string): string[] {
  return ['', ...text, ''];
}

function split(text: string, separator: string, limit: number): Outcome {
  if (limit === 0) return new CelList([]);
  spend(text.length / 4);
  const parts = separator === '' ? [...text] : text.split(separator);
  if (limit < 0 || parts.length <= limit) return new CelList(parts);
  return new CelList([...parts.slice(0, limit - 1), parts.slice(limit - 1).join(separator)]);
}

function join(list: CelList, separator: string): Outcome {
  spend(list.size);
  const parts: string[] = [];
  let length = 0;
  for (let index = 0; index < list.size; index++) {
    const part = list.at(index);
    if (part instanceof Failure) return part;
    if (typeof part !== 'string') return new Failure(`join: invalid input: ${String(part)}`);
    parts.push(part);
    length += part.length + separator.length;
    if (length > textSizeMax) return textTooLong;
  }
  return parts.join(separator);
}

// Unicode white space without U+FEFF, which JavaScript's trim() also removes.
const blanks = '[\\t\\n\\v\\f\\r \\u0085\\u00a0\\u1680\\u2000-\\u200a\\u2028\\u2029\\u202f\\u205f\\u3000]';
const leadingBlank = new RegExp(`^${blanks}$`);

function trim(text: string): string {
  let start = 0;
  let end = text.length;
  while (start < end && leadingBlank.test(text.charAt(start))) start += 1;
  while (end > start && leadingBlank.test(text.charAt(end - 1))) end -= 1;
  return text.slice(start, end);
}

function position(value: CelValue | undefined): bigint {
  return value as bigint;
}

function number(value: CelValue | undefined): number {
  return Number(value as bigint);
}

const text = stringType;

/** String functions. Positions and lengths are in code points. */
export const stringLibrary: Library = [
  declare(
    'charAt',
    memberOverload('string_char_at_int', [text, intType], text, (value, index) =>
      charAt(value as string, position(index)),
    ),
  ),
  declare(
    'indexOf',
    memberOverload('string_index_of_string', [text, text], intType, (value, part) =>
      indexOf(value as string, part as string, 0n),
    ),
    memberOverload('string_index_of_string_int', [text, text, intType], intType, (value, part, offset) =>
      indexOf(value as string, part as string, position(offset)),
    ),
  ),
  declare(
    'lastIndexOf',
    memberOverload('string_last_index_of_string', [text, text], intType, (value, part) =>
      lastIndexOf(value as string, part as string),
    ),
    memberOverload('string_last_index_of_string_int', [text, text, intType], intType, (value, part, offset) =>
      lastIndexOf(value as string, part as string, position(offset)),
    ),
  ),
  declare(
    'lowerAscii',
    memberOverload('string_lower_ascii', [text], text, (value) =>
      (value as string).replace(/[A-Z]+/g, (run) => run.toLowerCase()),
    ),
  ),
  declare(
    'upperAscii',
    memberOverload('string_upper_ascii', [text], text, (value) =>
      (value as string).replace(/[a-z]+/g, (run) => run.toUpperCase()),
    ),
  ),
  declare(
    'replace',
    memberOverload('string_replace_string_string', [text, text, text], text, (value, from, to) =>
      replace(value as string, from as string, to as string, -1),
    ),
    memberOverload('string_replace_string_string_int', [text, text, text, intType], text, (value, from, to, limit) =>
      replace(value as string, from as string, to as string, number(limit)),
    ),
  ),
  declare(
    'split',
    memberOverload('string_split_string', [text, text], listOf(text), (value, separator) =>
      split(value as string, separator as string, -1),
    ),
    memberOverload('string_split_string_int', [text, text, intType], listOf(text), (value, separator, limit) =>
      split(value as string, separator as string, number(limit)),
    ),
  ),
  declare(
    'substring',
    memberOverload('string_substring_int', [text, intType], text, (value, start) =>
      substring(value as string, position(start)),
    ),
    memberOverload('string_substring_int_int', [text, intType, intType], text, (value, start, end) =>
      substring(value as string, position(start), position(end)),
    ),
  ),
  declare(
    'trim',
    memberOverload('string_trim', [text], text, (value) => trim(value as string)),
  ),
  declare(
    'format',
    memberOverload('string_format', [text, listOf(dynType)], text, (value, args) =>
      formatText(value as string, args as CelList),
    ),
  ),
  declare(
    'strings.quote',
    overload('strings_quote', [text], text, (value) => quote(value as string)),
  ),
  declare(
    'join',
    memberOverload('list_join', [listOf(text)], text, (list) => join(list as CelList, '')),
    memberOverload('list_join_string', [listOf(text), text], text, (list, separator) =>
      join(list as CelList, separator as string),
    ),
  ),
];
