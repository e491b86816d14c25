import { advice, type Advice, coxswain, formatAdvice } from '../../base/advice.ts';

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
  | 'disk-full';

/** An error from starting or managing a cluster. `message` describes the cause, and `fix` suggests what to do. */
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

/** Whether the cause of this failure may be only in the logs of the nodes. */
export function isNodeFailure(err: unknown): err is ClusterError {
  return err instanceof ClusterError && ['boot-failed', 'command-failed', 'timeout'].includes(err.code);
}

/** `subject` is the cluster, or the name of a node. */
export function notRunningError(subject = 'the cluster'): ClusterError {
  return new ClusterError('not-up', `${subject} is not running`, advice`run ${coxswain('start')}`);
}
