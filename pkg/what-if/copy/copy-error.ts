/** The copy lacks something without which the answer would be wrong. */
export class CopyError extends Error {
  override readonly name = 'CopyError';
  readonly code = 'UNREADABLE';
}
