import { ingressControllerName, isServed, requestedClass, servingClass } from '../../api/ingress-classes.ts';
import type { Ingress, IngressClass } from '../../generated/types/networking-v1.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import { planIngresses, type IngressProblem } from './ingress/plan-ingresses.ts';
import type { Certificate, Frontend, HttpsPorts } from './model.ts';
import type { IngressPorts } from './ingress/auth-annotations.ts';

export interface IngressFrontend {
  readonly frontend: Frontend;
  readonly served: readonly Ingress[];
  readonly faults: readonly IngressProblem[];
}

/** An address shows that a controller serves the Ingress, whatever its class. */
function classProblems(ingress: Ingress, classes: readonly IngressClass[]): readonly IngressProblem[] {
  const hasAddress = (ingress.status?.loadBalancer?.ingress ?? []).length > 0;
  if (hasAddress || servingClass(ingress, classes) !== undefined) return [];
  const wanted = requestedClass(ingress);
  const names = classes.map(({ metadata }) => metadata.name).sort();
  const choose = `set ingressClassName to ${names.join(' or ') || 'the class of an ingress controller'}`;
  const message =
    wanted === undefined
      ? `the Ingress has no class, and no IngressClass is the default; ${choose}`
      : `IngressClass ${wanted} does not exist; install its controller, ${choose}, or create the class with the controller ${ingressControllerName}`;
  return [{ ingress, reason: 'IngressClassNotFound', message }];
}

/** The frontend that all Ingresses share. `fallback` is the default certificate. */
export function planIngressFrontend(
  ingresses: readonly Ingress[],
  classes: readonly IngressClass[],
  view: ClusterView,
  ports: IngressPorts,
  httpsPorts: HttpsPorts,
  fallback: Certificate | undefined,
): IngressFrontend {
  const served = ingresses.filter((ingress) => isServed(ingress, classes));
  const { routes, certificates, clientCas, streams, faults } = planIngresses(served, view, ports, httpsPorts);
  const all = [...(fallback === undefined ? [] : [fallback]), ...certificates];
  const https = { port: ports.https, certificates: all, clientCas, ...(streams.length > 0 && { streams }) };
  const frontend: Frontend = {
    name: 'ingress',
    ports: [{ port: ports.http }, ...(all.length === 0 ? [] : [https])],
    wildcardLabels: 'one',
    kind: 'ingress',
    sections: [{ hostname: '', routes }],
  };
  return { frontend, served, faults: [...faults, ...ingresses.flatMap((row) => classProblems(row, classes))] };
}
