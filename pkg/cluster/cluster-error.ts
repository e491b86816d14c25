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

/** `message` names the cause, `fix` what the user can do about it. */
export class ClusterError extends Error {
  /** The former name of the class, which released versions report and callers may compare with. */
  override readonly name = 'MachineError';
  readonly code: ClusterErrorCode;
  readonly fix: string;
  constructor(code: ClusterErrorCode, message: string, fix: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.fix = fix;
  }
}
