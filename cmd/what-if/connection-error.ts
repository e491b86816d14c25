import { ClientError } from '../../pkg/client/client-error.ts';
import { errorText } from '../../pkg/kubectl/error-text.ts';
import { CopyError } from '../../pkg/tools/what-if/copy/copy-error.ts';
import { defaultServer } from '../../pkg/kubectl/host/connection.ts';

const noCluster = `no cluster is configured, and the default server ${defaultServer} is unreachable
Set KUBECONFIG or --kubeconfig, or create ~/.kube/config.`;

/**
 * Adds the server's address to a connection error, and returns other errors unchanged. Without a kubeconfig, kubectl
 * falls back to the default server.
 */
export function withServerAddress(err: unknown, server: string, isGiven: boolean): unknown {
  if (!(err instanceof ClientError) || err.status !== 0) return err;
  if (server === defaultServer && !isGiven) return new CopyError(noCluster);
  return new CopyError(
    errorText(err).text.replace(/^Unable to connect to the server:/, `Unable to connect to ${server}:`),
  );
}
