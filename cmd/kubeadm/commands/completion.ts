import { OptionError } from '../../../pkg/base/options.ts';
import type { KubeadmCommand } from '../command-line.ts';
import { commonRows } from '../../../pkg/kubeadm/commands/options.ts';

/**
 * Returns a shell function that completes subcommands and flags. Each command has one case:
 *
 *   "token create") words="" flags="--ttl --usages" ;;
 */
export function completionScript(commands: readonly KubeadmCommand[]): string {
  const groups = new Set(
    commands.flatMap(({ commandPath }) => commandPath.map((_, index) => commandPath.slice(0, index).join(' '))),
  );
  const paths = [...new Set([...groups, ...commands.map(({ commandPath }) => commandPath.join(' '))])].sort();
  const cases = paths.map((path) => {
    const depth = path === '' ? 0 : path.split(' ').length;
    const below = commands
      .filter(({ commandPath }) => commandPath.length > depth && commandPath.slice(0, depth).join(' ') === path)
      .map(({ commandPath }) => commandPath[depth] ?? '');
    const flags = [
      ...(commands.find(({ commandPath }) => commandPath.join(' ') === path)?.flags ?? []),
      ...commonRows.map(({ name }) => name),
    ];
    return `    "${path}") words="${[...new Set(below)].join(' ')}"; flags="${flags.map((name) => `--${name}`).join(' ')}" ;;`;
  });
  return `_kubeadm() {
  local word path="" words="" flags="" index
  for ((index = 1; index < COMP_CWORD; index++)); do
    word=\${COMP_WORDS[index]}
    case $word in -*) ;; *) path="\${path:+$path }$word" ;; esac
  done
  case $path in
${cases.join('\n')}
  esac
  word=\${COMP_WORDS[COMP_CWORD]}
  case $word in
    -*) COMPREPLY=($(compgen -W "$flags" -- "$word")) ;;
    *) COMPREPLY=($(compgen -W "$words" -- "$word")) ;;
  esac
}
complete -o default -F _kubeadm kubeadm
`;
}

/** `commands` is a function because its result includes this command. */
export function completionCommand(commands: () => readonly KubeadmCommand[]): KubeadmCommand {
  return {
    commandPath: ['completion'],
    description: 'Print a shell completion script. Load it with: source <(kubeadm completion bash)',
    usage: 'bash|zsh',
    argsMax: 1,
    flags: [],
    run: ({ args }) => {
      const [shell] = args;
      if (shell === undefined) throw new OptionError('shell not specified; supported shells: bash, zsh');
      if (shell !== 'bash' && shell !== 'zsh')
        throw new OptionError(`unsupported shell type "${shell}"; supported shells: bash, zsh`);
      const forZsh = 'autoload -U +X compinit && compinit\nautoload -U +X bashcompinit && bashcompinit\n';
      process.stdout.write(`${shell === 'zsh' ? forZsh : ''}${completionScript(commands())}`);
    },
  };
}
