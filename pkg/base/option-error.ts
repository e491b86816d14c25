/** A flag or configuration file is invalid. Commands print the message on one line and exit with code 2. */
export class OptionError extends Error {
  readonly code = 'BAD_OPTION';
}
