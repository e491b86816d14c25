import { ClientError } from '../../pkg/client/client-error.ts';
import { errorText } from '../../pkg/kubectl/error-text.ts';
import { CopyError } from '../../pkg/what-if/copy/copy-error.ts';
import { defaultServer } from '../../pkg/kubectl/host/connection.ts';

const nowhere = `there is no cluster to ask: no kubeconfig names one, and nobody answers at ${defaultServer}
KUBECONFIG or --kubeconfig says which file to read; without them it is ~/.kube/config`;

/** An error that says where nobody answers; any other as it is. kubectl takes the default server when it knows none. */
export function withPlace(err: unknown, server: string, isGiven: boolean): unknown {
  if (!(err instanceof ClientError) || err.status !== 0) return err;
  if (server === defaultServer && !isGiven) return new CopyError(nowhere);
  return new CopyError(errorText(err).text.replace(/^Unable to connect to the server:/, `No answer from ${server}:`));
}
