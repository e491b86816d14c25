import { editDistance } from '../../../base/edit-distance.ts';

const lengthMax = 100;

const wordsOf = (name: string): string => name.slice(0, lengthMax).toLowerCase().replace(/[_.]/g, '-');

/** Returns the candidate that differs from a name only by case, punctuation, a typo, or a prefix or suffix. */
export function similarName(name: string, candidates: Iterable<string>): string | undefined {
  const wanted = wordsOf(name);
  const others = [...candidates].filter((one) => one !== name);
  const extendsName = (long: string, short: string): boolean =>
    long.startsWith(`${short}-`) || long.endsWith(`-${short}`);
  return (
    others.find((one) => wordsOf(one) === wanted) ??
    others.find((one) => editDistance(wordsOf(one), wanted) <= Math.min(2, Math.floor(wanted.length / 4))) ??
    others.find((one) => extendsName(wordsOf(one), wanted) || extendsName(wanted, wordsOf(one)))
  );
}
