/** V8 copies shorter slices. */
const sharedLengthMin = 13;

/**
 * Returns a copy of the string, truncated to `lengthMax`. Use it before retaining client input: a slice keeps its whole
 * parent string in memory, such as a header or request body.
 */
export function copyString(text: string, lengthMax = Infinity): string {
  const kept = text.length > lengthMax ? `${text.slice(0, lengthMax)}...` : text;
  // Slicing a concatenation flattens it into a new string first.
  return kept.length < sharedLengthMin ? kept : ` ${kept}`.slice(1);
}
