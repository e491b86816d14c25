import { errorMessage } from '../base/errors.ts';
import type { Status } from '../generated/types/meta-v1.ts';

/** Fails a command and prints the message to standard error. An empty message prints nothing. */
export class Failure extends Error {
  override readonly name = 'Failure';
  readonly exitCode: number;
  constructor(message: string, exitCode = 1, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

/** --request-timeout has expired. A watch ends without an error in this case. */
export class RequestTimeout extends Failure {
  constructor() {
    super(
      'Unable to connect to the server: net/http: request canceled (Client.Timeout exceeded while awaiting headers)',
    );
  }
}

/** The connection of a remote command broke, so its result is unknown. */
export class ConnectionLost extends Failure {
  constructor(reason: string, options?: ErrorOptions) {
    super(`error: error reading from error stream: ${reason}`, 1, options);
  }
}

/** An error response from the API server. */
export class StatusError extends Error {
  override readonly name = 'StatusError';
  readonly status: Partial<Status>;
  constructor(status: Partial<Status>) {
    super(status.message ?? '');
    this.status = status;
  }
  is(reason: string): boolean {
    return this.status.reason === reason;
  }
}

/** An error that upstream prints with its "error: " even in a list of errors. */
export class PrefixedFailure extends Failure {}

/** An aggregate of errors for some of a command's objects. Each cause is printed on its own line. */
export class Failures extends Error {
  override readonly name = 'Failures';
  readonly causes: readonly unknown[];
  constructor(causes: readonly unknown[]) {
    const messages = [...new Set(flattened(causes).map(plainMessage))];
    super(messages.length === 1 ? messages[0] : `[${messages.join(', ')}]`);
    this.causes = causes;
  }
}

export function flattened(causes: readonly unknown[]): readonly unknown[] {
  return causes.flatMap((cause) => (cause instanceof Failures ? flattened(cause.causes) : [cause]));
}

/** Returns the message of an error as it appears inside another message. */
export function plainMessage(err: unknown): string {
  return err instanceof Failure && !(err instanceof PrefixedFailure)
    ? err.message.replace(/^error: /, '')
    : errorMessage(err);
}

/** Whether a command continues with its other objects after this error. */
export function isExpected(err: unknown): err is Failure | Failures | StatusError {
  return (
    err instanceof StatusError ||
    err instanceof Failures ||
    (err instanceof Failure && !(err instanceof RequestTimeout))
  );
}

/** Throws the only error, or all of them as Failures. */
export function throwAll(causes: readonly unknown[]): void {
  if (causes.length > 0) throw causes.length === 1 ? causes[0] : new Failures(causes);
}

/** Throws the message of the first violated rule. */
export function rejectIf(...rules: readonly (readonly [isBroken: boolean, message: string])[]): void {
  const broken = rules.find(([isBroken]) => isBroken);
  if (broken !== undefined) throw new Failure(`error: ${broken[1]}`);
}

/** Returns the error for a feature that only upstream's kubectl has. */
export function unsupported(feature: string, instead?: string): Failure {
  return new Failure(
    `error: ${feature} is not supported by this kubectl${instead === undefined ? '' : `; ${instead}`}`,
  );
}

/** Returns a usage error that refers to the command's help. */
export function usageFailure(command: string, message: string): Failure {
  return new Failure(`error: ${message}\nSee 'kubectl ${command} -h' for help and examples`);
}

/** Returns an error handler that adds the operation and file, as in: error when creating "a.yaml": ... */
export function withOperation(operationName: string, file: string | undefined): (err: unknown) => never {
  return (err) => {
    if (!isExpected(err) || file === undefined) throw err;
    const message = `error when ${operationName} ${JSON.stringify(file)}: ${plainMessage(err)}`;
    throw err instanceof StatusError ? new StatusError({ ...err.status, message }) : new Failure(`error: ${message}`);
  };
}
