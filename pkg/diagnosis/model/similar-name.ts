const lengthMax = 100;

function editDistance(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 0; i < a.length; i++) {
    const next = [i + 1];
    for (let j = 0; j < b.length; j++)
      next.push(Math.min((next[j] ?? 0) + 1, (row[j + 1] ?? 0) + 1, (row[j] ?? 0) + (a[i] === b[j] ? 0 : 1)));
    row = next;
  }
  return row[b.length] ?? 0;
}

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
