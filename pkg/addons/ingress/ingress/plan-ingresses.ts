import { formatTime } from '../../../api/meta/time.ts';
import type { HTTPIngressPath, Ingress, IngressBackend } from '../../../generated/types/networking-v1.ts';
import { certificateOf } from '../cluster/certificates.ts';
import { isPattern, toPcre } from '../haproxy/patterns.ts';
import { protocolOf, type ClusterView } from '../cluster/cluster-view.ts';
import type { Action, Backend, Certificate, Match, Route, Target } from '../model.ts';
import { readAnnotations, type IngressSettings } from './annotations.ts';

export interface IngressPlan {
  readonly routes: readonly Route[];
  readonly certificates: readonly Certificate[];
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
}

/** Sorts the default backend after all routes of rules. */
const defaultPosition = 1_000_000;
/** Sorts after every creation timestamp. */
const afterAll = '~';

/** Computes the routes, certificates and problems of all given Ingresses. */
export function planIngresses(ingresses: readonly Ingress[], view: ClusterView): IngressPlan {
  const plans = ingresses.map((ingress) => new OneIngress(ingress, view));
  return {
    routes: withCanaries(plans.flatMap((plan) => plan.routes)),
    certificates: plans.flatMap((plan) => plan.certificates),
    faults: plans.flatMap(({ faults }) => faults),
  };
}

class OneIngress {
  readonly faults: IngressProblem[] = [];
  readonly certificates: readonly Certificate[];
  readonly routes: readonly Planned[];
  readonly #ingress: Ingress;
  readonly #view: ClusterView;
  readonly #settings: IngressSettings;
  constructor(ingress: Ingress, view: ClusterView) {
    this.#ingress = ingress;
    this.#view = view;
    this.#settings = readAnnotations(ingress.metadata.annotations);
    for (const message of this.#settings.faults) this.#note('UnsupportedAnnotation', message);
    this.certificates = this.#readCertificates();
    this.routes = this.#rules().flatMap((rule) => this.#route(rule));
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

  #route({ hostname, match, backend, position }: Rule): readonly Planned[] {
    const { creationTimestamp, namespace = '', name = '' } = this.#ingress.metadata;
    return [
      {
        hostname,
        match,
        targets: [this.#target(hostname, match, backend)],
        order: [
          position === defaultPosition ? afterAll : timeText(creationTimestamp),
          `${namespace}/${name}`,
          position,
        ],
        canary: this.#settings.canary,
      },
    ];
  }

  #target(hostname: string, match: Match, { service, resource }: IngressBackend): Target {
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
    const port = found.spec.ports?.find((row) =>
      name === undefined || name === '' ? row.port === number : row.name === name,
    );
    if (port === undefined)
      return unavailable('PortNotFound', `Service ${namespace}/${service.name} has no port ${name ?? number ?? ''}`);
    const backend: Backend = {
      service: { namespace, name: service.name, port: port.port },
      protocol: protocol ?? protocolOf(port),
      actions: [...this.#redirectToHttps(hostname), ...this.#settings.actions, ...this.#rewrite(match)],
      ...(serverTimeoutMs !== undefined && { serverTimeoutMs }),
      ...(connectTimeoutMs !== undefined && { connectTimeoutMs }),
      ...(stickyCookie !== undefined && { stickyCookie }),
    };
    return { weight: 1, backend };
  }

  #redirectToHttps(hostname: string): readonly Action[] {
    const hasCertificate = (this.#ingress.spec.tls ?? []).some(
      ({ hosts = [] }) => hosts.length === 0 || hosts.includes(hostname),
    );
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

/** Adds canaries as weighted targets to the routes of other Ingresses with the same host and path. */
function withCanaries(planned: readonly Planned[]): readonly Route[] {
  const canaries = planned.filter(({ canary }) => canary !== undefined);
  const plain = planned.filter(({ canary }) => canary === undefined);
  const isSame = (a: Route, b: Route): boolean =>
    a.hostname === b.hostname && JSON.stringify(a.match) === JSON.stringify(b.match);
  return [
    ...plain.map(({ canary: _, ...route }) => {
      const found = canaries.find((row) => isSame(row, route));
      if (found?.canary === undefined || found.canary.weight === 0) return route;
      const { weight } = found.canary;
      return {
        ...route,
        targets: [
          ...found.targets.map((target) => ({ ...target, weight })),
          ...(weight >= 100 ? [] : route.targets.map((target) => ({ ...target, weight: 100 - weight }))),
        ],
      };
    }),
    ...canaries.flatMap(({ canary, ...route }) => {
      const stable = plain.find((row) => isSame(row, route));
      if (canary?.header === undefined || stable === undefined) return [];
      const { header: name, value } = canary;
      const under = (text: string, { targets }: Route): Route => ({
        ...route,
        targets,
        match: { ...route.match, headers: [{ kind: 'exact', name, value: text }] },
      });
      return value === undefined ? [under('always', route), under('never', stable)] : [under(value, route)];
    }),
  ];
}
