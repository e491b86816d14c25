import { X509Certificate } from 'node:crypto';
import type { ConfigMap } from '../../../generated/types/core-v1.ts';
import type { Resolved } from '../cluster/certificates.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';

/** The ConfigMap key that holds the CA bundle. */
export const caBundleKey = 'ca.crt';

export interface GatewayView extends ClusterView {
  /** Returns only ConfigMaps with a `ca.crt` key, trimmed to that key. */
  configMap(namespace: string, name: string): ConfigMap | undefined;
}

const certificateBlock = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

/** Returns the CA certificates in a ConfigMap's `ca.crt`, stripped of other text that the proxy would reject. */
export function caBundleOf(view: GatewayView, namespace: string, name: string): Resolved<string> {
  const text = view.configMap(namespace, name)?.data?.[caBundleKey];
  if (text === undefined) return { fault: `ConfigMap ${namespace}/${name} with a key ca.crt does not exist` };
  try {
    const certificates = (text.match(certificateBlock) ?? []).map((pem) => new X509Certificate(pem).toString());
    if (certificates.length > 0) return { value: [...new Set(certificates)].join('') };
  } catch {
    return { fault: `ConfigMap ${namespace}/${name} has a malformed certificate in ca.crt` };
  }
  return { fault: `ConfigMap ${namespace}/${name} has no certificate in ca.crt` };
}
