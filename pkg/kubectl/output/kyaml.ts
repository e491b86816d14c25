/**
 * KYAML is a JSON-like subset of YAML that allows comments. Strings are always quoted, keys only if they are ambiguous,
 * and indentation is not significant:
 *
 *   {
 *     kind: "ConfigMap",
 *     data: {
 *       "on": "x",
 *     },
 *     rules: [{
 *       verbs: [
 *         "get",
 *       ],
 *     }],
 *   }
 */
import { compareUtf8 } from '../../base/bytes.ts';
import { isJsonObject, type JsonValue } from '../../base/json.ts';

const step = '  ';

/** The result has no trailing newline. */
export function kyamlText(value: JsonValue | undefined, indent = ''): string {
  if (typeof value === 'string') return quoted(value, `${indent}${step}`);
  const inner = `${indent}${step}`;
  if (Array.isArray(value)) {
    const items = value as readonly JsonValue[];
    if (items.length === 0) return '[]';
    if (items.every((item) => typeof item === 'object' && item !== null))
      return `[${items.map((item) => kyamlText(item, indent)).join(', ')}]`;
    return `[\n${items.map((item) => `${inner}${kyamlText(item, inner)},\n`).join('')}${indent}]`;
  }
  if (!isJsonObject(value)) return String(value);
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  // JavaScript puts keys that look like indexes first. Only maps have such keys, and upstream sorts maps.
  if (members.some(([key]) => /^\d+$/.test(key))) members.sort(([a], [b]) => compareUtf8(a, b));
  if (members.length === 0) return '{}';
  return `{\n${members.map(([key, member]) => `${inner}${keyText(key)}: ${kyamlText(member, inner)},\n`).join('')}${indent}}`;
}

/** Strings that some YAML parser would read as null, a boolean, a number, a time or a date. */
const guessedWrong =
  /^(?:null|~|t|f|true|false|y|yes|on|n|no|off|[-+]?\.?(?:inf|infinity|nan)|[-+]?0x[\da-f]+(?:\.?[\da-f]*p[-+]?\d+)?|[-+]?0b[01]+|[-+]?0o?[0-7]+|[-+]?(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?|\d{4}-\d{1,2}-\d{1,2})$/i;

function keyText(key: string): string {
  const isPlain = /^[\p{L}\p{N}_](?:[\p{L}\p{N}_./-]*[\p{L}\p{N}_])?$/u.test(key);
  return isPlain && !guessedWrong.test(key.replaceAll('_', '')) ? key : `"${Array.from(key, escaped).join('')}"`;
}

const named: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\x07': '\\a',
  '\b': '\\b',
  '\f': '\\f',
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\t',
  '\v': '\\v',
  '\0': '\\0',
  '\x1b': '\\e',
  '\x85': '\\N',
  '\xa0': '\\_',
  '\u2028': '\\L',
  '\u2029': '\\P',
};

function escaped(character: string): string {
  const name = named[character];
  if (name !== undefined) return name;
  if (!/[\p{C}\p{Z}]/u.test(character) || character === ' ') return character;
  const code = character.codePointAt(0) ?? 0;
  const [sign, digits] = code < 0x20 || code === 0x7f ? ['x', 2] : code < 0x1_0000 ? ['u', 4] : ['U', 8];
  return `\\${sign}${code.toString(16).padStart(digits, '0')}`;
}

/** A multi-line string keeps its lines. A trailing backslash joins each line with the next. */
function quoted(text: string, indent: string): string {
  if (!text.includes('\n')) return `"${Array.from(text, escaped).join('')}"`;
  const lines = text.split(/(?<=\n)/).map((line) => {
    // Leading whitespace would be lost without an escape.
    const lead = /^[^\S\n]/.test(line) ? '\\' : ' ';
    return `${indent}${lead}${Array.from(line, escaped).join('')}\\\n`;
  });
  return `"\\\n${lines.join('')}${indent}"`;
}
