/** Writes a string in YAML: plain, quoted, or as a block of lines. */

/** Text is wrapped at the first blank after this column. */
const lineWidth = 80;

/** Formats a text. `indent` is the indentation of continuation lines, `column` the column where the text begins. */
export function scalarText(text: string, indent: number, column: number): string {
  if (simpleText.test(text) && !reservedWords.has(text)) return text;
  const form = formOf(text);
  if (text.includes('\n')) return form.block ? blockText(text, indent) : doubleQuoted(text, indent, column);
  if (hasOtherType(text)) return doubleQuoted(text, indent, column);
  if (form.plain) return wrapped(text, indent, column);
  if (!form.singleQuoted) return doubleQuoted(text, indent, column);
  const lines = wrapped(text.replaceAll("'", "''"), indent, column + 1, 1);
  return `'${lines.replace(/[\u0085\u2028\u2029]+(?!$)/g, (breaks) => `${breaks}${' '.repeat(indent)}`)}'`;
}

/** Formats a key. Keys are never wrapped. */
export function yamlKey(text: string): string {
  const unbroken = -Infinity;
  return text === '' ? '""' : scalarText(text, 0, unbroken);
}

/** Fast path for most texts: no special characters, and no blanks to wrap at. */
const simpleText = /^[A-Za-z/][\w./-]*$/;

interface Form {
  readonly plain: boolean;
  readonly singleQuoted: boolean;
  readonly block: boolean;
}

/** Characters that YAML must escape: control characters, and those beyond the basic plane. */
const unprintable = /[^\n\x20-\x7e\u00a0-\ud7ff\ue000-\ufefe\uff00-\ufffd]/;
const indicators = /^(?:[#,[\]{}&*!|>'"%@`]|[?:-](?:[ \t]|$)|---|\.\.\.)|:(?:[ \t]|$)|[ \t\n\u0085\u2028\u2029]#/;

function formOf(text: string): Form {
  const writable = !unprintable.test(text) && !/ [\n\u0085\u2028\u2029]/.test(text);
  const edged = /^[ \n]|[ \n]$/.test(text);
  return {
    plain: writable && !edged && !indicators.test(text) && !/[\u0085\u2028\u2029]/.test(text),
    singleQuoted: writable && !/[\u0085\u2028\u2029] /.test(text),
    block: writable && !text.endsWith(' '),
  };
}

const reservedWords = new Set(
  ['', '~'].concat(
    ['y', 'yes', 'true', 'on', 'n', 'no', 'false', 'off', 'null', '.inf', '+.inf', '-.inf'].flatMap((word) => [
      word,
      word.toUpperCase(),
      word.replace(/[a-z]/, (first) => first.toUpperCase()),
    ]),
    '.nan',
    '.NaN',
    '.NAN',
  ),
);

/** Reports whether YAML 1.1 reads the text as a number in base 60, such as 1:30. */
function isBase60(text: string): boolean {
  return /^[-+]?\d[\d_]*:[\d:]+(?:\.[\d_]*)?$/.test(text) && !/:(?![0-5]?\d(?:[:.]|$))/.test(text);
}

/** Reports whether a reader would take the plain text for another type: a word like `true`, a number, a time. */
function hasOtherType(text: string): boolean {
  if (reservedWords.has(text)) return true;
  if (!/^[-+.\d]/.test(text)) return false;
  if (text.startsWith('.')) return /^\.\d+(?:[eE][-+]?\d+)?$/.test(text) && Number.isFinite(Number(text));
  if (isTimestamp(text) || isBase60(text)) return true;
  const plain = text.replaceAll('_', '');
  return (
    isInteger(plain) ||
    (/^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/.test(plain) && Number.isFinite(Number(plain)))
  );
}

/** Accepts the notations of Go, octal with 0 or 0o. Decimal numbers of any length are matched by the caller. */
function isInteger(text: string): boolean {
  const match = /^([-+]?)0(?:[bB]([01]+)|[oO]?([0-7]+)|[xX]([\da-fA-F]+))$/.exec(text);
  if (match === null) return false;
  const [, sign = '', binary, octal, hexadecimal] = match;
  const value = BigInt(
    binary !== undefined ? `0b${binary}` : octal !== undefined ? `0o${octal}` : `0x${hexadecimal ?? ''}`,
  );
  return value < (sign === '' ? 1n << 64n : sign === '-' ? (1n << 63n) + 1n : 1n << 63n);
}

function isTimestamp(text: string): boolean {
  const match =
    /^(\d{4})-(\d\d?)-(\d\d?)(?:(?:[Tt](\d\d?):(\d\d?):(\d\d?)(?:[.,]\d+)?(?:Z|[-+]\d\d:\d\d))|(?: (\d\d?):(\d\d?):(\d\d?)(?:[.,]\d+)?))?$/.exec(
      text,
    );
  if (match === null) return false;
  const [year = 0, month = 0, day = 0] = match.slice(1, 4).map(Number);
  const [hour = 0, minute = 0, second = 0] = match
    .slice(4)
    .filter((part) => part !== undefined)
    .map(Number);
  const daysInMonth = new Date(Date.UTC(year, month, 0)).getUTCDate();
  return month >= 1 && month <= 12 && day >= 1 && day <= daysInMonth && hour < 24 && minute < 60 && second < 60;
}

/** Wraps at single blanks; the first and last `edge` characters stay on their line. */
function wrapped(text: string, indent: number, column: number, edge = 0): string {
  if (column + text.length <= lineWidth) return text;
  let result = '';
  let at = column;
  for (let index = 0; index < text.length; index++) {
    const character = text[index] as string;
    const single = character === ' ' && text[index - 1] !== ' ' && text[index + 1] !== ' ';
    if (single && at > lineWidth && index >= edge && index < text.length - edge) {
      result += `\n${' '.repeat(indent)}`;
      at = indent;
    } else {
      result += character;
      at++;
    }
  }
  return result;
}

function blockText(text: string, indent: number): string {
  const hint = /^[ \n]/.test(text) ? '2' : '';
  const end = !text.endsWith('\n') ? '-' : text === '\n' || text.endsWith('\n\n') ? '+' : '';
  const lines = text.split('\n').map((line) => (line === '' ? '' : `${' '.repeat(indent)}${line}`));
  return `|${hint}${end}\n${lines.join('\n')}`;
}

const escapes: Readonly<Record<string, string>> = {
  '\0': '0',
  '\x07': 'a',
  '\b': 'b',
  '\t': 't',
  '\n': 'n',
  '\v': 'v',
  '\f': 'f',
  '\r': 'r',
  '\x1b': 'e',
  '"': '"',
  '\\': '\\',
  '\u0085': 'N',
  '\u2028': 'L',
  '\u2029': 'P',
};

function escaped(character: string): string {
  const short = escapes[character];
  if (short !== undefined) return `\\${short}`;
  if (!unprintable.test(character)) return character;
  const code = (character.codePointAt(0) ?? 0).toString(16).toUpperCase();
  return code.length <= 2
    ? `\\x${code.padStart(2, '0')}`
    : code.length <= 4
      ? `\\u${code.padStart(4, '0')}`
      : `\\U${code.padStart(8, '0')}`;
}

/** Wraps at blanks, too. A continuation line that begins with a blank gets a backslash before it. */
function doubleQuoted(text: string, indent: number, column: number): string {
  const characters = [...text];
  let result = '"';
  let at = column + 1;
  let blanks = false;
  for (const [index, character] of characters.entries()) {
    if (character === ' ' && !blanks && at > lineWidth && index > 0 && index < characters.length - 1) {
      const next = characters[index + 1] === ' ' ? '\\' : '';
      result += `\n${' '.repeat(indent)}${next}`;
      at = indent + next.length;
    } else {
      const written = escaped(character);
      result += written;
      at += written.length;
    }
    blanks = character === ' ';
  }
  return `${result}"`;
}
