import { type FunctionDeclaration, type Library, declare, memberOverload, overload } from '../functions.ts';
import { listOf, opaqueType, optionalOf, stringType } from '../types.ts';
import { utf8Length } from '../value/text.ts';
import { parseDate } from '../value/time.ts';
import { CelList, CelOpaque, CelOptional, type CelValue, type Outcome, optionalNone } from '../values.ts';
import { matchesPattern } from '../library/patterns.ts';
import { parseRequestUri, UrlParseError } from '../library/url-parts.ts';

export const namedFormatType = opaqueType('kubernetes.NamedFormat');

type Check = (text: string) => readonly string[];

interface NamedFormat {
  readonly name: string;
  readonly check: Check;
  /** The length of upstream's pattern for the format, which determines the cost. */
  readonly patternSize: number;
}

const label1123 = '[a-z0-9]([-a-z0-9]*[a-z0-9])?';
const subdomain1123 = `${label1123}(\\.${label1123})*`;
const label1035 = '[a-z]([-a-z0-9]*[a-z0-9])?';
const qualifiedPart = '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]';
const uuid = '(?i)^[0-9a-f]{8}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{4}-?[0-9a-f]{12}$';

const label1123Message =
  "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric " +
  `character (e.g. 'my-name',  or '123-abc', regex used for validation is '${label1123}')`;
const subdomain1123Message =
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an " +
  `alphanumeric character (e.g. 'example.com', regex used for validation is '${subdomain1123}')`;
const label1035Message =
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an " +
  `alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '${label1035}')`;
const alphanumeric =
  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character";
const qualifiedExamples = `(e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '${qualifiedPart}')`;
const labelValueMessage =
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an " +
  `alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex used for validation is '(${qualifiedPart})?')`;

function fits(text: string, pattern: string): boolean {
  return matchesPattern(text, `^(?:${pattern})$`) === true;
}

/** Upstream always counts bytes, but most of its messages call them characters. */
function checkPattern(pattern: string, lengthMax: number, message: string, unit = 'characters'): Check {
  return (text) => [
    ...(utf8Length(text) > lengthMax ? [`must be no more than ${lengthMax} ${unit}`] : []),
    ...(fits(text, pattern) ? [] : [message]),
  ];
}

/**
 * Validates a prefix: a trailing dash is allowed. Upstream replaces the last two characters by one letter for the
 * check.
 */
function asPrefix(check: Check): Check {
  return (text) => check(text.endsWith('-') && text.length > 1 ? `${text.slice(0, -2)}a` : text);
}

const checkLabel: Check = (text) =>
  checkPattern(label1123, 63, fits(text, subdomain1123) ? 'must not contain dots' : label1123Message)(text);
const checkSubdomain = checkPattern(subdomain1123, 253, subdomain1123Message);
const checkLabel1035 = checkPattern(label1035, 63, label1035Message);
const checkKeyPrefix = checkPattern(subdomain1123, 253, subdomain1123Message, 'bytes');
const checkKeyName = checkPattern(qualifiedPart, 63, `${alphanumeric} ${qualifiedExamples}`, 'bytes');
const checkLabelValue = checkPattern(`(${qualifiedPart})?`, 63, labelValueMessage, 'bytes');

function checkQualifiedName(text: string): readonly string[] {
  const parts = text.split('/');
  if (parts.length > 2)
    return [
      `a valid label key ${alphanumeric} ${qualifiedExamples} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ];
  const problems: string[] = [];
  if (parts.length === 2) {
    const prefix = parts[0] ?? '';
    problems.push(
      ...(prefix === ''
        ? ['prefix part must be non-empty']
        : checkKeyPrefix(prefix).map((message) => `prefix part ${message}`)),
    );
  }
  const name = parts.at(-1) ?? '';
  if (name === '') problems.push('name part must be non-empty');
  return [...problems, ...checkKeyName(name).map((message) => `name part ${message}`)];
}

function checkUri(text: string): readonly string[] {
  const parsed = parseRequestUri(text);
  return parsed instanceof UrlParseError ? [parsed.message] : [];
}

function one(message: string, holds: (text: string) => boolean): Check {
  return (text) => (holds(text) ? [] : [message]);
}

function isDateTime(text: string): boolean {
  const [date = '', time = ''] = text.toLowerCase().split('t', 2);
  return parseDate(date) !== undefined && /^([01]\d|2[0-3])(:[0-5]\d){2}(.\d+)?(z|[+-]\d\d:\d\d)$/u.test(time);
}

function isBase64(text: string): boolean {
  return text.length % 4 === 0 && matchesPattern(text, '^[A-Za-z0-9+/]+={0,2}$') === true;
}

const formats: ReadonlyMap<string, NamedFormat> = new Map<string, NamedFormat>([
  ['dns1123Label', { name: 'DNS1123Label', check: checkLabel, patternSize: 30 }],
  ['dns1123Subdomain', { name: 'DNS1123Subdomain', check: checkSubdomain, patternSize: 60 }],
  ['dns1035Label', { name: 'DNS1035Label', check: checkLabel1035, patternSize: 30 }],
  ['qualifiedName', { name: 'QualifiedName', check: checkQualifiedName, patternSize: 60 }],
  ['dns1123LabelPrefix', { name: 'DNS1123LabelPrefix', check: asPrefix(checkLabel), patternSize: 30 }],
  ['dns1123SubdomainPrefix', { name: 'DNS1123SubdomainPrefix', check: asPrefix(checkSubdomain), patternSize: 60 }],
  ['dns1035LabelPrefix', { name: 'DNS1035LabelPrefix', check: asPrefix(checkLabel1035), patternSize: 30 }],
  ['labelValue', { name: 'LabelValue', check: checkLabelValue, patternSize: 40 }],
  ['uri', { name: 'URI', check: checkUri, patternSize: 1103 }],
  [
    'uuid',
    {
      name: 'uuid',
      check: one('does not match the UUID format', (text) => matchesPattern(text, uuid) === true),
      patternSize: uuid.length,
    },
  ],
  ['byte', { name: 'byte', check: one('invalid base64', isBase64), patternSize: 84 }],
  ['date', { name: 'date', check: one('invalid date', (text) => parseDate(text) !== undefined), patternSize: 71 }],
  [
    'datetime',
    {
      name: 'datetime',
      check: one('invalid datetime', isDateTime),
      patternSize: 71,
    },
  ],
]);

function wrap(format: NamedFormat): CelOpaque {
  return new CelOpaque(namedFormatType.name, format);
}

function named(name: string): Outcome {
  const format = formats.get(name);
  return format === undefined ? optionalNone : new CelOptional(wrap(format));
}

function validate(format: CelValue, text: string): Outcome {
  const problems = ((format as CelOpaque).content as NamedFormat).check(text);
  return problems.length === 0 ? optionalNone : new CelOptional(new CelList(problems));
}

/** Named string formats of Kubernetes: format.dns1123Label().validate(name). */
export const namedFormatLibrary: Library = [
  declare(
    'format.named',
    overload('format-named', [stringType], optionalOf(namedFormatType), (name) => named(name as string)),
  ),
  declare(
    'validate',
    memberOverload('format-validate', [namedFormatType, stringType], optionalOf(listOf(stringType)), (format, text) =>
      validate(format as CelValue, text as string),
    ),
  ),
  ...[...formats].map(
    ([name, format]): FunctionDeclaration =>
      declare(
        `format.${name}`,
        overload(`format.${name}`, [], namedFormatType, () => wrap(format)),
      ),
  ),
];
