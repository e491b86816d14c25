import { type OptionRow, scanOptions } from '../../base/options.ts';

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

/** Returns the index of the first argument that is neither a flag nor a flag's value. */
function firstWord(words: readonly string[], rows: readonly OptionRow[]): number {
  for (const { kind, index } of scanOptions(rows, words)) {
    if (kind === 'argument') return index;
  }
  return words.length;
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
  const flags = words.slice(0, own);
  const foreign = words.slice(own);
  return { global: argv.slice(0, at), name, rest: foreign.length > 0 ? [...flags, '--', ...foreign] : flags };
}
