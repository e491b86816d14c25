/** The syntax of values in unit files, as systemd.syntax(7) and systemd.time(7) describe it. */

const escapes: Readonly<Record<string, string>> = { '\\s': ' ', '\\n': '\n', '\\r': '\r', '\\t': '\t' };

function unescape(token: string): string {
  if (/^\\["'\\;]$/.test(token)) return token.slice(1);
  if (/^\\x..$/.test(token)) return String.fromCharCode(Number.parseInt(token.slice(2), 16));
  return escapes[token] ?? token;
}

export interface Words {
  /** Without quotes and escapes, and without a last word whose quote is not closed. */
  readonly words: readonly string[];
  readonly isBalanced: boolean;
}

/** `split_words` in deploy/node/services/environment.sh must give the same words. */
export function splitWords(text: string): Words {
  const words: string[] = [];
  let word: string | undefined;
  let quote: string | undefined;
  for (const [token] of text.matchAll(/\\x[\da-fA-F]{2}|\\.|./gs)) {
    if (quote === undefined && /^[ \t\r\n]$/.test(token)) {
      if (word !== undefined) words.push(word);
      word = undefined;
      continue;
    }
    word ??= '';
    if (token === quote) quote = undefined;
    else if (quote === undefined && /^["']$/.test(token)) quote = token;
    else word += unescape(token);
  }
  if (word !== undefined && quote === undefined) words.push(word);
  return { words, isBalanced: quote === undefined };
}

/** Quotes a word of a unit file, in which "%" would start a specifier. */
export function quoteWord(word: string): string {
  if (/^[\w=/.,:@+-]+$/.test(word)) return word;
  const escaped = word.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n').replaceAll('\r', '\\r');
  return `"${escaped.replaceAll('%', '%%')}"`;
}

/** Returns the value of ExecStart that runs exactly these words. */
export function quoteCommand(command: readonly string[]): string {
  return command.map((word) => quoteWord(word.replaceAll('$', () => '$$'))).join(' ');
}

export interface ExecCommand {
  /** Such as the "-" that ignores a failure. */
  readonly prefixes: string;
  readonly program: string;
  readonly args: readonly string[];
}

export function parseCommand(line: string): ExecCommand {
  const [first = '', ...args] = splitWords(line).words;
  const program = first.replace(/^[-@:+!]+/, '');
  return { prefixes: first.slice(0, first.length - program.length), program, args };
}

export function isAssignment(word: string): boolean {
  return /^[A-Za-z_]\w*=/.test(word);
}

/** Returns undefined if the text has a specifier other than %%, %n, %N and %H. */
export function expandSpecifiers(text: string, name: string, hostname: string): string | undefined {
  const values: Readonly<Record<string, string>> = { '%%': '%', '%n': `${name}.service`, '%N': name, '%H': hostname };
  const specifiers = /%[%a-z\d]/gi;
  if (text.match(specifiers)?.some((specifier) => values[specifier] === undefined) === true) return undefined;
  return text.replace(specifiers, (specifier) => values[specifier] ?? specifier);
}

export function parseUnitBoolean(text: string): boolean | undefined {
  if (/^(1|y|yes|t|true|on)$/i.test(text)) return true;
  return /^(0|n|no|f|false|off)$/i.test(text) ? false : undefined;
}

const dayMs = 86_400_000;
/** Stands for "infinity", which the supervisor's arithmetic lacks. */
const infiniteMs = 9999 * dayMs;

/** From the largest to the smallest. The first name is the one that systemd prints. */
const timeUnits: readonly (readonly [unitMs: number, ...names: string[]])[] = [
  [365.25 * dayMs, 'y', 'year', 'years'],
  [30.4375 * dayMs, 'month', 'months', 'M'],
  [7 * dayMs, 'w', 'week', 'weeks'],
  [dayMs, 'd', 'day', 'days'],
  [3_600_000, 'h', 'hr', 'hour', 'hours'],
  [60_000, 'min', 'm', 'minute', 'minutes'],
  [1000, 's', 'sec', 'second', 'seconds', ''],
  [1, 'ms', 'msec'],
  [0.001, 'us', 'usec'],
];

/** Parses a value such as "10", "0.5s" or "1min 30s". */
export function parseTimeSpanMs(text: string): number | undefined {
  if (text === 'infinity') return infiniteMs;
  const parts = /(\d*\.\d+|\d+)\s*([a-zM]*)\s*/gy;
  if (text === '' || text.replace(parts, '') !== '') return undefined;
  let totalMs = 0;
  for (const [, count, unitName = ''] of text.matchAll(parts)) {
    const unit = timeUnits.find((row) => row.includes(unitName));
    if (unit === undefined) return undefined;
    totalMs += Number(count) * unit[0];
  }
  return totalMs === 0 ? 0 : Math.min(Math.max(Math.round(totalMs), 1), infiniteMs);
}

export function formatTimeSpan(spanMs: number): string {
  if (spanMs === infiniteMs) return 'infinity';
  const parts: string[] = [];
  let restMs = spanMs;
  for (const [unitMs, name] of timeUnits) {
    if (restMs >= unitMs) parts.push(`${Math.floor(restMs / unitMs)}${name}`);
    restMs %= unitMs;
  }
  return parts.join(' ') || '0';
}
