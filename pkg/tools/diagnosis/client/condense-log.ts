const shownMax = 10;

/** Lines that differ only in their timestamps count as equal. */
const withoutTime = (line: string): string =>
  line.replace(/(\d{4}[-/]\d\d[-/]\d\d[T ])?\d\d(:\d\d){2,3}([.,]\d+)?/g, '');

/** Returns the last distinct lines of a log, each at the place of its last occurrence and with its count. */
export function condenseLog(lines: readonly string[]): readonly string[] {
  const distinct = new Map<string, { readonly line: string; readonly count: number }>();
  for (const line of lines) {
    const key = withoutTime(line);
    const count = (distinct.get(key)?.count ?? 0) + 1;
    distinct.delete(key);
    distinct.set(key, { line, count });
  }
  return [...distinct.values()]
    .slice(-shownMax)
    .map(({ line, count }) => (count === 1 ? line : `${line} (${count} times)`));
}

const lineCharsMax = 240;
const endChars = 80;

/** Shortens a line for a terminal. The end is kept, because wrapped errors put their cause last. */
export const shortenLine = (line: string): string =>
  line.length <= lineCharsMax ? line : `${line.slice(0, lineCharsMax - endChars)} ... ${line.slice(-endChars)}`;
