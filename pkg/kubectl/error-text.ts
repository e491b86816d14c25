import { errorMessage } from '../base/errors.ts';
import { Failure, Failures, isExpected, plainMessage, StatusError } from './failure.ts';

/** Errors of other packages that the user's input causes. */
const inputErrors = ['CodecError', 'DecodeError', 'PatchError', 'PathError', 'QuantityError', 'SelectorError'];

/** What a command prints when it ends with this error, and its exit code. Bugs are thrown on. */
export function errorText(err: unknown): { readonly text: string; readonly exitCode: number } {
  if (err instanceof Failures) {
    const [only] = err.causes;
    if (err.causes.length === 1 && !(only instanceof Failures)) return errorText(only);
    const causes = err.causes.length === 1 && only instanceof Failures ? only.causes : err.causes;
    return { text: causes.map((cause) => `${withoutPrefix(cause)}\n`).join(''), exitCode: 1 };
  }
  if (err instanceof StatusError) return { text: refusalText(err), exitCode: 1 };
  if (err instanceof Failure) return { text: err.message, exitCode: err.exitCode };
  if (err instanceof Error && inputErrors.includes(err.name)) return { text: `error: ${err.message}`, exitCode: 1 };
  if (isConnectionError(err)) return { text: connectionText(err), exitCode: 1 };
  throw err;
}

/** Among several, the errors of this program stand without their "error: ". */
function withoutPrefix(cause: unknown): string {
  if (cause instanceof StatusError) return standardText(cause);
  return isExpected(cause) ? plainMessage(cause) : errorText(cause).text;
}

function refusalText(refusal: StatusError): string {
  const { status } = refusal;
  if (status.reason !== 'Invalid') return standardText(refusal);
  const { details, message = '' } = status;
  if (details === undefined) return message === '' ? 'The request is invalid' : `The request is invalid: ${message}`;
  const { kind = '', name = '' } = details;
  const causes = [...new Set((details.causes ?? []).map((cause) => `${cause.field ?? ''}: ${cause.message ?? ''}`))];
  const subject =
    kind !== '' || name !== ''
      ? `The ${kind} ${JSON.stringify(name)} is invalid`
      : `The request is invalid${message !== '' && causes.length === 0 ? `: ${message}` : ''}`;
  if (causes.length === 0) return subject;
  return causes.length === 1
    ? `${subject}: ${causes[0]}`
    : `${subject}: \n${causes.map((each) => `* ${each}`).join('\n')}`;
}

export function standardText({ status }: StatusError): string {
  const { reason = '', message = '' } = status;
  if (reason === 'Unauthorized') return `error: You must be logged in to the server (${message})`;
  return reason === '' ? `Error from server: ${message}` : `Error from server (${reason}): ${message}`;
}

function isConnectionError(err: unknown): err is Error {
  return err instanceof Error && err.name === 'ClientError';
}

function connectionText(err: Error): string {
  const text = errorMessage(err);
  const [, address] = /ECONNREFUSED ([^\s:]+:\d+)/.exec(text) ?? [];
  return address === undefined
    ? `Unable to connect to the server: ${text}`
    : `The connection to the server ${address} was refused - did you specify the right host or port?`;
}
