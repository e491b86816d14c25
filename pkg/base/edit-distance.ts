/**
 * Returns the number of insertions, deletions and substitutions between two strings. With `transpositions`, swapping
 * two adjacent characters also counts as one edit.
 */
export function editDistance(a: string, b: string, { transpositions = false } = {}): number {
  const rows = [Array.from({ length: b.length + 1 }, (_, column) => column)];
  const at = (row: number, column: number): number => rows[row]?.[column] ?? Infinity;
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= b.length; j++) {
      const isSwap = transpositions && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const transposed = isSwap ? at(i - 2, j - 2) + 1 : Infinity;
      const substituted = at(i - 1, j - 1) + Number(a[i - 1] !== b[j - 1]);
      row.push(Math.min(at(i - 1, j) + 1, at(i, j - 1) + 1, substituted, transposed));
    }
  }
  return at(a.length, b.length);
}
