import { complete as completeKubectl } from '../../../kubectl/complete.ts';
import { resolvePath } from '../../../libraries/simulator/files.ts';
import { noInput } from '../../../libraries/simulator/process.ts';
import { builtins } from '../../../libraries/simulator/shell/builtins.ts';
import { environmentOf, type ShellState } from '../../../libraries/simulator/shell/shell-state.ts';
import { kubectlTerminal } from './kubectl.ts';
import type { Workstation } from './workstation.ts';

function completePath(word: string, { cwd, variables, system }: ShellState): readonly string[] {
  const directory = word.slice(0, word.lastIndexOf('/') + 1);
  const names = system.files.list(resolvePath(cwd, directory.replace(/^~/, variables.get('HOME') ?? ''))) ?? [];
  return names
    .filter((name) => !name.startsWith('.') || word.startsWith(`${directory}.`))
    .map((name) => directory + name);
}

async function candidates(words: readonly string[], state: ShellState, workstation: Workstation) {
  const [first = '', ...rest] = words;
  const last = words.at(-1) ?? '';
  if (last.startsWith('$')) return [...state.variables.keys()].map((name) => `$${name}`);
  if (rest.length === 0 && !first.includes('/'))
    return [state.system.commands(), builtins]
      .flatMap(Object.keys)
      .concat(...state.aliases.keys(), ...state.functions.keys());
  const [command = '', ...args] = [...(state.aliases.get(first) ?? first).trim().split(/\s+/), ...rest];
  const takesFile = /^(?:-f|-k|--filename|>|<)$/.test(words.at(-2) ?? '');
  if (takesFile || !workstation.kubectlNames.has(command)) return completePath(last, state);
  const ignore = (): void => undefined;
  const process = { ...state, argv: [], env: environmentOf(state), input: noInput, out: ignore, err: ignore };
  return completeKubectl(args, await kubectlTerminal(process, workstation));
}

/** Returns the commands, files, variables or kubectl arguments that the last word of a line can be completed to. */
export async function completeLine(
  line: string,
  state: ShellState,
  workstation: Workstation,
): Promise<readonly string[]> {
  const command = line.split(/[|;&(]/).at(-1) ?? '';
  const words = command.replace(/[<>]/g, ' $& ').trimStart().split(/\s+/);
  const found = await candidates(words, state, workstation);
  return [...new Set(found)].filter((word) => word.startsWith(words.at(-1) ?? '')).sort();
}
