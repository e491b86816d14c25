/**
 * Splits a command line into flags and arguments, for every program of the project. What a value means, and how an
 * error is worded, is the program's business. `util.parseArgs` does not fit: kubectl and the simulator's shell also run
 * in browsers, and it knows neither `-v=4` nor optional values.
 */

/** A flag without any of these takes a value, which may be the next word. */
export interface FlagSyntax {
  /** The value of the flag when it stands alone. Such a flag does not take the next word. */
  readonly impliedValue?: string | undefined;
  /** A flag with an implied value does take the following text if that matches. */
  readonly optionalValue?: RegExp | undefined;
}

/** Looks up `--name` or `-n`. */
export type FindFlag<Flag> = (spelling: string) => Flag | undefined;

interface Spelled {
  readonly spelling: string;
  /** For a short flag, the rest of its word: "bc" for -b in -abc. */
  readonly letters?: string;
}

export interface ScannedValue<Flag> extends Spelled {
  readonly kind: 'flag';
  readonly flag: Flag;
  readonly value: string;
  readonly source: 'same word' | 'next word' | 'implied';
}

export type FlagProblem<Flag> =
  (Spelled & { readonly kind: 'unknown' }) | (Spelled & { readonly kind: 'missing value'; readonly flag: Flag });

/** `index` is the position of the word in the command line. Nothing follows `--`. */
export type FlagToken<Flag> = { readonly index: number } & (
  | ScannedValue<Flag>
  | FlagProblem<Flag>
  | { readonly kind: 'argument'; readonly value: string }
  | { readonly kind: '--'; readonly rest: readonly string[] }
);

type FlagResult<Flag> = ScannedValue<Flag> | FlagProblem<Flag>;

function withValue<Flag extends FlagSyntax>(
  spelled: Spelled,
  flag: Flag | undefined,
  joined: string | undefined,
  next: string | undefined,
): FlagResult<Flag> {
  if (flag === undefined) return { kind: 'unknown', ...spelled };
  const found = { kind: 'flag', ...spelled, flag } as const;
  if (joined !== undefined) return { ...found, value: joined, source: 'same word' };
  if (flag.impliedValue !== undefined && flag.optionalValue?.test(next ?? '') !== true) {
    return { ...found, value: flag.impliedValue, source: 'implied' };
  }
  if (next === undefined) return { kind: 'missing value', ...spelled, flag };
  return { ...found, value: next, source: 'next word' };
}

function* flagsIn<Flag extends FlagSyntax>(
  word: string,
  next: string | undefined,
  find: FindFlag<Flag>,
  dialect: 'go' | 'getopt',
): Generator<FlagResult<Flag>> {
  if (word.startsWith('--')) {
    const [spelling = '', joined] = word.split(/=(.*)/s);
    yield withValue({ spelling }, find(spelling), joined, next);
    return;
  }
  for (let letters = word.slice(1); letters !== ''; letters = letters.slice(1)) {
    const spelling = `-${letters.charAt(0)}`;
    const flag = find(spelling);
    const rest = letters.slice(1);
    const hasEquals = dialect === 'go' && /^=./s.test(rest);
    const takesRest =
      flag !== undefined && (flag.impliedValue === undefined || flag.optionalValue?.test(rest) === true);
    if (rest !== '' && (hasEquals || takesRest)) {
      yield withValue({ spelling, letters }, flag, hasEquals ? rest.slice(1) : rest, undefined);
      return;
    }
    yield withValue({ spelling, letters }, flag, undefined, rest === '' ? next : undefined);
  }
}

/**
 * Reads flags as Go's pflag and getopt_long(3) do: before and after arguments, and with short flags joined as in `-it`.
 * The dialects differ only in `-n=x`, whose value is "x" for Go and "=x" for getopt.
 */
export function* scanFlags<Flag extends FlagSyntax>(
  argv: readonly string[],
  find: FindFlag<Flag>,
  dialect: 'go' | 'getopt' = 'go',
): Generator<FlagToken<Flag>> {
  for (let index = 0; index < argv.length; index++) {
    const word = argv[index] ?? '';
    if (word === '--') {
      yield { kind: '--', index, rest: argv.slice(index + 1) };
      return;
    }
    if (!word.startsWith('-') || word === '-') {
      yield { kind: 'argument', index, value: word };
      continue;
    }
    for (const result of flagsIn(word, argv[index + 1], find, dialect)) {
      yield { ...result, index };
      if (result.kind === 'flag' && result.source === 'next word') index++;
    }
  }
}

/** Reports whether `--name` or `-n` is this flag. */
export function isSpelled(
  { name, short }: { readonly name: string; readonly short?: string | undefined },
  spelling: string,
): boolean {
  return spelling === `--${name}` || (short !== undefined && spelling === `-${short}`);
}

/** Returns the message of Go's pflag, which scripts may match. */
export function goFlagError({ kind, spelling, letters }: FlagProblem<unknown>): string {
  const shown = letters === undefined ? spelling : `'${letters.charAt(0)}' in -${letters}`;
  if (kind === 'missing value') return `flag needs an argument: ${shown}`;
  return `unknown ${letters === undefined ? '' : 'shorthand '}flag: ${shown}`;
}

/** Reads a boolean as Go does. Returns undefined for any other text. */
export function goBoolean(text: string): boolean | undefined {
  if (/^(1|t|T|TRUE|true|True)$/.test(text)) return true;
  return /^(0|f|F|FALSE|false|False)$/.test(text) ? false : undefined;
}
