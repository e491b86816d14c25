import type { OptionRow } from '../base/options.ts';

export interface CrictlCommandLine {
  /** Flags before the command. */
  readonly global: readonly string[];
  readonly name: string;
  readonly rest: readonly string[];
}

export interface VerbFlags {
  readonly rows: readonly OptionRow[];
  /** Arguments after the first belong to the container's command, even if they look like flags. */
  readonly takesCommand?: true;
}

/** Reports whether the argument is a flag that takes the next argument as its value. */
function takesNext(word: string, rows: readonly OptionRow[]): boolean {
  if (word.includes('=')) return false;
  const row = rows.find(({ name, short }) => word === `--${name}` || word === `-${short}`);
  return row !== undefined && row.type !== 'bool';
}

/** Returns the index of the first argument that is neither a flag nor a flag's value. */
function firstWord(words: readonly string[], rows: readonly OptionRow[]): number {
  let at = 0;
  while (at < words.length && (words[at] ?? '').startsWith('-')) at += takesNext(words[at] ?? '', rows) ? 2 : 1;
  return at;
}

/** Expands -it to -i -t, if each letter is a flag without a value. */
function apart(word: string, rows: readonly OptionRow[]): readonly string[] {
  const letters = /^-([a-z]{2,})$/i.exec(word)?.[1]?.split('') ?? [];
  const all =
    letters.length > 0 &&
    letters.every((letter) => rows.some(({ short, type }) => short === letter && type === 'bool'));
  return all ? letters.map((letter) => `-${letter}`) : [word];
}

/** Assigns the flags of a command line such as `crictl -r SOCKET exec -it ID sh -c "ls -l"` to their commands. */
export function splitCrictlArguments(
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
