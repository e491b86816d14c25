import { Failure } from '../failure.ts';

export interface ResourcesAndPairs {
  /** The arguments that name objects. */
  readonly resources: readonly string[];
  /** `key=value` to set a key, or `key-` to remove it. */
  readonly pairs: readonly string[];
}

const isKeyChange = (arg: string): boolean => arg.indexOf('=') > 0 || (arg.endsWith('-') && arg !== '-');

/** Separates resources (`deploy web`) from pairs (`a=b c-`). `what` names the pairs in the error for a mixed order. */
export function splitPairs(args: readonly string[], what: string, isPair = isKeyChange): ResourcesAndPairs {
  const first = args.findIndex(isPair);
  const at = first < 0 ? args.length : first;
  const mixed = args.slice(at).find((arg) => !isPair(arg));
  if (mixed !== undefined) throw new Failure(`error: all resources must be specified before ${what} changes: ${mixed}`);
  return { resources: args.slice(0, at), pairs: args.slice(at) };
}
