import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { checkDns1123Subdomain } from '../../../api/names.ts';
import { sameJson } from '../../../base/same-json.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import type { Resolved } from '../cluster/certificates.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { FrontendPort } from '../model.ts';
import { readAuthentication, type Authentication, type IngressPorts } from './auth-annotations.ts';
import { aliasesByHost } from './locations.ts';

/** A CA fetches these over plain HTTP, from an Ingress that cert-manager creates for the same host. */
export const isAcmeChallenge = (path: string): boolean => path.startsWith('/.well-known/acme-challenge');

const nameOf = ({ metadata }: Ingress): string => `${metadata.namespace ?? ''}/${metadata.name ?? ''}`;
const ageOf = (ingress: Ingress): string => `${String(ingress.metadata.creationTimestamp)} ${nameOf(ingress)}`;

export function oldestFirst(ingresses: readonly Ingress[]): readonly Ingress[] {
  return ingresses.toSorted((a, b) => (ageOf(a) < ageOf(b) ? -1 : 1));
}

/**
 * The authentication of all Ingresses. Client certificates are requested during the TLS handshake, so they apply to a
 * whole host: the oldest Ingress with `auth-tls-secret` decides for the others.
 */
export class IngressAccess {
  readonly #own = new Map<Ingress, Resolved<Authentication>>();
  readonly #owners = new Map<string, Ingress>();
  constructor(ingresses: readonly Ingress[], view: ClusterView, ports: IngressPorts) {
    const aliases = aliasesByHost(ingresses);
    for (const ingress of ingresses) this.#own.set(ingress, readAuthentication(ingress, view, ports));
    const verifying = [...this.#own].filter(([{ metadata }, own]) =>
      'fault' in own
        ? metadata.annotations?.[`${annotationPrefix}auth-tls-secret`] !== undefined
        : own.value.clientCertificate !== undefined,
    );
    for (const ingress of oldestFirst(verifying.map(([row]) => row))) {
      const hosts = (ingress.spec.rules ?? []).map(({ host = '' }) => host);
      for (const host of [...hosts, ...hosts.flatMap((name) => aliases.get(name) ?? [])])
        if (!this.#owners.has(host) && checkDns1123Subdomain(host.replace(/^\*\./, '')).length === 0)
          this.#owners.set(host, ingress);
    }
  }

  get clientCas(): NonNullable<FrontendPort['clientCas']> {
    return [...this.#owners].flatMap(([hostname, ingress]) => {
      const own = this.#ownOf(ingress);
      const ca = 'value' in own ? own.value.clientCertificate?.ca : undefined;
      return ca === undefined ? [] : [{ hostname, ca }];
    });
  }

  /** `isExempt`: the route does not get the client certificate check of another Ingress. */
  of(ingress: Ingress, hostname: string, isExempt: boolean): Resolved<Authentication> {
    const [own, owner] = [this.#ownOf(ingress), this.#owners.get(hostname)];
    if ('fault' in own || owner === ingress) return own;
    const { clientCertificate, requests } = own.value;
    if (owner === undefined)
      return clientCertificate === undefined ? own : { fault: `auth-tls-secret needs a host name, not "${hostname}"` };
    if (isExempt && clientCertificate === undefined) return own;
    const decided = this.#ownOf(owner);
    const source = `Ingress ${nameOf(owner)}, which verifies the clients of ${hostname},`;
    if ('fault' in decided) return { fault: `${source} is invalid` };
    if (clientCertificate === undefined)
      return { value: { clientCertificate: decided.value.clientCertificate, requests } };
    return sameJson(clientCertificate.ca, decided.value.clientCertificate?.ca)
      ? own
      : { fault: `${source} has another CA` };
  }

  #ownOf(ingress: Ingress): Resolved<Authentication> {
    return this.#own.get(ingress) ?? { fault: 'the Ingress is unknown' };
  }
}
