import type { ConfigMap } from '../../../generated/types/core-v1.ts';
import { authoritiesIn, type Resolved } from '../cluster/certificates.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { Certificate } from '../model.ts';

/** The ConfigMap key that holds the CA bundle. */
export const caBundleKey = 'ca.crt';

export interface GatewayView extends ClusterView {
  /** Returns only ConfigMaps with a `ca.crt` key, trimmed to that key. */
  configMap(namespace: string, name: string): ConfigMap | undefined;
  /** For an HTTPS listener without a `tls` section. */
  readonly defaultCertificate: Certificate;
}

/** Returns the CA certificates in a ConfigMap's `ca.crt`. */
export function caBundleOf(view: GatewayView, namespace: string, name: string): Resolved<string> {
  const text = view.configMap(namespace, name)?.data?.[caBundleKey];
  if (text === undefined) return { fault: `ConfigMap ${namespace}/${name} with a key ca.crt does not exist` };
  const found = authoritiesIn(text);
  return 'fault' in found ? { fault: `ConfigMap ${namespace}/${name} ${found.fault}` } : found;
}
