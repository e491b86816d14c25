import { type Advice, formatAdvice } from './advice.ts';

/** The kind of a ClusterError. */
export type ClusterErrorCode =
  | 'missing-program'
  | 'not-root'
  | 'port-taken'
  | 'boot-failed'
  | 'command-failed'
  | 'not-up'
  | 'timeout'
  | 'bad-file'
  | 'disk-full'
  | 'bad-option'
  | 'aborted';

/**
 * An error from starting or managing a cluster, and the only one of the library.
 * `message` describes the cause, and `fix` suggests what to do.
 */
export class ClusterError extends Error {
  override readonly name = 'ClusterError';
  readonly code: ClusterErrorCode;
  /** The suggested fix. In an error from the library, its commands select the cluster. */
  readonly fix: string;
  /** The same fix, with its commands as data. */
  readonly advice: Advice;
  constructor(code: ClusterErrorCode, message: string, fix: Advice, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.fix = formatAdvice(fix);
    this.advice = fix;
  }
}
