/** Returns the message of any thrown value with those of its causes, for logs and Status messages. */
export function errorMessage(thrown: unknown): string {
  if (!(thrown instanceof Error)) return String(thrown);
  const cause = thrown.cause === undefined ? '' : errorMessage(thrown.cause);
  // Many messages quote their cause, because only the message reaches the user.
  return thrown.message.includes(cause) ? thrown.message : `${thrown.message}: ${cause}`;
}

/** Strips the source excerpt from a YAML parser error, so that credentials and keys do not end up in logs. */
export function withoutSourceExcerpt(thrown: unknown): Error {
  return new Error(errorMessage(thrown).split('\n', 1)[0]?.replace(/:$/, ''));
}

/** Returns the `code` of a Node system error (ENOENT, ECONNREFUSED ...) or of one of our own error classes. */
export function errorCode(thrown: unknown): string | undefined {
  // Not `instanceof`: inside Jest, errors of Node's own modules belong to another realm.
  if (typeof thrown === 'object' && thrown !== null && 'code' in thrown && typeof thrown.code === 'string')
    return thrown.code;
  return undefined;
}

/** Returns undefined if `work` throws, as parsers do for malformed input. With `codes`, it throws any other error. */
export function attempt<T>(work: () => T, ...codes: readonly string[]): T | undefined {
  try {
    return work();
  } catch (thrown) {
    return codes.length === 0 ? undefined : ignoreErrno(...codes)(thrown);
  }
}

/** Returns a `catch` handler that ignores system errors with one of these codes, and throws any other error. */
export function ignoreErrno(...codes: readonly string[]): (thrown: unknown) => undefined {
  return (thrown) => {
    if (codes.includes(errorCode(thrown) ?? '')) return undefined;
    throw thrown;
  };
}

export function isNotFound(thrown: unknown): boolean {
  return errorCode(thrown) === 'ENOENT';
}

/** Returns a `catch` handler that returns `fallback` if a file does not exist, and throws any other error. */
export function ifMissing<const T>(fallback: T): (thrown: unknown) => T {
  return (thrown) => {
    if (isNotFound(thrown)) return fallback;
    throw thrown;
  };
}

/** The base of errors that callers tell apart by `code`. */
export class CodedError<Code extends string | number> extends Error {
  readonly code: Code;
  constructor(code: Code, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** Returns the result of `work`, or undefined if it throws an error of this class. */
export function unlessThrown<T>(expected: abstract new (...args: never[]) => Error, work: () => T): T | undefined {
  try {
    return work();
  } catch (thrown) {
    if (thrown instanceof expected) return undefined;
    throw thrown;
  }
}
