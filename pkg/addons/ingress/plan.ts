import {
  classAnnotation,
  ingressControllerName,
  isServedIngress,
  missingControllerEvent,
  requestedClass,
  servingClass,
} from '../../api/ingress-classes.ts';
import { checkDns1123Subdomain } from '../../api/names.ts';
import { sameJson } from '../../base/same-json.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Ingress, IngressClass } from '../../generated/types/networking-v1.ts';
import { rejectionText, type Closures } from './closures.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import { publishedPairs } from './cluster/published-ports.ts';
import { ingressAddresses } from './cluster/write-status.ts';
import { closedIngress } from './ingress/closed-ingress.ts';
import { ruleHosts } from './ingress/locations.ts';
import { planIngresses, type IngressProblem } from './ingress/plan-ingresses.ts';
import type { Certificate, Frontend } from './model.ts';
import type { IngressPorts } from './ingress/auth-annotations.ts';

export interface IngressFrontend {
  readonly frontend: Frontend;
  /** Those that get an address. A closed Ingress loses it, which shows its state after the event has expired. */
  readonly served: readonly Ingress[];
  readonly faults: readonly IngressProblem[];
}

/** A foreign address shows that another controller serves the Ingress, whatever its class. */
function classProblems(
  ingress: Ingress,
  classes: readonly IngressClass[],
  service: Service | undefined,
): readonly IngressProblem[] {
  const addresses = ingress.status?.loadBalancer?.ingress ?? [];
  if (addresses.length > 0 && !sameJson(addresses, ingressAddresses(service))) return [];
  const missingController = missingControllerEvent(ingress, classes);
  if (missingController !== undefined) return [{ ingress, ...missingController }];
  if (servingClass(ingress, classes) !== undefined) return [];
  const wanted = requestedClass(ingress);
  const names = classes.map(({ metadata }) => metadata.name).sort();
  // The API server rejects a new Ingress whose field and annotation differ.
  const hasAnnotation = ingress.metadata.annotations?.[classAnnotation] !== undefined;
  const field = hasAnnotation
    ? `remove the annotation ${classAnnotation} and set ingressClassName`
    : 'set ingressClassName';
  const choose = `${field} to ${names.join(' or ') || 'the class of an ingress controller'}`;
  const isClassName = checkDns1123Subdomain(wanted ?? '').length === 0;
  const remedies = isClassName
    ? `${choose}, or create the class with the controller ${ingressControllerName}`
    : `or ${choose}`;
  const message =
    wanted === undefined
      ? `the Ingress has no class, and no IngressClass is the default; ${choose}`
      : `IngressClass ${wanted} does not exist; install its controller, ${remedies}`;
  return [{ ingress, reason: 'IngressClassNotFound', message }];
}

function closureProblems(ingress: Ingress, closures: Closures): readonly IngressProblem[] {
  const closure = closures.get(ingress.metadata.uid);
  if (closure === undefined) return [];
  const message = `${rejectionText(closure)}; it serves no requests until you change it`;
  return [{ ingress, reason: 'RejectedByProxy', message }];
}

function withClosures(ingresses: readonly Ingress[], closures: Closures): readonly Ingress[] {
  if (closures.size === 0) return ingresses;
  const ingressCounts = new Map<string, number>();
  for (const host of ingresses.flatMap(ruleHosts)) ingressCounts.set(host, (ingressCounts.get(host) ?? 0) + 1);
  return ingresses.map((ingress) => {
    const closure = closures.get(ingress.metadata.uid);
    return closure === undefined ? ingress : closedIngress(ingress, closure, (host) => ingressCounts.get(host) !== 1);
  });
}

/** The frontend that all Ingresses share. `service` is the proxy's, and `fallback` is the default certificate. */
export function planIngressFrontend(
  ingresses: readonly Ingress[],
  classes: readonly IngressClass[],
  view: ClusterView,
  ports: IngressPorts,
  service: Service | undefined,
  fallback: Certificate | undefined,
  closures: Closures,
): IngressFrontend {
  const served = ingresses.filter((ingress) => isServedIngress(ingress, classes));
  const { routes, certificates, clientCas, hostCiphers, streams, faults } = planIngresses(
    withClosures(served, closures),
    view,
    ports,
    publishedPairs(service, 80, 443).map(([http, https]) => ({ http, https })),
  );
  const all = [...(fallback === undefined ? [] : [fallback]), ...certificates];
  const https = {
    port: ports.https,
    certificates: all,
    clientCas,
    hostCiphers,
    ...(streams.length > 0 && { streams }),
  };
  const frontend: Frontend = {
    name: 'ingress',
    ports: [{ port: ports.http }, ...(all.length === 0 ? [] : [https])],
    wildcardLabels: 'one',
    kind: 'ingress',
    sections: [{ hostname: '', routes }],
  };
  return {
    frontend,
    served: served.filter(({ metadata }) => !closures.has(metadata.uid)),
    faults: [
      ...faults.filter(({ ingress }) => !closures.has(ingress.metadata.uid)),
      ...served.flatMap((ingress) => closureProblems(ingress, closures)),
      ...ingresses.flatMap((ingress) => classProblems(ingress, classes, service)),
    ],
  };
}
