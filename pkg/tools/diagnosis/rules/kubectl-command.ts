/** Names, labels and taints. The first character cannot make one a flag. */
const operandPattern = /^\w[\w./:=,-]*$/;
const plainValue = /^[\w./:=,-]*$/;
/** Shells differ in how they read these inside single quotes, and terminals interpret control characters. */
const unquotable = /['\\\p{C}\u2018-\u201b]/u;

export interface KubectlCommand {
  /** The fixed words, such as `rollout undo`. Never text from the cluster. */
  readonly verb: string;
  readonly operands: readonly string[];
  /** A list repeats the flag; an undefined value omits it. */
  readonly flags?: Readonly<Record<string, string | readonly string[] | true | undefined>>;
  /** Empty or undefined for a cluster-scoped object. */
  readonly namespace?: string | undefined;
}

/**
 * Returns a command line that an administrator can paste into a shell. Operands and values may be any tenant's text, so
 * the result is undefined if one of them could be read as shell syntax or as a flag.
 */
export function kubectlCommand({ verb, operands, flags = {}, namespace = '' }: KubectlCommand): string | undefined {
  if (!operands.every((operand) => operandPattern.test(operand))) return undefined;
  const words = ['kubectl', verb, ...operands];
  const all = { ...flags, namespace: namespace === '' ? undefined : namespace };
  for (const [name, given] of Object.entries<string | readonly string[] | true | undefined>(all)) {
    for (const value of [given ?? []].flat()) {
      if (value === true) words.push(`--${name}`);
      else if (unquotable.test(value)) return undefined;
      else words.push(`--${name}=${plainValue.test(value) ? value : `'${value}'`}`);
    }
  }
  return words.join(' ');
}

/**
 * Appends arguments that the user must complete, such as `--from-literal=key=` with the placeholder `<VALUE>`. A shell
 * reads an unedited placeholder as an invalid redirection, so the command cannot run by accident.
 */
export function withPlaceholders(
  command: string | undefined,
  prefixes: readonly string[],
  placeholder: string,
): string | undefined {
  if (command === undefined || !prefixes.every((prefix) => plainValue.test(prefix))) return undefined;
  return [command, ...prefixes.map((prefix) => `${prefix}<${placeholder}>`)].join(' ');
}

/** Adds global flags, such as `--context`, to a command from `kubectlCommand`. */
export function withFlags(command: string | undefined, flags: Readonly<Record<string, string>>): string | undefined {
  const prefix = kubectlCommand({ verb: '', operands: [], flags });
  return command && prefix && `${prefix.replace('kubectl ', 'kubectl')}${command.slice('kubectl'.length)}`;
}
