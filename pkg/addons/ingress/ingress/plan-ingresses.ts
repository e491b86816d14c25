import type { Ingress } from '../../../generated/types/networking-v1.ts';
import { certificateOf } from '../cluster/certificates.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { coversHost } from '../haproxy/route-table.ts';
import type { Certificate, FrontendPort, HttpsPorts, Route, Stream, Template } from '../model.ts';
import { admissionProblems } from './nginx-admission.ts';
import { readAnnotations } from './annotations.ts';
import type { IngressPorts } from './auth-annotations.ts';
import { classDifference } from './class-differences.ts';
import { hostRoutes, respondingRoute, type UnorderedRoute } from './host-routes.ts';
import { IngressAccess, oldestFirst } from './ingress-access.ts';
import { aliasesByHost, ruleHosts, rulesOf, type IngressPath } from './locations.ts';
import { ruleBackend, type RuleContext } from './rule-backend.ts';

export interface IngressPlan {
  readonly routes: readonly Route[];
  readonly certificates: readonly Certificate[];
  readonly clientCas: NonNullable<FrontendPort['clientCas']>;
  readonly hostCiphers: NonNullable<FrontendPort['hostCiphers']>;
  /** Empty unless a host has TLS passthrough. */
  readonly streams: readonly Stream[];
  readonly faults: readonly IngressProblem[];
}

export interface IngressProblem {
  readonly ingress: Ingress;
  readonly reason: string;
  readonly message: string;
}

/** Computes the routes, certificates and problems of all given Ingresses. */
export function planIngresses(
  unsorted: readonly Ingress[],
  view: ClusterView,
  ports: IngressPorts,
  httpsPorts: HttpsPorts,
): IngressPlan {
  const ingresses = oldestFirst(unsorted);
  const faults = ingresses.flatMap(annotationProblems);
  const hostnames = new Set(ingresses.flatMap(ruleHosts));
  const aliases = aliasesByHost(ingresses);
  const rules = ingresses.flatMap((ingress) => rulesOf(ingress, aliases));
  const rulesByHost = new Map<string, IngressPath[]>();
  for (const rule of rules) rulesByHost.set(rule.hostname, [...(rulesByHost.get(rule.hostname) ?? []), rule]);
  const context: RuleContext = {
    view,
    access: new IngressAccess(ingresses, view, ports),
    httpsPorts,
    hasCertificate: (rule) => hasCertificate(rule, rulesByHost.get(rule.hostname) ?? []),
    snippetOwner: (hostname) => oldestWith('server-snippet', rulesByHost.get(hostname) ?? []),
    report: ({ ingress }, problem) => faults.push({ ingress, ...problem }),
  };
  const routes = [
    ...[...rulesByHost].flatMap(([hostname, hostRules]) => hostRoutes(hostname, hostRules, context)),
    ...ingresses.flatMap((ingress) => wwwRoutes(ingress, hostnames)),
  ].map((route, position): Route => ({ ...route, order: ['', '', position] }));
  return {
    routes,
    certificates: ingresses.flatMap((ingress) => certificatesOf(ingress, context)),
    clientCas: context.access.clientCas,
    hostCiphers: [...rulesByHost].flatMap(([hostname, hostRules]) => {
      const owner = oldestWith('ssl-ciphers', hostRules);
      const ciphers = owner && readAnnotations(owner).ciphers;
      return ciphers === undefined || hostname === '' ? [] : [{ hostname, ciphers }];
    }),
    streams: streamsOf(
      ingresses.flatMap((ingress) => passedThrough(ingress, rules, context)),
      routes,
    ),
    faults,
  };
}

/** Returns the Ingress that decides about an annotation for a whole host. */
function oldestWith(annotation: string, hostRules: readonly IngressPath[]): Ingress | undefined {
  return hostRules.find(({ ingress }) => {
    const { values, canary } = readAnnotations(ingress);
    return values.has(annotation) && canary === undefined;
  })?.ingress;
}

function annotationProblems(ingress: Ingress): IngressProblem[] {
  const { warnings, rejection, canary } = readAnnotations(ingress);
  if (rejection === undefined) {
    const difference = classDifference(ingress);
    return [
      ...warnings.map((message) => ({ ingress, reason: 'IgnoredAnnotation', message })),
      ...admissionProblems(ingress),
      ...(difference === undefined ? [] : [{ ingress, ...difference }]),
    ];
  }
  const result = canary === undefined ? 'requests get status 503' : 'the canary gets no requests';
  return [
    { ingress, reason: 'UnsupportedAnnotation', message: `${rejection}; ${result} until you remove or change it` },
  ];
}

/** For ingress-nginx, any `tls` section in any Ingress of the host counts, even one for other hosts. */
function hasCertificate({ ingress, hostname }: IngressPath, hostRules: readonly IngressPath[]): boolean {
  if (readAnnotations(ingress).isNginx) {
    return hostname !== '' && hostRules.some((rule) => (rule.ingress.spec.tls ?? []).length > 0);
  }
  return (ingress.spec.tls ?? []).some(
    ({ hosts = [] }) => hosts.length === 0 || hosts.some((host) => coversHost(host, hostname, 'one')),
  );
}

function certificatesOf(ingress: Ingress, { view, report }: RuleContext): readonly Certificate[] {
  return (ingress.spec.tls ?? []).flatMap(({ hosts = [], secretName }) => {
    if (!secretName) return [];
    const certificate = certificateOf(view, ingress.metadata.namespace ?? '', secretName);
    if ('value' in certificate) return [{ pem: certificate.value, hosts }];
    const message = `${certificate.fault}; clients get the default certificate`;
    report({ ingress }, { reason: 'InvalidCertificate', message });
    return [];
  });
}

/** Redirects from the same host with or without `www.`, unless that has rules. */
function wwwRoutes(ingress: Ingress, takenHosts: ReadonlySet<string>): readonly UnorderedRoute[] {
  if (!readAnnotations(ingress).redirectsWww) return [];
  return ruleHosts(ingress).flatMap((host) => {
    const other = host.startsWith('www.') ? host.slice('www.'.length) : `www.${host}`;
    if (host === '' || host.startsWith('*') || takenHosts.has(other)) return [];
    const location: Template = [
      { variable: 'scheme' },
      `://${host}`,
      { variable: 'portSuffix' },
      { variable: 'trimmedUri' },
    ];
    return [respondingRoute(other, { kind: 'prefix', value: '/' }, { kind: 'redirect-to', status: 308, location })];
  });
}

/** As in ingress-nginx, a host's TLS connections go to the backend of its path `/`. */
function passedThrough(ingress: Ingress, rules: readonly IngressPath[], context: RuleContext): readonly Stream[] {
  const { passesTlsThrough, sourceChecks, canary } = readAnnotations(ingress);
  if (!passesTlsThrough) return [];
  const ownRules = rules.filter((rule) => rule.ingress === ingress && rule.backend !== undefined);
  const roots = ownRules.filter((rule) => rule.hostname !== '' && rule.path === '/');
  if (canary !== undefined || roots.length === 0) {
    const message = 'ssl-passthrough needs a rule with a host and the path /, and no canary';
    context.report({ ingress }, { reason: 'UnsupportedAnnotation', message });
    return [];
  }
  return roots.flatMap((rule) => {
    const { service, external } = ruleBackend(rule, rule, context);
    if (service === undefined && external === undefined) return [];
    const backend = { protocol: 'tcp', service, external, actions: sourceChecks } as const;
    return [{ hostname: rule.hostname, targets: [{ weight: 1, backend }] }];
  });
}

/** The first stream of a host gets its connections. A wildcard leaves out the hosts that have their own rules. */
function streamsOf(candidates: readonly Stream[], routes: readonly Route[]): readonly Stream[] {
  if (candidates.length === 0) return [];
  const streams = new Map(candidates.toReversed().map((stream) => [stream.hostname, stream]));
  for (const { hostname } of routes) {
    if (!streams.has(hostname) && candidates.some((stream) => coversHost(stream.hostname, hostname, 'one'))) {
      streams.set(hostname, { hostname, targets: 'http' });
    }
  }
  return [...streams.values(), { hostname: '', targets: 'http' }];
}
