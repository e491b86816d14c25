import path from 'node:path';
import { components, tools } from '../coxswain/subcommands.ts';
import { diagnoseFlags, diagnoseFlagValues } from '../diagnose/help.ts';
import { flagOf, type CommandRow, type Completions, type NameKind } from './command-line.ts';
import { commands, type shells } from './commands.ts';
import { visibleFlags } from './help.ts';
import { imageGroup, isCommand, splitCommand } from './command-names.ts';

/** Each script calls `coxswain __complete WORDS...`, and completes file names when that prints nothing. */
export const completionScripts: Readonly<Record<(typeof shells)[number], string>> = {
  bash: `_coxswain() {
  local IFS=$'\\n'
  COMPREPLY=($("\${COMP_WORDS[0]}" __complete "\${COMP_WORDS[@]:1:COMP_CWORD}" 2> /dev/null))
}
complete -o default -F _coxswain coxswain
`,
  zsh: `#compdef coxswain
_coxswain() {
  local -a found
  found=(\${(f)"$("\${words[1]}" __complete "\${(@)words[2,CURRENT]}" 2> /dev/null)"})
  if (( \${#found} )); then compadd -- $found; else _files; fi
}
if [ "$funcstack[1]" = _coxswain ]; then _coxswain; else compdef _coxswain coxswain; fi
`,
  fish: `function __coxswain_complete
  set -l words (commandline -opc)
  set -l current (commandline -ct)
  set -e words[1]
  set -l found (coxswain __complete $words "$current" 2> /dev/null)
  if set -q found[1]
    printf '%s\\n' $found
  else
    __fish_complete_path "$current"
  end
end
complete -c coxswain -f -a '(__coxswain_complete)'
`,
  // Windows PowerShell drops empty arguments, so an empty word is passed as a space.
  powershell: `Register-ArgumentCompleter -Native -CommandName coxswain -ScriptBlock {
  param($word, $ast, $cursor)
  $words = @($ast.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.EndOffset -le $cursor } | ForEach-Object { "$_" })
  if ($word -eq '') { $words += ' ' }
  coxswain __complete @words 2> $null | ForEach-Object { [System.Management.Automation.CompletionResult]::new($_) }
}
`,
};

/** Each function gets the cluster that the command line names, if any. */
export type KnownNames = Readonly<Record<NameKind, (cluster: string | undefined) => Promise<readonly string[]>>>;

const firstWords = new Set(Object.keys(commands).flatMap((name) => name.split(' ', 1)));

/** `diagnose` has its own parser, which has kubectl's syntax. */
const diagnose: Pick<CommandRow, 'flags' | 'completes'> = {
  flags: diagnoseFlags.map(([syntax, description]) => {
    const [, short, name = '', value] = /^(?:-(\w), )?--(\S+)(?: (\S+))?$/.exec(syntax) ?? [];
    return { name, short, description, completes: diagnoseFlagValues[name] ?? [], ...(value && { value }) };
  }),
};

function namedCluster(words: readonly string[], known: readonly string[]): string | undefined {
  const [, flag, value] = / (--name|-n|--state-dir)(?: = |=| )(\S+)/.exec(words.join(' ')) ?? [];
  if (value === undefined) return words.slice(1, -1).find((word) => known.includes(word));
  return flag === '--state-dir' ? path.resolve(value) : value;
}

async function namesOf(
  kind: Completions | undefined,
  words: readonly string[],
  known: KnownNames,
): Promise<readonly string[]> {
  if (kind === undefined || kind === 'file') return [];
  if (kind === 'command') return [...firstWords, 'components'];
  if (typeof kind !== 'string') return kind;
  return known[kind](namedCluster(words, await known.cluster(undefined)));
}

/** Returns the completions for the last argument. */
export async function complete(words: readonly string[], known: KnownNames): Promise<readonly string[]> {
  const typed = (words.at(-1) ?? '').trim();
  const matching = (names: readonly string[], start = typed): readonly string[] =>
    names.filter((name) => name.startsWith(start));
  if (words.length === 2 && words[0] === imageGroup)
    return matching(['load', ...Object.keys(commands).flatMap((name) => name.split(' ').slice(1))]);
  const { name } = splitCommand(words);
  if (words.length <= 1)
    return matching([...firstWords, ...Object.keys(tools), ...(typed === '' ? [] : Object.keys(components))]);
  if (words.slice(0, -1).includes('--') || !(isCommand(name) || name === 'diagnose')) return [];
  const command: typeof diagnose = isCommand(name) ? commands[name] : diagnose;
  const values = (flag: string): Promise<readonly string[]> => namesOf(flagOf(command, flag)?.completes, words, known);
  const [before = '', previous = ''] = [words.at(-3), words.at(-2)];
  // bash treats the "=" in --driver=docker as a separate word. Other shells do not.
  if (typed === '=') return values(previous);
  if (previous === '=') return matching(await values(before));
  const [, flag] = /^(--[^=]+)=/.exec(typed) ?? [];
  if (flag !== undefined) return matching((await values(flag)).map((value) => `${flag}=${value}`));
  if (typed.startsWith('-')) return matching([...visibleFlags(command).map((row) => `--${row.name}`), '--help']);
  if (flagOf(command, previous)?.value !== undefined) return matching(await values(previous));
  return matching(await namesOf(command.completes, words, known));
}
