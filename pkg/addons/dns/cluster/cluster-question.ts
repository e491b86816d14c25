/** The object that a name below a cluster's zone refers to. */
export type ClusterQuestion =
  /** `apex` is the zone itself. `non-terminal` names such as `svc` and `pod` exist but have no records. */
  | { readonly kind: 'apex' | 'non-terminal' | 'version' | 'name-server' }
  | { readonly kind: 'namespace'; readonly namespace: string }
  | { readonly kind: 'pod'; readonly namespace: string; readonly pod: string }
  | { readonly kind: 'service'; readonly namespace: string; readonly service: string }
  | { readonly kind: 'endpoint'; readonly namespace: string; readonly service: string; readonly endpoint: string }
  | {
      readonly kind: 'port';
      readonly namespace: string;
      readonly service: string;
      readonly port: string;
      readonly protocol: string;
    }
  | { readonly kind: 'unknown' };

/**
 * Parses a name according to the Kubernetes DNS specification 1.1. `below` is the part of the name before the zone:
 *
 *   web.default.svc             a Service
 *   db-0.db.default.svc         one of its endpoints
 *   _http._tcp.web.default.svc  one of its ports
 *   172-16-1-2.default.pod      a pod, by its address
 */
export function parseClusterName(below: string): ClusterQuestion {
  if (below === '') return { kind: 'apex' };
  if (below === 'dns-version') return { kind: 'version' };
  if (below === 'ns.dns') return { kind: 'name-server' };
  const labels = below.split('.').reverse();
  const [branch, namespace, name, third, fourth] = labels;
  if (branch !== 'svc' && branch !== 'pod') return below === 'dns' ? { kind: 'non-terminal' } : { kind: 'unknown' };
  if (namespace === undefined) return { kind: 'non-terminal' };
  if (name === undefined) return { kind: 'namespace', namespace };
  if (branch === 'pod') return third === undefined ? { kind: 'pod', namespace, pod: name } : { kind: 'unknown' };
  if (third === undefined) return { kind: 'service', namespace, service: name };
  if (fourth === undefined) return { kind: 'endpoint', namespace, service: name, endpoint: third };
  if (labels.length > 5 || !third.startsWith('_') || !fourth.startsWith('_')) return { kind: 'unknown' };
  return { kind: 'port', namespace, service: name, port: fourth.slice(1), protocol: third.slice(1) };
}
