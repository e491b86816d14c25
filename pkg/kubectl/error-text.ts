import { errorMessage } from '../base/errors.ts';
import { Failure, Failures, isExpected, plainMessage, StatusError } from './failure.ts';
import { CodecError } from '../api/codec/codec-error.ts';
import { DecodeError } from '../api/decode/errors.ts';
import { JsonPathError } from '../api/jsonpath/evaluate.ts';
import { PatchError } from '../api/patch/errors.ts';
import { QuantityError } from '../api/quantity.ts';
import { SelectorError } from '../api/selectors/label-selector.ts';
import { ClientError } from '../client/client-error.ts';
import { refusedAddress } from './server/connection-refused.ts';

/** Errors of other packages that the user's input causes. */
const inputErrors = [CodecError, DecodeError, JsonPathError, PatchError, QuantityError, SelectorError];

/** Returns the message and exit code for a command's error. Rethrows unexpected errors, which indicate bugs. */
export function errorText(err: unknown): { readonly text: string; readonly exitCode: number } {
  if (err instanceof Failures) {
    const [only] = err.causes;
    if (err.causes.length === 1 && !(only instanceof Failures)) return errorText(only);
    const causes = err.causes.length === 1 && only instanceof Failures ? only.causes : err.causes;
    return { text: causes.map((cause) => `${withoutPrefix(cause)}\n`).join(''), exitCode: 1 };
  }
  if (err instanceof StatusError) return { text: statusErrorText(err), exitCode: 1 };
  if (err instanceof Failure) return { text: err.message, exitCode: err.exitCode };
  if (inputErrors.some((type) => err instanceof type)) return { text: `error: ${errorMessage(err)}`, exitCode: 1 };
  if (err instanceof ClientError) return { text: connectionText(err), exitCode: 1 };
  throw err;
}

/** In a list of errors, client-side errors are printed without the "error: " prefix. */
function withoutPrefix(cause: unknown): string {
  if (cause instanceof StatusError) return standardText(cause);
  return isExpected(cause) ? plainMessage(cause) : errorText(cause).text;
}

function statusErrorText(statusError: StatusError): string {
  const { status } = statusError;
  if (status.reason !== 'Invalid') return standardText(statusError);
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

function connectionText(err: ClientError): string {
  const address = refusedAddress(err);
  return address === undefined
    ? `Unable to connect to the server: ${errorMessage(err)}`
    : `The connection to the server ${address} was refused - did you specify the right host or port?`;
}
