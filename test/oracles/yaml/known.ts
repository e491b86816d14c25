/** Coxswain parses with the `yaml` package, which implements YAML 1.2. go-yaml has the scanner of YAML 1.1. */
import { readYaml } from '../../../pkg/api/yaml/read-yaml.ts';
import { attempt } from '../../../pkg/base/errors.ts';
import type { Difference, KnownDifferences } from '../oracle.ts';

const has = (pattern: RegExp) => (difference: Difference) => pattern.test((difference.input as { text: string }).text);

/** Only Coxswain accepts the text, which has this pattern. */
const accepted = (pattern: RegExp, error: RegExp) => (difference: Difference) =>
  difference.want === null && has(pattern)(difference) && (error.test(difference.label) || isJsonError(difference));

/** For a stream that begins with a brace, the decoder reports why it is not JSON. */
const isJsonError = ({ label }: Difference): boolean => label.startsWith('json: offset');

const withoutBlanks = (value: unknown): string => [...JSON.stringify(value).replace(/ |\\n/g, '')].sort().join('');

const isReadToEnd = (text: string): boolean =>
  attempt(() => Object.hasOwn(Object(readYaml(`${text}\nlast: 1\n`)) as object, 'last')) !== false;

export const known: KnownDifferences = {
  'tabs that YAML 1.2 allows': accepted(/\t/, /tab character|cannot start any token/),
  'the escapes of JSON': accepted(/\\\/|\\ud/, /escape/),
  'an invalid key in a value that a later one replaces': (difference) =>
    difference.got === null && has(/~|18446744073709551615/)(difference),
  'a mistyped explicit key, or a block scalar that is not indented': has(/^[ -]*\? [^]*^ *-|^[|>][^]*^[^ ]/m),
  'directives, and "..." without a document': accepted(
    /^\ufeff?\s*%|^\.\.\./m,
    /directive|non-alphabetical|document start|node content/,
  ),
  '"?" and a leading ":" between brackets': has(/[[{](:|[^]*(\?|[\s,[{]:\S))/),
  'punctuation in anchors and tags': has(/(^|[\s,[{])([&*][\w-]*[^\w\s,\]}-]|&\s|![\w!]*[^\w\s!]|!(!|\w+)\w*!)/),
  'U+0085 and U+2028, which are line breaks only in YAML 1.1': has(/[\u0085\u2028]/),
  'lines of spaces at the end of a block scalar': (difference) =>
    has(/[|>][^]*\n +(\r?\n|$)/)(difference) && withoutBlanks(difference.want) === withoutBlanks(difference.got),
  'a first line of spaces that is longer than the indentation of a block scalar': has(
    /[|>][^\n]*\n(\s*\n)*( +) \r?\n\s*#/,
  ),
  'YAML after JSON without a separator': (difference) =>
    difference.kind === 'stream' && difference.want === null && has(/^\W*\{\s*"a":.*\}\s*[^\s{]/)(difference),
  'a typing mistake that only one side rejects, without a loss of text': ({ kind, want, got, input }) =>
    kind === 'mistyped' && (got === null || (want === null && isReadToEnd((input as { text: string }).text))),
  'text after a document, which Go drops': ({ damaged }) => damaged === true,
};
