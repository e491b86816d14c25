import {
  asArray,
  asNumber,
  asString,
  compare,
  entriesOf,
  FilterError,
  index,
  isArray,
  isObject,
  isTruthy,
  type Path,
  setPath,
  toText,
  typeError,
  typeOf,
  type Value,
} from './values.ts';
import { shellQuote } from '../../../../base/shell/quote.ts';

function contains(a: Value, b: Value): boolean {
  if (typeOf(a) !== typeOf(b)) return false;
  if (typeof a === 'string') return a.includes(asString(b));
  if (isArray(a)) return asArray(b).every((wanted) => a.some((item) => contains(item, wanted)));
  if (isObject(a))
    return entriesOf(b).every(([key, wanted]) => Object.hasOwn(a, key) && contains(index(a, key), wanted));
  return a === b;
}

function length(value: Value): number {
  if (typeof value === 'boolean') throw typeError(value, 'has no length');
  if (typeof value === 'number') return Math.abs(value);
  return typeof value === 'string' ? [...value].length : entriesOf(value ?? []).length;
}

function regExp(source: Value, flags: Value): RegExp {
  try {
    return new RegExp(asString(source), asString(flags ?? ''));
  } catch {
    throw typeError(source, 'is not a valid regular expression');
  }
}

function parseJson(text: Value): Value {
  try {
    return JSON.parse(asString(text)) as Value;
  } catch {
    throw typeError(text, 'cannot be parsed');
  }
}

/** Groups items by the keys at the same positions, in the order of the keys. */
function groupBy(items: Value, keys: Value): Value {
  const pairs = asArray(items).map((item, at) => ({ item, key: index(keys, at) }));
  const groups: { readonly key: Value; readonly items: Value[] }[] = [];
  for (const { item, key } of pairs.sort((a, b) => compare(a.key, b.key))) {
    const last = groups.at(-1);
    if (last !== undefined && compare(last.key, key) === 0) last.items.push(item);
    else groups.push({ key, items: [item] });
  }
  return groups.map((group) => group.items);
}

function cells(row: Value, quote: (text: string) => string): readonly string[] {
  return asArray(row).map((cell) => {
    if (isArray(cell) || isObject(cell)) throw typeError(cell, 'is not valid in a row');
    return typeof cell === 'string' ? quote(cell) : cell === null ? '' : toText(cell);
  });
}

export const deletePaths = (root: Value, paths: readonly Path[]): Value =>
  [...paths].sort((a, b) => compare(b, a)).reduce<Value>((value, path) => setPath(value, path, undefined), root);

/** Functions of the input and of their arguments' values, by `NAME/ARITY`. */
export const valueFunctions: Readonly<Record<string, (input: Value, first: Value, second: Value) => Value>> = {
  '@base64/0': (input) => Buffer.from(toText(input)).toString('base64'),
  '@base64d/0': (input) => Buffer.from(toText(input), 'base64').toString(),
  '@csv/0': (input) => cells(input, (text) => `"${text.replaceAll('"', '""')}"`).join(','),
  '@json/0': (input) => JSON.stringify(input),
  '@sh/0': (input) => cells(isArray(input) ? input : [input], shellQuote).join(' '),
  '@text/0': toText,
  '@tsv/0': (input) =>
    cells(input, (text) => text.replace(/[\\\t\n\r]/g, (char) => JSON.stringify(char).slice(1, -1))).join('\t'),
  '@uri/0': (input) => encodeURIComponent(toText(input)),
  '_group_by/1': groupBy,
  'ascii_downcase/0': (input) => asString(input).replace(/[A-Z]+/g, (text) => text.toLowerCase()),
  'ascii_upcase/0': (input) => asString(input).replace(/[a-z]+/g, (text) => text.toUpperCase()),
  'capture/1': (input, pattern) => ({ ...regExp(pattern, '').exec(asString(input))?.groups }),
  'ceil/0': (input) => Math.ceil(asNumber(input)),
  'contains/1': (input, part) => {
    if (typeOf(input) !== typeOf(part))
      throw typeError(input, `and ${typeOf(part)} cannot have their containment checked`);
    return contains(input, part);
  },
  'delpaths/1': (input, paths) => deletePaths(input, asArray(paths).map(asArray)),
  'endswith/1': (input, suffix) => asString(input).endsWith(asString(suffix)),
  'error/1': (_, value) => {
    throw new FilterError(value);
  },
  'floor/0': (input) => Math.floor(asNumber(input)),
  'fromdate/0': (input) => Date.parse(asString(input)) / 1000,
  'fromjson/0': parseJson,
  'getpath/1': (input, path) => asArray(path).reduce(index, input),
  'has/1': (input, key) => entriesOf(input ?? []).some(([name]) => name === key),
  'index/1': (input, part) => {
    const at = isArray(input)
      ? input.findIndex((item) => compare(item, part) === 0)
      : asString(input ?? '').indexOf(asString(part));
    return at < 0 ? null : at;
  },
  'join/1': (input, separator) => cells(input, (text) => text).join(asString(separator)),
  'keys_unsorted/0': (input) => entriesOf(input).map(([key]) => key),
  'length/0': length,
  'not/0': (input) => !isTruthy(input),
  'round/0': (input) => Math.round(asNumber(input)),
  'setpath/2': (input, path, value) => setPath(input, asArray(path), value),
  'split/1': (input, separator) => (input === '' ? [] : asString(input).split(asString(separator))),
  'startswith/1': (input, prefix) => asString(input).startsWith(asString(prefix)),
  'sub/2': (input, pattern, text) => asString(input).replace(regExp(pattern, ''), () => asString(text)),
  'gsub/2': (input, pattern, text) => asString(input).replace(regExp(pattern, 'g'), () => asString(text)),
  'test/2': (input, pattern, flags) => regExp(pattern, flags).test(asString(input)),
  'todate/0': (input) => new Date(asNumber(input) * 1000).toISOString().replace(/\.\d+/, ''),
  'tonumber/0': (input) => asNumber(typeof input === 'string' ? parseJson(input) : input),
  'type/0': typeOf,
};

/** The functions that are defined in jq itself. Each may use only those before it. */
export const prelude = `
def map(f): [.[] | f];
def select(f): if f then . else empty end;
def recurse(f): ., (f | recurse(f));
def recurse: recurse(.[]?);
def values: select(. != null);
def strings: select(type == "string");
def numbers: select(type == "number");
def arrays: select(type == "array");
def objects: select(type == "object");
def scalars: select(type != "array" and type != "object");
def tostring: @text;
def tojson: @json;
def env: $ENV;
def test(pattern): test(pattern; null);
def add: reduce .[] as $item (null; . + $item);
def first(f): limit(1; f);
def first: .[0];
def last: .[-1];
def any(items; f): [first(items | select(f))] != [];
def all(items; f): any(items; f | not) | not;
def any(f): any(.[]; f);
def all(f): all(.[]; f);
def any: any(.);
def all: all(.);
def IN(items): . as $item | any(items; . == $item);
def range($count): range(0; $count);
def reverse: [.[length - 1 - range(length)]];
def flatten: [.[] | if type == "array" then flatten[] else . end];
def group_by(f): _group_by(map([f]));
def sort_by(f): [group_by(f)[][]];
def unique_by(f): [group_by(f)[][0]];
def min_by(f): sort_by(f)[0];
def max_by(f): sort_by(f)[-1];
def sort: sort_by(.);
def unique: unique_by(.);
def min: min_by(.);
def max: max_by(.);
def keys: keys_unsorted | sort;
def to_entries: [keys_unsorted[] as $key | {$key, value: .[$key]}];
def from_entries: map({(.key // .name | tostring): .value}) | add // {};
def with_entries(f): to_entries | map(f) | from_entries;
def map_values(f): .[] |= f;
def walk(f): (if type == "array" or type == "object" then map_values(walk(f)) else . end) | f;
def del(f): delpaths([path(f)]);
def paths: path(..) | select(. != []);
def paths(f): paths as $path | select(getpath($path) | f) | $path;
def ltrimstr($text): if type == "string" and startswith($text) then .[($text | length):] else . end;
def rtrimstr($text): if type == "string" and endswith($text) then .[:length - ($text | length)] else . end;
`;
