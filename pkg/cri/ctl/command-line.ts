import type { OptionRow } from '../../base/options.ts';

export interface CrictlCommandLine {
  /** Flags before the command. */
  readonly global: readonly string[];
  readonly name: string;
  readonly rest: readonly string[];
}

export interface VerbFlags {
  readonly rows: readonly OptionRow[];
  /** Words behind the first one are not ours: they may look like flags. */
  readonly takesCommand?: true;
}

/** Whether the word is a flag whose value is the next word. */
function takesNext(word: string, rows: readonly OptionRow[]): boolean {
  if (word.includes('=')) return false;
  const row = rows.find(({ name, short }) => word === `--${name}` || word === `-${short}`);
  return row !== undefined && row.type !== 'bool';
}

/** The place of the first word that is neither a flag nor its value. */
function firstWord(words: readonly string[], rows: readonly OptionRow[]): number {
  let at = 0;
  while (at < words.length && (words[at] ?? '').startsWith('-')) at += takesNext(words[at] ?? '', rows) ? 2 : 1;
  return at;
}

/** -it as -i -t, when each letter is a flag without a value. */
function apart(word: string, rows: readonly OptionRow[]): readonly string[] {
  const letters = /^-([a-z]{2,})$/i.exec(word)?.[1]?.split('') ?? [];
  const all =
    letters.length > 0 &&
    letters.every((letter) => rows.some(({ short, type }) => short === letter && type === 'bool'));
  return all ? letters.map((letter) => `-${letter}`) : [word];
}

/** crictl -r SOCKET exec -it ID sh -c "ls -l": whose flag is which. */
export function splitCommandLine(
  argv: readonly string[],
  globalRows: readonly OptionRow[],
  verb: (name: string) => VerbFlags | undefined,
): CrictlCommandLine {
  const at = firstWord(argv, globalRows);
  const name = argv[at] ?? '';
  const { rows = [], takesCommand } = verb(name) ?? {};
  const words = argv.slice(at + 1);
  const own = takesCommand ? firstWord(words, rows) : words.length;
  const flags = words.slice(0, own).flatMap((word) => apart(word, rows));
  const foreign = words.slice(own);
  return { global: argv.slice(0, at), name, rest: foreign.length > 0 ? [...flags, '--', ...foreign] : flags };
}
