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
  /** The former class name, kept because callers may compare with it. Prefer `instanceof ClusterError`. */
  override readonly name = 'MachineError';
  readonly code: ClusterErrorCode;
  /** The suggested fix. */
  readonly fix: string;
  constructor(code: ClusterErrorCode, message: string, fix: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.fix = fix;
  }
}

/** Whether the cause of this failure may be only in the logs of the nodes. */
export function isNodeFailure(err: unknown): err is ClusterError {
  return err instanceof ClusterError && ['boot-failed', 'command-failed', 'timeout'].includes(err.code);
}

/** `subject` is the cluster, or the name of a node. */
export function notRunningError(subject = 'the cluster'): ClusterError {
  return new ClusterError('not-up', `${subject} is not running`, 'run "coxswain start"');
}
