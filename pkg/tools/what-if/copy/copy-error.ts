/** The copy lacks data that a correct result depends on. */
export class CopyError extends Error {
  override readonly name = 'CopyError';
  readonly code = 'UNREADABLE';
}
