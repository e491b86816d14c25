import { formatTime } from '../../../api/meta/time.ts';
import type { HTTPIngressPath, Ingress, IngressBackend } from '../../../generated/types/networking-v1.ts';
import { certificateOf } from '../cluster/certificates.ts';
import { isPattern, toPcre } from '../haproxy/patterns.ts';
import { protocolOf, tcpPortOf, type ClusterView } from '../cluster/cluster-view.ts';
import type { Action, Backend, Certificate, FrontendPort, Match, Route, Stream, Target } from '../model.ts';
import { readAnnotations, type IngressSettings } from './annotations.ts';
import { compareRoutes, coversHost } from '../haproxy/route-table.ts';
import type { IngressPorts } from './auth-annotations.ts';
import { IngressAccess, isAcmeChallenge } from './ingress-access.ts';

export interface IngressPlan {
  readonly routes: readonly Route[];
  readonly certificates: readonly Certificate[];
  readonly clientCas: NonNullable<FrontendPort['clientCas']>;
  /** Empty unless a host has TLS passthrough. */
  readonly streams: readonly Stream[];
  readonly faults: readonly IngressProblem[];
}

export interface IngressProblem {
  readonly ingress: Ingress;
  readonly reason: string;
  readonly message: string;
}

interface Rule {
  readonly hostname: string;
  readonly match: Match;
  readonly backend: IngressBackend;
  readonly position: number;
}

interface Planned extends Route {
  readonly canary: IngressSettings['canary'];
  /** The actions that control access. A canary also gets those of the route that it joins. */
  readonly guards: readonly Action[];
}

/** Sorts the default backend after all routes of rules. */
const defaultPosition = 1_000_000;
/** Sorts after every creation timestamp. */
const afterAll = '~';

/** Computes the routes, certificates and problems of all given Ingresses. */
export function planIngresses(ingresses: readonly Ingress[], view: ClusterView, ports: IngressPorts): IngressPlan {
  const access = new IngressAccess(ingresses, view, ports);
  const plans = ingresses.map((ingress) => new OneIngress(ingress, view, access));
  const routes = withCanaries(plans.flatMap((plan) => plan.routes));
  return {
    routes,
    certificates: plans.flatMap((plan) => plan.certificates),
    clientCas: access.clientCas,
    streams: streamsOf(
      plans.flatMap((plan) => plan.passedThrough),
      routes,
    ),
    faults: plans.flatMap(({ faults }) => faults),
  };
}

/** The oldest Ingress gets a host's connections. A wildcard leaves out the hosts that have their own rules. */
function streamsOf(passedThrough: readonly Route[], routes: readonly Route[]): readonly Stream[] {
  const streams = new Map<string, Stream>();
  for (const { hostname, targets } of passedThrough.toSorted(compareRoutes))
    if (!streams.has(hostname)) streams.set(hostname, { hostname, targets });
  if (streams.size === 0) return [];
  for (const { hostname } of routes)
    if (!streams.has(hostname) && passedThrough.some((row) => coversHost(row.hostname, hostname, 'one')))
      streams.set(hostname, { hostname, targets: 'http' });
  return [...streams.values(), { hostname: '', targets: 'http' }];
}

class OneIngress {
  readonly faults: IngressProblem[] = [];
  readonly certificates: readonly Certificate[];
  readonly routes: readonly Planned[];
  /** The routes whose hosts get TLS connections unchanged, with TCP backends. */
  readonly passedThrough: readonly Route[];
  readonly #access: IngressAccess;
  readonly #ingress: Ingress;
  readonly #view: ClusterView;
  readonly #settings: IngressSettings;
  constructor(ingress: Ingress, view: ClusterView, access: IngressAccess) {
    this.#access = access;
    this.#ingress = ingress;
    this.#view = view;
    this.#settings = readAnnotations(ingress.metadata.annotations);
    for (const message of this.#settings.faults) this.#note('UnsupportedAnnotation', message);
    this.certificates = this.#readCertificates();
    this.routes = this.#rules().map((rule) => this.#route(rule));
    this.passedThrough = this.#settings.passesTlsThrough ? this.#passThrough() : [];
  }

  /** As in ingress-nginx, a host's connections go to the backend of its path `/`. */
  #passThrough(): readonly Route[] {
    const { sourceChecks, canary } = this.#settings;
    const roots = this.routes.filter(
      ({ hostname, match }) => hostname !== '' && ['/', '^/'].includes(match.path.value),
    );
    const isWhole = canary === undefined && roots.length > 0;
    if (!isWhole)
      this.#note('UnsupportedAnnotation', 'ssl-passthrough needs a rule with a host and the path /, and no canary');
    return (isWhole ? roots : []).flatMap(({ hostname, order, guards, targets }) => {
      if (guards.length > sourceChecks.length) return [];
      const { service } = targets[0]?.backend ?? {};
      const backend: Backend = { protocol: 'tcp', ...(service !== undefined && { service }), actions: sourceChecks };
      return [{ hostname, order, match: { path: { kind: 'prefix', value: '/' } }, targets: [{ weight: 1, backend }] }];
    });
  }

  #note(reason: string, message: string): void {
    this.faults.push({ ingress: this.#ingress, reason, message });
  }

  #readCertificates(): readonly Certificate[] {
    const { namespace = '' } = this.#ingress.metadata;
    return (this.#ingress.spec.tls ?? []).flatMap(({ hosts = [], secretName }) => {
      if (secretName === undefined || secretName === '') return [];
      const found = certificateOf(this.#view, namespace, secretName);
      if ('value' in found) return [{ pem: found.value, hosts }];
      this.#note('InvalidCertificate', `${found.fault}; clients get a self-signed certificate`);
      return [];
    });
  }

  #rules(): readonly Rule[] {
    const { rules = [], defaultBackend } = this.#ingress.spec;
    const found = rules.flatMap(({ host = '', http }, at) =>
      (http?.paths ?? []).flatMap((row, index) => {
        const match = this.#match(row);
        if (match === undefined) return [];
        return [host, ...this.#settings.hostAliases].map((hostname) => ({
          hostname,
          match,
          backend: row.backend,
          position: at * 1000 + index,
        }));
      }),
    );
    if (defaultBackend === undefined) return found;
    const match: Match = { path: { kind: 'prefix', value: '/' } };
    const hosts = new Set(['', ...rules.map(({ host = '' }) => host)]);
    return [
      ...found,
      ...[...hosts].map((hostname) => ({ hostname, match, backend: defaultBackend, position: defaultPosition })),
    ];
  }

  #match({ path = '/', pathType }: HTTPIngressPath): Match | undefined {
    if (pathType === 'Exact') return { path: { kind: 'exact', value: path } };
    if (!this.#settings.regex) return { path: { kind: 'prefix', value: path } };
    if (!isPattern(path)) {
      this.#note('InvalidPath', `path "${path}" is not a regular expression; it is left out`);
      return undefined;
    }
    return { path: { kind: 'regex', value: `^${toPcre(path)}`, ignoreCase: true } };
  }

  #route({ hostname, match, backend, position }: Rule): Planned {
    const { creationTimestamp, namespace = '', name = '' } = this.#ingress.metadata;
    const { sourceChecks, actions, headerActions, canary } = this.#settings;
    const { connection, request } = this.#authentication(hostname, match);
    const guards = [...sourceChecks, ...connection, ...request];
    const first = [...this.#redirectToHttps(hostname, connection), ...sourceChecks, ...connection];
    return {
      hostname,
      match,
      targets: [this.#target(backend, [...first, ...actions, ...request, ...headerActions, ...this.#rewrite(match)])],
      order: [position === defaultPosition ? afterAll : timeText(creationTimestamp), `${namespace}/${name}`, position],
      ...(guards.length > 0 && { isGuarded: true }),
      canary,
      guards,
    };
  }

  #authentication(hostname: string, { path }: Match): Readonly<Record<'connection' | 'request', readonly Action[]>> {
    const found = this.#access.of(this.#ingress, hostname, isAcmeChallenge(path.value));
    const { clientCertificate, requests = [] } = 'value' in found ? found.value : {};
    const connection = clientCertificate === undefined ? [] : [clientCertificate];
    const isUnreadable = this.#settings.passesTlsThrough && connection.length + requests.length > 0;
    if ('value' in found && !isUnreadable) return { connection, request: requests };
    const problem = 'fault' in found ? found.fault : 'ssl-passthrough cannot be combined with authentication';
    this.#note('InvalidAuthentication', `${problem}; requests are denied`);
    return {
      connection: [{ kind: 'answer', status: 503, text: 'the authentication of this Ingress is invalid' }],
      request: [],
    };
  }

  #target({ service, resource }: IngressBackend, actions: readonly Action[]): Target {
    const { protocol, serverTimeoutMs, connectTimeoutMs, stickyCookie } = this.#settings;
    const unavailable = (reason: string, message: string): Target => {
      this.#note(reason, message);
      return { weight: 1, backend: { actions: [{ kind: 'answer', status: 503, text: 'service unavailable' }] } };
    };
    if (service === undefined)
      return unavailable(
        'UnsupportedBackend',
        `${resource?.kind ?? 'a backend without a service'} cannot be a backend`,
      );
    const { namespace = '' } = this.#ingress.metadata;
    const found = this.#view.service(namespace, service.name);
    if (found === undefined)
      return unavailable('ServiceNotFound', `Service ${namespace}/${service.name} does not exist`);
    if (found.spec.type === 'ExternalName')
      return unavailable('UnsupportedBackend', `Service ${namespace}/${service.name} is an ExternalName`);
    const { name, number } = service.port ?? {};
    const port =
      name === undefined || name === '' ? tcpPortOf(found, number) : found.spec.ports?.find((row) => row.name === name);
    if (port === undefined)
      return unavailable('PortNotFound', `Service ${namespace}/${service.name} has no port ${name ?? number ?? ''}`);
    const backend: Backend = {
      service: { namespace, name: service.name, port: port.port },
      protocol: protocol ?? protocolOf(port),
      actions,
      ...(serverTimeoutMs !== undefined && { serverTimeoutMs }),
      ...(connectTimeoutMs !== undefined && { connectTimeoutMs }),
      ...(stickyCookie !== undefined && { stickyCookie }),
    };
    return { weight: 1, backend };
  }

  #redirectToHttps(hostname: string, checks: readonly Action[]): readonly Action[] {
    const hasCertificate =
      this.#settings.passesTlsThrough ||
      checks.some(({ kind }) => kind === 'client-certificate') ||
      (this.#ingress.spec.tls ?? []).some(({ hosts = [] }) => hosts.length === 0 || hosts.includes(hostname));
    return (this.#settings.redirectToHttps ?? hasCertificate) ? [{ kind: 'require-https', status: 308 }] : [];
  }

  /** As in nginx, the target replaces the whole path, and $1 is the first capture group of the rule's path. */
  #rewrite({ path }: Match): readonly Action[] {
    const { rewriteTarget } = this.#settings;
    if (rewriteTarget === undefined || rewriteTarget === '') return [];
    if (path.kind !== 'regex') return [{ kind: 'set-path', value: rewriteTarget }];
    const value = rewriteTarget.replace(/\$(\d)/g, '\\$1');
    return [{ kind: 'replace-path', pattern: `(?i)${path.value}`, value }];
  }
}

function timeText(time: Ingress['metadata']['creationTimestamp']): string {
  return typeof time === 'string' ? time : formatTime(0);
}

/** Gives a canary the guards of the route that it joins, in place of its own of the same kinds. */
function guarded({ targets }: Planned, guards: readonly Action[]): readonly Target[] {
  if (guards.length === 0) return targets;
  return targets.map(({ weight, backend }) => {
    const own = (backend.actions ?? []).filter(({ kind }) => !guards.some((guard) => guard.kind === kind));
    const before = own.filter(({ kind }) => kind === 'require-https' || kind === 'allow-origins');
    return {
      weight,
      backend: { ...backend, actions: [...before, ...guards, ...own.filter((row) => !before.includes(row))] },
    };
  });
}

/** Adds canaries as weighted targets to the routes of other Ingresses with the same host and path. */
function withCanaries(planned: readonly Planned[]): readonly Route[] {
  const canaries = planned.filter(({ canary }) => canary !== undefined);
  const plain = planned.filter(({ canary }) => canary === undefined);
  const isSame = (a: Route, b: Route): boolean =>
    a.hostname === b.hostname && JSON.stringify(a.match) === JSON.stringify(b.match);
  return [
    ...plain.map(({ canary: _, guards, ...route }) => {
      const found = canaries.find((row) => isSame(row, route));
      if (found?.canary === undefined || found.canary.weight === 0) return route;
      const { weight } = found.canary;
      return {
        ...route,
        targets: [
          ...guarded(found, guards).map((target) => ({ ...target, weight })),
          ...(weight >= 100 ? [] : route.targets.map((target) => ({ ...target, weight: 100 - weight }))),
        ],
      };
    }),
    ...canaries.flatMap((own) => {
      const { canary, guards: _, ...route } = own;
      const stable = plain.find((row) => isSame(row, route));
      if (canary?.header === undefined || stable === undefined) return [];
      const { header: name, value } = canary;
      const under = (text: string, targets: readonly Target[]): Route => ({
        ...route,
        targets,
        match: { ...route.match, headers: [{ kind: 'exact', name, value: text }] },
      });
      const targets = guarded(own, stable.guards);
      return value === undefined ? [under('always', targets), under('never', stable.targets)] : [under(value, targets)];
    }),
  ];
}
