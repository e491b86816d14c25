/** V8 copies shorter slices. */
const sharedLengthMin = 13;

/**
 * Returns a copy of the text, cut to `lengthMax`. Use it for client input that is kept: a slice of a string keeps the
 * whole string in memory, such as the header or the body that it was taken from.
 */
export function copyString(text: string, lengthMax = Infinity): string {
  const kept = text.length > lengthMax ? `${text.slice(0, lengthMax)}...` : text;
  // Slicing a concatenation flattens it into a new string first.
  return kept.length < sharedLengthMin ? kept : ` ${kept}`.slice(1);
}
