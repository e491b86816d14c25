import { type Advice, formatAdvice } from './advice.ts';

/** A flag or configuration file is invalid. Commands print the message on one line and exit with code 2. */
export class OptionError extends Error {
  readonly code = 'BAD_OPTION';
  /** The message, with its commands as data. */
  readonly advice: Advice;
  constructor(message: Advice, options?: ErrorOptions) {
    super(formatAdvice(message), options);
    this.advice = message;
  }
}

/** Rejects `--flag false`, which would turn the flag on and pass "false" to the command as an argument. */
export function rejectSeparateBoolean(flag: string, next: string | undefined): void {
  if (next !== undefined && /^(true|false)$/i.test(next))
    throw new OptionError(`"${next}" is not a flag; write ${flag}=${next.toLowerCase()}`);
}
