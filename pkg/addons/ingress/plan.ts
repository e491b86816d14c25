import {
  classAnnotation,
  ingressControllerName,
  isServedIngress,
  requestedClass,
  servingClass,
} from '../../api/ingress-classes.ts';
import { checkDns1123Subdomain } from '../../api/names.ts';
import { sameJson } from '../../base/same-json.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Ingress, IngressClass } from '../../generated/types/networking-v1.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import { httpsPortsOf } from './cluster/https-ports.ts';
import { ingressAddresses } from './cluster/write-status.ts';
import { planIngresses, type IngressProblem } from './ingress/plan-ingresses.ts';
import type { Certificate, Frontend } from './model.ts';
import type { IngressPorts } from './ingress/auth-annotations.ts';

export interface IngressFrontend {
  readonly frontend: Frontend;
  readonly served: readonly Ingress[];
  readonly faults: readonly IngressProblem[];
}

/** A foreign address shows that another controller serves the Ingress, whatever its class. */
function classProblems(
  ingress: Ingress,
  classes: readonly IngressClass[],
  service: Service | undefined,
): readonly IngressProblem[] {
  if (servingClass(ingress, classes) !== undefined) return [];
  const addresses = ingress.status?.loadBalancer?.ingress ?? [];
  if (addresses.length > 0 && !sameJson(addresses, ingressAddresses(service))) return [];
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

/** The frontend that all Ingresses share. `service` is the proxy's, and `fallback` is the default certificate. */
export function planIngressFrontend(
  ingresses: readonly Ingress[],
  classes: readonly IngressClass[],
  view: ClusterView,
  ports: IngressPorts,
  service: Service | undefined,
  fallback: Certificate | undefined,
): IngressFrontend {
  const served = ingresses.filter((ingress) => isServedIngress(ingress, classes));
  const { routes, certificates, clientCas, hostCiphers, streams, faults } = planIngresses(
    served,
    view,
    ports,
    httpsPortsOf(service),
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
  return { frontend, served, faults: [...faults, ...ingresses.flatMap((row) => classProblems(row, classes, service))] };
}
