/** A position in a configuration file. */
export interface FilePosition {
  readonly file: string;
  readonly line: number;
}

/** An invalid or unsupported configuration. The message has the position, the error and how to fix it. */
export class CorefileError extends Error {
  override readonly name = 'CorefileError';
  readonly code = 'BAD_COREFILE';
  constructor({ file, line }: FilePosition, message: string, options?: ErrorOptions) {
    super(`${file}:${line}: ${message}`, options);
  }
}
