import type { SecretValues } from '../../tools/history/secret-values.ts';

/** Other work can run between two pieces of this size. */
const pieceChars = 2 ** 20;

/** The records into which a container runtime has split a long line. The first ones have the tag P, for partial. */
const splitLine = /^(\S+ (stdout|stderr)) P ([^\n]*\n(?:\S+ \2 P [^\n]*\n)*)\S+ \2 F /gm;

/** A value can straddle two records. */
function joinSplitLines(log: string): string {
  return log.replace(
    splitLine,
    (_, prefix: string, _stream, records: string) => `${prefix} F ${records.replaceAll(/\n(\S+ \S+ P )?/g, '')}`,
  );
}

/** Yields a log in pieces, without the values of Secrets. */
export function* redactLog(log: string, secrets: SecretValues): Generator<string> {
  const text = joinSplitLines(log);
  for (let start = 0; start < text.length;) {
    const lineEnd = text.indexOf('\n', start + pieceChars);
    const end = lineEnd === -1 ? text.length : lineEnd + 1;
    yield secrets.redact(text.slice(start, end));
    start = end;
  }
}
