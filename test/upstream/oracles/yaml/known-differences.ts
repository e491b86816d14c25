/** Coxswain parses with the `yaml` package, which implements YAML 1.2. go-yaml has the scanner of YAML 1.1. */
import { isDeepStrictEqual } from 'node:util';
import { readYaml } from '../../../../pkg/api/yaml/read-yaml.ts';
import { attempt } from '../../../../pkg/base/errors.ts';
import type { Difference, KnownDifferences } from '../oracle.ts';
import { differsOnlyInSyntax, onlyCoxswainAccepts, onlyGoAccepts, readsMore } from './answer-checks.ts';

const has = (pattern: RegExp) => (difference: Difference) => pattern.test((difference.input as { text: string }).text);

/** Only Coxswain accepts the text, which has this pattern. */
const accepted = (pattern: RegExp, error: RegExp) => (difference: Difference) =>
  has(pattern)(difference) &&
  (error.test(difference.label) || isJsonError(difference)) &&
  onlyCoxswainAccepts(difference);

const readDifferently = (pattern: RegExp) => (difference: Difference) =>
  has(pattern)(difference) && differsOnlyInSyntax(difference);

/** For a stream that begins with a brace, the decoder reports why it is not JSON. */
const isJsonError = ({ label }: Difference): boolean => label.startsWith('json: offset');

const withoutBlanks = (value: unknown): string => [...JSON.stringify(value).replace(/ |\\n/g, '')].sort().join('');

const withSingleReplacements = (value: unknown): unknown =>
  JSON.parse(JSON.stringify(value).replace(/\ufffd+/g, '\ufffd'));

const isReadToEnd = (text: string): boolean =>
  attempt(() => Object.hasOwn(Object(readYaml(`${text}\nlast: 1\n`)) as object, 'last')) !== false;

export const knownDifferences: KnownDifferences = [
  {
    reason: 'the number of replacement characters for a !!binary value that is not UTF-8',
    applies: (difference) =>
      has(/!!binary/)(difference) &&
      isDeepStrictEqual(withSingleReplacements(difference.want), withSingleReplacements(difference.got)),
  },
  {
    reason: 'an invalid key in a value that a later one replaces',
    applies: (difference) => onlyGoAccepts(difference) && has(/~|18446744073709551615/)(difference),
  },
  {
    reason: 'a mistyped explicit key, or a block scalar that is not indented',
    applies: readDifferently(/^[ -]*\? [^]*^ *-|^[|>][^]*^[^ ]/m),
  },
  {
    reason: 'directives, and "..." without a document',
    applies: accepted(/^\ufeff?\s*%|^\ufeff?\.\.\./m, /directive|non-alphabetical|document start|node content/),
  },
  {
    reason: '"?" and a leading ":" between brackets',
    applies: readDifferently(/[[{](:|[^]*(\?|[\s,[{]:\S))/),
  },
  {
    reason: 'punctuation in anchors and tags',
    applies: readDifferently(/(^|[\s,[{])([&*][\w-]*[^\w\s,\]}-]|&\s|![\w!]*[^\w\s!]|!(!|\w+)\w*!)/),
  },
  {
    reason: 'U+0085 and U+2028, which are line breaks only in YAML 1.1',
    applies: readDifferently(/[\u0085\u2028]/),
  },
  {
    reason: 'lines of spaces at the end of a block scalar',
    applies: (difference) =>
      has(/[|>][^]*\n +(\r?\n|$)/)(difference) && withoutBlanks(difference.want) === withoutBlanks(difference.got),
  },
  {
    reason: 'a first line of spaces that is longer than the indentation of a block scalar',
    applies: readDifferently(/[|>][^\n]*\n(\s*\n)*( +) \r?\n\s*#/),
  },
  {
    reason: 'YAML after JSON without a separator',
    applies: (difference) =>
      difference.kind === 'stream' &&
      has(/^\W*\{\s*"a":.*\s*\}\s*[^\s{]/)(difference) &&
      onlyCoxswainAccepts(difference),
  },
  {
    reason: 'a typing mistake that only one side rejects, without a loss of text',
    applies: (difference) =>
      difference.kind === 'mistyped' &&
      (onlyGoAccepts(difference) ||
        (onlyCoxswainAccepts(difference) && isReadToEnd((difference.input as { text: string }).text))),
  },
  {
    reason: 'text after a document, which Go drops',
    applies: (difference) => difference.damaged === true && readsMore(difference),
  },
];
