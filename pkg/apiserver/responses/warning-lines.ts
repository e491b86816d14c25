/**
 * The limits of upstream: when all warnings together exceed `allMax` characters, each is cut to `eachMax`, and warnings
 * beyond `allMax` are dropped.
 */
const allMax = 4096;
const eachMax = 256;

// eslint-disable-next-line no-control-regex
const control = /[\x00-\x1f\x7f-\x9f]/;

/**
 * Returns one header line per warning, quoted as in RFC 7234, in UTF-8. Warnings with control characters are dropped: a
 * header cannot carry them.
 */
export function warningLines(texts: readonly string[]): readonly string[] {
  let seen = 0;
  const valid = texts
    .filter((text) => !control.test(text) && (seen += Math.min(text.length, eachMax)) <= 4 * allMax)
    .map((text) => [...text]);
  let length = 0;
  const overflow = valid.findIndex((text) => (length += text.length) > allMax);
  if (overflow < 0) return valid.map(line);
  const short = valid.map((text) => text.slice(0, eachMax));
  length = 0;
  return short
    .filter((text, index) => {
      const kept = index <= overflow || length < allMax;
      if (kept) length += text.length;
      return kept;
    })
    .map(line);
}

function line(characters: readonly string[]): string {
  const text = `299 - "${characters.join('').replace(/[\\"]/g, '\\$&')}"`;
  // Node writes each character of a header as one byte (latin1).
  return Buffer.from(text).toString('latin1');
}
