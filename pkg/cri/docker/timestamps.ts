/** Converts Docker's RFC 3339 timestamps to Unix nanoseconds as decimal text. The zero time and undefined become 0. */
export function nanoseconds(time: string | undefined): string {
  const [, seconds = '', fraction = ''] = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?Z$/.exec(time ?? '') ?? [];
  const ms = Date.parse(`${seconds}Z`);
  return ms > 0 ? `${ms / 1000}${fraction.padEnd(9, '0')}` : '0';
}
