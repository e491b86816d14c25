import { OptionError } from '../../pkg/base/options.ts';

/** One of the components that share a process, and its flags. */
export interface ComponentInvocation {
  readonly component: string;
  readonly argv: readonly string[];
}

/**
 * Splits `kube-apiserver --a=1 -- kube-scheduler --b=2` at each `--`. Throws an OptionError for an unknown component.
 */
export function splitComponents(args: readonly string[], known: readonly string[]): readonly ComponentInvocation[] {
  const parts: string[][] = [[]];
  for (const word of args)
    if (word === '--') parts.push([]);
    else parts.at(-1)?.push(word);
  const invocations = parts.map(([component = '', ...argv]) => ({ component, argv }));
  for (const [i, { component }] of invocations.entries()) {
    if (!known.includes(component))
      throw new OptionError(`unknown component "${component}"; use ${known.join(', ')}, separated by --`);
    if (invocations.findIndex((other) => other.component === component) < i)
      throw new OptionError(`${component} is specified twice`);
  }
  return invocations;
}
