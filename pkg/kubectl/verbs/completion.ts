import type { Command } from '../command.ts';
import { Failure, usageFailure } from '../failure.ts';

/** The script calls the hidden `__complete` command. */
const bash = `# Bash completion for kubectl. Load it with: source <(kubectl completion bash)
__kubectl_words() {
  local IFS=$'\\n'
  COMPREPLY=($("\${COMP_WORDS[0]}" __complete "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null))
}
complete -o default -F __kubectl_words kubectl
`;

export const completion: Command = {
  summary: 'Output shell completion code for the specified shell (bash)',
  usage: 'bash',
  flags: {},
  run: async ({ flags, terminal, command }) => {
    const [shell, ...more] = flags.args;
    if (shell === undefined) throw usageFailure(command, 'Shell not specified.');
    if (more.length > 0) throw usageFailure(command, 'Too many arguments. Expected only the shell type.');
    if (['zsh', 'fish', 'powershell'].includes(shell))
      throw new Failure(`error: this kubectl supports completion only for bash, not for ${shell}`);
    if (shell !== 'bash') throw usageFailure(command, `Unsupported shell type ${JSON.stringify(shell)}.`);
    terminal.out(bash);
    return undefined;
  },
};
