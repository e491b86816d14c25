/**
 * While Coxswain's ingress controller serves the class `nginx`, NetworkPolicies treat its pods as those of
 * ingress-nginx too. No such namespace or label is created, so ingress-nginx can still be installed.
 */
import type { NetworkPolicyPeer } from '../generated/types/networking-v1.ts';
import { type Labels, selectorMatches } from './selectors/label-selector.ts';

export const nginxNamespace = 'ingress-nginx';

/** The pods of Coxswain's ingress controller. */
export const proxyPods = { namespace: 'kube-system', selector: { matchLabels: { 'k8s-app': 'ingress' } } } as const;

const releaseLabels: Labels = {
  'app.kubernetes.io/name': 'ingress-nginx',
  'app.kubernetes.io/instance': 'ingress-nginx',
};

const podLabels: Labels = {
  ...releaseLabels,
  'app.kubernetes.io/part-of': 'ingress-nginx',
  'app.kubernetes.io/component': 'controller',
};

/** Helm's `--create-namespace` sets the label `name`. */
const namespaceLabels: Labels = {
  ...releaseLabels,
  name: nginxNamespace,
  'kubernetes.io/metadata.name': nginxNamespace,
};

/**
 * Whether a peer asks for the controller of ingress-nginx. One that only excludes other pods does not. `storedLabels`
 * are those of the namespace `ingress-nginx`, if it exists.
 */
export function selectsIngressNginx(peer: NetworkPolicyPeer, storedLabels: Labels | undefined): boolean {
  const { namespaceSelector, podSelector = {} } = peer;
  if (namespaceSelector === undefined) return false;
  const selects = (namespace: Labels, pod: Labels): boolean =>
    selectorMatches(namespaceSelector, namespace) && selectorMatches(podSelector, pod);
  const selectsStrangers = selects(
    { 'kubernetes.io/metadata.name': '' },
    { 'app.kubernetes.io/component': 'controller' },
  );
  return !selectsStrangers && selects({ ...namespaceLabels, ...storedLabels }, podLabels);
}
