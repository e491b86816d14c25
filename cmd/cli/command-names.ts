/** The subcommands of cmd/cli. They are listed here, not in commands.ts, because every component loads this file. */
export const commandNames = [
  ...['create', 'list', 'status', 'stop', 'start', 'delete', 'save', 'fork', 'reset', 'upgrade'],
  'demo',
  'checkpoint',
  'rollback',
  'url',
  'ca',
  'tool',
  'report',
  ...['load', 'kubeconfig', 'shell', 'logs', 'dashboard', 'disconnect', 'connect', 'tunnel'],
  ...['image build', 'image list', 'image tag', 'image remove', 'image prune', 'docker-env'],
  ...['doctor', 'completion', 'version', 'prune', 'node-image', 'help'],
] as const;
export type CommandName = (typeof commandNames)[number];

export function isCommand(word: string): word is CommandName {
  return commandNames.some((name) => name === word);
}

/** The first word of the commands that manage a cluster's images. */
export const imageGroup = 'image';

/** minikube's names of those commands. */
const imageAliases: Readonly<Record<string, string>> = {
  'image load': 'load',
  'image ls': 'image list',
  'image rm': 'image remove',
  'image unload': 'image remove',
};

/** Splits the arguments into the name of a command, which has two words in a group, and the rest. */
export function splitCommand(argv: readonly string[]): { readonly name: string; readonly words: readonly string[] } {
  const [first = '', second = '-'] = argv;
  if (first !== imageGroup || second.startsWith('-')) return { name: first, words: argv.slice(1) };
  const name = `${first} ${second}`;
  return { name: imageAliases[name] ?? name, words: argv.slice(2) };
}

/** Returns the arguments of `coxswain`, starting with the name of the bundle that handles them. */
export function withEntryPoint(argv: readonly string[]): readonly string[] {
  const [first = '', second = '', ...rest] = argv;
  // These two complete their own arguments.
  if (first === '__complete' && ['kubectl', 'kind'].includes(second) && rest.length > 0) {
    // PowerShell passes an empty word as a space.
    return withEntryPoint([second, first, ...rest.map((word) => word.trim())]);
  }
  if (['', '__complete', 'kind', imageGroup].includes(first) || first.startsWith('-') || isCommand(first))
    return ['cli', ...argv];
  return argv;
}
