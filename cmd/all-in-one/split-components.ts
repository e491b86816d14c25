import { OptionError } from '../../pkg/base/options.ts';

/** A program with its flags, one of several that share a process. */
export interface ComponentInvocation {
  readonly program: string;
  readonly argv: readonly string[];
}

/** Splits `kube-apiserver --a=1 -- kube-scheduler --b=2` at each `--`. Throws OptionError for a program that is not known. */
export function splitComponents(words: readonly string[], known: readonly string[]): readonly ComponentInvocation[] {
  const parts: string[][] = [[]];
  for (const word of words)
    if (word === '--') parts.push([]);
    else parts.at(-1)?.push(word);
  const invocations = parts.map(([program = '', ...argv]) => ({ program, argv }));
  for (const [i, { program }] of invocations.entries()) {
    if (!known.includes(program))
      throw new OptionError(`"${program}" is none of ${known.join(', ')}; programs are separated by --`);
    if (invocations.findIndex((other) => other.program === program) < i)
      throw new OptionError(`${program} is given twice`);
  }
  return invocations;
}
