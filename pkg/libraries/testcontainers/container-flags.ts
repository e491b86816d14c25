/** Returns the value that a flag of `coxswain single-node` has in a container's command. */
export function lastFlagValue(args: readonly string[], name: string): string | undefined {
  return [...args.join(' ').matchAll(new RegExp(`--${name}[= ](\\S+)`, 'g'))].at(-1)?.[1];
}
