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
  readonly namespace?: string;
}

/**
 * Returns a command line that an administrator can paste into a shell. Operands and values may be any tenant's text, so
 * the result is undefined if one of them could be read as shell syntax or as a flag.
 */
export function kubectlCommand({ verb, operands, flags = {}, namespace = '' }: KubectlCommand): string | undefined {
  if (!operands.every((operand) => operandPattern.test(operand))) return undefined;
  const words = ['kubectl', verb, ...operands];
  const all = { ...flags, namespace: namespace === '' || namespace === 'default' ? undefined : namespace };
  for (const [name, given] of Object.entries<string | readonly string[] | true | undefined>(all)) {
    for (const value of [given ?? []].flat()) {
      if (value === true) words.push(`--${name}`);
      else if (unquotable.test(value)) return undefined;
      else words.push(`--${name}=${plainValue.test(value) ? value : `'${value}'`}`);
    }
  }
  return words.join(' ');
}
