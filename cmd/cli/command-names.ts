/** The subcommands that cmd/cli implements. Apart from their table, because every start of any component reads this. */
export const commandNames = [
  ...['create', 'list', 'status', 'stop', 'start', 'delete', 'save', 'fork', 'reset', 'upgrade'],
  ...['load', 'kubeconfig', 'shell', 'logs', 'dashboard', 'disconnect', 'connect'],
  ...['doctor', 'completion', 'version', 'prune', 'help'],
];

/** Commands of `coxswain cluster` that have other names for named clusters. */
const renamed: Readonly<Record<string, string>> = { up: 'create', down: 'delete', exec: 'shell', cut: 'disconnect' };
const ofDirectory = ['status', 'stop', 'save', 'fork', 'reset', 'upgrade', 'connect', 'help', 'version'];

/** Returns the arguments of `coxswain` with the program that handles them in front. */
export function withProgram(argv: readonly string[]): readonly string[] {
  const [first = '', second = '', ...rest] = argv;
  if (first === 'playground') return ['play', ...argv.slice(1)];
  if (first === '' || first.startsWith('-') || first === '__complete' || commandNames.includes(first))
    return ['cli', ...argv];
  if (first !== 'cluster') return argv;
  // As k3d spells them: "cluster list", "cluster create dev".
  const flags = second === 'exec' ? rest.slice(0, 1) : rest;
  const isNamed = flags.some((word) => /^--name(=|$)/.test(word));
  const command = isNamed && Object.hasOwn(renamed, second) ? (renamed[second] ?? '') : second;
  return commandNames.includes(command) && (isNamed || !ofDirectory.includes(command))
    ? ['cli', command, ...rest]
    : argv;
}
