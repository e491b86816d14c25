import { DelegatedAccess } from '../../apiserver/delegated/delegated-access.ts';
import { pathMatcher } from '../../apiserver/delegated/path-matcher.ts';
import { errorMessage, unlessThrown } from '../../base/errors.ts';
import { requestHeaderNames } from '../../base/flags/control-plane-flags.ts';
import { OptionError, type OptionRow, type Options } from '../../base/options.ts';
import { readTextFile } from '../../base/files/text-file.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { inClusterConfig, KubeconfigError, loadKubeconfig, type ClientConfig } from '../../client/kubeconfig.ts';

const group = 'Authentication and authorization';

/** Upstream's flags for components that delegate authentication and authorization to the API server. */
export const accessRows: readonly OptionRow[] = (
  [
    {
      name: 'authentication-kubeconfig',
      type: 'string',
      description:
        "Kubeconfig for verifying tokens and reading the API server's client CAs. Defaults to the pod's service account. Without either, all requests are anonymous.",
    },
    {
      name: 'authentication-skip-lookup',
      type: 'bool',
      description: 'Do not read the client CAs from the API server.',
    },
    {
      name: 'authentication-tolerate-lookup-failure',
      type: 'bool',
      ignored: true,
      description: 'The lookup is retried until it succeeds. Until then, no client certificate is accepted.',
    },
    {
      name: 'authentication-token-webhook-cache-ttl',
      type: 'duration',
      default: '10s',
      description: 'How long to cache token reviews.',
    },
    {
      name: 'authorization-kubeconfig',
      type: 'string',
      description:
        "Kubeconfig for authorizing requests. Defaults to the pod's service account. Without either, only system:masters can access more than --authorization-always-allow-paths.",
    },
    {
      name: 'authorization-always-allow-paths',
      type: 'list',
      default: '/healthz,/readyz,/livez',
      description: 'Paths that skip authorization. A trailing * matches any suffix.',
    },
    {
      name: 'authorization-webhook-cache-authorized-ttl',
      type: 'duration',
      default: '10s',
      description: 'How long to cache "allowed" responses.',
    },
    {
      name: 'authorization-webhook-cache-unauthorized-ttl',
      type: 'duration',
      default: '10s',
      description: 'How long to cache "denied" responses.',
    },
    {
      name: 'client-ca-file',
      type: 'string',
      description:
        'CA bundle for authenticating client certificates. Defaults to the one that the API server publishes.',
    },
    {
      name: 'requestheader-client-ca-file',
      type: 'string',
      description:
        'CA bundle for front proxies, which pass users in headers. Defaults to the one that the API server publishes.',
    },
    {
      name: 'requestheader-allowed-names',
      type: 'list',
      description: 'Allowed common names of front proxies. By default, any certificate from their CA is allowed.',
    },
    {
      name: 'requestheader-username-headers',
      type: 'list',
      default: 'x-remote-user',
      description: 'Request headers that contain the user name.',
    },
    { name: 'requestheader-uid-headers', type: 'list', description: "Request headers that contain the user's UID." },
    {
      name: 'requestheader-group-headers',
      type: 'list',
      default: 'x-remote-group',
      description: "Request headers that contain the user's groups.",
    },
    {
      name: 'requestheader-extra-headers-prefix',
      type: 'list',
      default: 'x-remote-extra-',
      description: 'Prefixes of request headers that contain extra user information.',
    },
  ] satisfies readonly OptionRow[]
).map((row) => ({ ...row, group }));

/**
 * Returns the delegated authentication and authorization configured by `accessRows`. Without a kubeconfig flag, it
 * falls back to `own` and then to the pod's service account.
 */
export function delegatedAccess(options: Options, deps: ClientDependencies, own?: ApiClient): DelegatedAccess {
  const clientOf = (flag: string): ApiClient | undefined => {
    const file = options.optional(flag);
    if (file === undefined && own !== undefined) return own;
    const config = file === undefined ? podConfig() : loadKubeconfig(file);
    return config === undefined ? undefined : connectClient(config, deps);
  };
  const authentication = clientOf('authentication-kubeconfig');
  const same = options.string('authorization-kubeconfig') === options.string('authentication-kubeconfig');
  const authorization = same ? authentication : clientOf('authorization-kubeconfig');
  const clientCaFile = options.optional('client-ca-file');
  const caFile = options.optional('requestheader-client-ca-file');
  return new DelegatedAccess(
    {
      ...(authentication === undefined ? {} : { authentication }),
      ...(authorization === undefined ? {} : { authorization }),
      lifetimes: {
        userMs: options.durationMs('authentication-token-webhook-cache-ttl'),
        allowedMs: options.durationMs('authorization-webhook-cache-authorized-ttl'),
        deniedMs: options.durationMs('authorization-webhook-cache-unauthorized-ttl'),
      },
      alwaysAllowedPaths: allowedPaths(options),
      lookUp: !options.bool('authentication-skip-lookup'),
      readText: (path) => Promise.resolve().then(() => readTextFile(path)),
      ...(clientCaFile === undefined ? {} : { clientCaFile }),
      ...(caFile === undefined ? {} : { requestHeader: { caFile, ...requestHeaderNames(options) } }),
    },
    deps,
  );
}

function allowedPaths(options: Options): readonly string[] {
  const paths = options.list('authorization-always-allow-paths');
  try {
    pathMatcher(paths);
    return paths;
  } catch (cause) {
    throw new OptionError(`--authorization-always-allow-paths: ${errorMessage(cause)}`, { cause });
  }
}

/** Undefined outside a pod, and in pods without a token, such as those of the control plane. */
function podConfig(): ClientConfig | undefined {
  return unlessThrown(KubeconfigError, () => inClusterConfig(process.env));
}
