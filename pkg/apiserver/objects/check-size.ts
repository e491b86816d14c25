import { TooLargeError } from '../../api/decode/errors.ts';
import { sizeProblem, sizeOfObject } from '../../api/object-size.ts';
import { spend } from '../../base/work.ts';

/**
 * Returns which of `objectLimits` an object exceeds. An object already stored over a limit can be updated if it does
 * not grow.
 */
export function exceededLimit(object: unknown, old?: unknown): string | undefined {
  const size = sizeOfObject(object);
  const problem = sizeProblem(size) === undefined ? undefined : sizeProblem(size, sizeOfObject(old));
  if (problem === undefined) spend(size.values + size.text / 16);
  return problem;
}

/** Throws TooLargeError for an object beyond `objectLimits`. */
export function checkSize(object: unknown, old?: unknown): void {
  const problem = exceededLimit(object, old);
  if (problem !== undefined) throw new TooLargeError(`the object has ${problem}`);
}
