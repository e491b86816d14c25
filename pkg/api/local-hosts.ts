/** The host names at which an Ingress or a Gateway has the same URL on the host and in pods. */

/**
 * The names below these lead to the loopback interface of the host. curl never asks DNS for those below `localhost`, so
 * in a pod it needs one of the others.
 */
export const localSuffixes: readonly string[] = ['localhost', 'localtest.me', '127.0.0.1.nip.io', '127.0.0.1.sslip.io'];

/** The Service at which pods reach those hosts. It has the ports that the host has published. */
export const localHostsService = { namespace: 'kube-system', name: 'ingress-local-hosts' } as const;

/** Lists the hosts of that Service for cluster DNS, separated by commas. A host can start with a wildcard. */
export const localHostsAnnotation = 'coxswain.io/local-hosts';

/** The TLS Secret with the CA that signs the ingress controller's default certificate. */
export const ingressCaSecret = { namespace: 'kube-system', name: 'ingress-ca' } as const;

export function isLocalHost(host: string): boolean {
  return localSuffixes.some((suffix) => host.endsWith(`.${suffix}`));
}
