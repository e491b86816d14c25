import type { Ingress, IngressClass } from '../../generated/types/networking-v1.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import { isServed } from './ingress/ingress-classes.ts';
import { planIngresses, type IngressProblem } from './ingress/plan-ingresses.ts';
import type { Certificate, Frontend } from './model.ts';
import type { IngressPorts } from './ingress/auth-annotations.ts';

export interface IngressFrontend {
  readonly frontend: Frontend;
  readonly served: readonly Ingress[];
  readonly faults: readonly IngressProblem[];
}

/** The frontend that all Ingresses share. `fallback` is the default certificate. */
export function planIngressFrontend(
  ingresses: readonly Ingress[],
  classes: readonly IngressClass[],
  view: ClusterView,
  ports: IngressPorts,
  fallback: Certificate | undefined,
): IngressFrontend {
  const served = ingresses.filter((ingress) => isServed(ingress, classes));
  const { routes, certificates, clientCas, streams, faults } = planIngresses(served, view, ports);
  const all = [...(fallback === undefined ? [] : [fallback]), ...certificates];
  const https = { port: ports.https, certificates: all, clientCas, ...(streams.length > 0 && { streams }) };
  const frontend: Frontend = {
    name: 'ingress',
    ports: [{ port: ports.http }, ...(all.length === 0 ? [] : [https])],
    wildcardLabels: 'one',
    forwarded: 'drop',
    sections: [{ hostname: '', routes }],
  };
  return { frontend, served, faults };
}
