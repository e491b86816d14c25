/** The `auth-*` annotations of ingress-nginx. Whatever is wrong with one of them closes the Ingress. */
import { annotationPrefix, authAnnotationsOf, rejectedAuthAnnotation } from '../../../api/ingress-auth.ts';
import { parseSnippet } from '../../../api/nginx-snippets.ts';
import type { Secret } from '../../../generated/types/core-v1.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import { clientCaOf, type Resolved } from '../cluster/certificates.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import { authHeader } from '../haproxy/lua-script.ts';
import { isPattern, toPcre } from '../haproxy/patterns.ts';
import type { Backend, BasicAuth, ClientCertificateAuth, ExternalAuth, Template } from '../model.ts';
import { InvalidAnnotation, localName, validTemplate } from './annotation-values.ts';
import { usersOf } from './password-file.ts';
import { isServerAddress } from './service-backend.ts';
import { parseUrlTemplate, parseValueTemplate } from './templates.ts';

export interface IngressPorts {
  readonly http: number;
  readonly https: number;
}

export interface Authentication {
  readonly clientCertificate: ClientCertificateAuth | undefined;
  readonly requests: readonly (BasicAuth | ExternalAuth)[];
}

const framingHeaders = ['host', 'connection', 'content-length', 'transfer-encoding', 'upgrade'];
const secondsByUnit: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600, d: 86_400 };
const serviceHost = /^([^.]+)\.([^.]+)\.svc(?:\.cluster\.local\.?)?$/;

/** Returns the `NAMESPACE/NAME` of the Secrets that an Ingress's authentication needs. */
export function authSecretsOf({ metadata: { namespace = '', annotations = {} } }: Ingress): readonly string[] {
  return ['auth-secret', 'auth-tls-secret'].flatMap((annotation) => {
    const name = localName(annotations[annotationPrefix + annotation]?.trim() ?? '', namespace);
    return name === undefined ? [] : [`${namespace}/${name}`];
  });
}

export function readAuthentication(ingress: Ingress, view: ClusterView, ports: IngressPorts): Resolved<Authentication> {
  try {
    return { value: new AuthReader(ingress, view, ports).read() };
  } catch (err) {
    if (!(err instanceof InvalidAnnotation)) throw err;
    return { fault: err.message };
  }
}

class AuthReader {
  readonly #values: ReadonlyMap<string, string>;
  readonly #namespace: string;
  readonly #view: ClusterView;
  readonly #ports: IngressPorts;
  constructor({ metadata: { namespace = '', annotations = {} } }: Ingress, view: ClusterView, ports: IngressPorts) {
    this.#values = authAnnotationsOf(annotations);
    this.#namespace = namespace;
    this.#view = view;
    this.#ports = ports;
  }

  read(): Authentication {
    const rejected = rejectedAuthAnnotation(this.#values);
    if (rejected !== undefined) throw new InvalidAnnotation(...rejected);
    return {
      clientCertificate: this.#values.has('auth-tls-secret') ? this.#clientCertificate() : undefined,
      requests: [
        ...(this.#values.has('auth-type') ? [this.#basic()] : []),
        ...(this.#values.has('auth-url') ? [this.#external()] : []),
      ],
    };
  }

  /** Charts render unset values as empty strings. */
  #text(name: string): string | undefined {
    return this.#values.get(name) || undefined;
  }

  /** The first choice is the default. */
  #oneOf<T extends string>(name: string, choices: readonly [T, ...T[]]): T {
    const text = this.#text(name)?.toLowerCase();
    const found = text === undefined ? choices[0] : choices.find((choice) => choice.toLowerCase() === text);
    if (found === undefined) throw new InvalidAnnotation(name, `only ${choices.join(', ')} can be used`);
    return found;
  }

  #matching(name: string, pattern: RegExp, expected: string): string | undefined {
    const text = this.#text(name);
    if (text !== undefined && !pattern.test(text)) throw new InvalidAnnotation(name, `it must be ${expected}`);
    return text;
  }

  #template(name: string, text: string): Template {
    return validTemplate(name, parseUrlTemplate(text));
  }

  #fromSecret<T>(annotation: string, read: (secret: Secret) => Resolved<T>): T {
    const namespace = this.#namespace;
    const name = localName(this.#text(annotation) ?? '', namespace);
    if (name === undefined) throw new InvalidAnnotation(annotation, `it must name a Secret in namespace ${namespace}`);
    const secret = this.#view.secret(namespace, name);
    const found = secret === undefined ? { fault: 'it does not exist' } : read(secret);
    if ('fault' in found) throw new InvalidAnnotation(annotation, `Secret ${namespace}/${name}: ${found.fault}`);
    return found.value;
  }

  #basic(): BasicAuth {
    this.#oneOf('auth-type', ['basic']);
    const type = this.#oneOf('auth-secret-type', ['auth-file', 'auth-map']);
    return {
      kind: 'basic-auth',
      realm: this.#matching('auth-realm', /^\P{Cc}{1,256}$/u, 'one line of at most 256 characters') ?? '',
      users: this.#fromSecret('auth-secret', (secret) => usersOf(secret, type)),
    };
  }

  #external(): ExternalAuth {
    const url = /^(https?|\$scheme):\/\/([^/?#@]+?)(?::(\d{1,5}))?([/?][^#]*|\$request_uri)?$/.exec(
      this.#text('auth-url') ?? '',
    );
    const [, scheme, host = '', port, path = '/'] = url ?? [];
    if (scheme === undefined || (port !== undefined && (Number(port) < 1 || Number(port) > 65_535)))
      throw new InvalidAnnotation('auth-url', 'it must be an http or https URL without credentials');
    const names = this.#matching('auth-response-headers', /^[\w, -]{1,2048}$/, 'a list of header names') ?? '';
    const responseHeaders = names.toLowerCase().match(/[\w-]+/g) ?? [];
    const framing = responseHeaders.find((name) => framingHeaders.includes(name.replaceAll('_', '-')));
    if (framing !== undefined) throw new InvalidAnnotation('auth-response-headers', `${framing} cannot be passed on`);
    return {
      kind: 'external-auth',
      backend: this.#backend(scheme, host.toLowerCase(), port === undefined ? undefined : Number(port)),
      host: this.#template('auth-url', port === undefined ? host : `${host}:${port}`),
      path: this.#template('auth-url', path.startsWith('?') ? `/${path}` : path),
      method: this.#oneOf('auth-method', ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']),
      redirect: this.#template('auth-request-redirect', this.#text('auth-request-redirect') ?? '$request_uri'),
      responseHeaders,
      signIn: this.#signIn(),
      alwaysSetsCookies: this.#oneOf('auth-always-set-cookie', ['false', 'true']) === 'true',
      requestHeaders: this.#requestHeaders(),
      cache: this.#cache(),
    };
  }

  #requestHeaders(): ExternalAuth['requestHeaders'] {
    return parseSnippet(this.#text('auth-snippet')).map(({ args }) => {
      const name = args[0]?.toLowerCase() ?? '';
      if (args.length !== 2 || !/^[a-z][a-z\d-]*$/.test(name) || [...framingHeaders, authHeader].includes(name)) {
        throw new InvalidAnnotation('auth-snippet', `the header "${name}" cannot be set`);
      }
      return [name, validTemplate('auth-snippet', parseValueTemplate(args[1] ?? ''))];
    });
  }

  /** Each entry of the durations is a list of statuses and a time, such as `200 202 5m`. */
  #cache(): ExternalAuth['cache'] {
    const key = this.#text('auth-cache-key');
    if (key === undefined) return undefined;
    const entries = (this.#text('auth-cache-duration') ?? '200 202 401 5m').split(',').filter((entry) => entry.trim());
    const durations = entries.flatMap((entry) => {
      const [, statuses, count, unit = ''] = /^((?:(?:\d{3}|any) +)*)(\d{1,6})([smhd])$/.exec(entry.trim()) ?? [];
      if (statuses === undefined) throw new InvalidAnnotation('auth-cache-duration', 'it must be like "200 202 5m"');
      const seconds = Number(count) * (secondsByUnit[unit] ?? 1);
      return (statuses.match(/\w+/g) ?? ['200', '301', '302']).map((status) => [status, seconds] as const);
    });
    return {
      key: validTemplate('auth-cache-key', parseValueTemplate(key)),
      secondsByStatus: Object.fromEntries(durations),
    };
  }

  /** The request's own host and `*.localhost` are this proxy. A client can thus never choose the server. */
  #backend(scheme: string, host: string, given: number | undefined): Backend {
    const protocol = scheme === 'http' ? 'http' : 'https';
    if (/^\$(?:host|http_host|best_http_host)$|^[a-z0-9.-]+\.localhost$/.test(host))
      return { protocol, external: { address: '127.0.0.1', port: this.#ports[protocol] } };
    if (scheme === '$scheme') throw new InvalidAnnotation('auth-url', '$scheme can be used only with $host');
    const port = given ?? (protocol === 'http' ? 80 : 443);
    const [, name, namespace = ''] = serviceHost.exec(host) ?? [];
    const service = name === undefined ? undefined : this.#view.service(namespace, name);
    if (name !== undefined && service?.spec.type !== 'ExternalName') {
      if (service?.spec.ports?.some((row) => row.port === port) !== true)
        throw new InvalidAnnotation('auth-url', `Service ${namespace}/${name} with port ${port} does not exist`);
      return { protocol, service: { namespace, name, port } };
    }
    const address = (service?.spec.externalName ?? host).replace(/^\[(.*)\]$/, '$1').replace(/\.$/, '');
    if (!isServerAddress(address))
      throw new InvalidAnnotation(
        'auth-url',
        'its host must be $host, SERVICE.NAMESPACE.svc, a full DNS name or an IP',
      );
    return { protocol, external: { address, port } };
  }

  /** Adds the original URL as a parameter, unless the annotation has that parameter. */
  #signIn(): Template | undefined {
    const url = this.#text('auth-signin');
    if (url === undefined) return undefined;
    const name = this.#matching('auth-signin-redirect-param', /^[\w-]{1,64}$/, 'a parameter name') ?? 'rd';
    const original = `${url.includes('?') ? '&' : '?'}${name}=$scheme://$http_host$escaped_request_uri`;
    return this.#template('auth-signin', new RegExp(`[?&]${name}=`).test(url) ? url : url + original);
  }

  #clientCertificate(): ClientCertificateAuth | undefined {
    const mode = this.#oneOf('auth-tls-verify-client', ['on', 'optional', 'optional_no_ca', 'off']);
    const [subject, errorPage] = [
      this.#matching('auth-tls-match-cn', /^CN=\P{Cc}{1,1024}$/u, 'CN= and a pattern'),
      this.#text('auth-tls-error-page'),
    ];
    if (subject !== undefined && (mode === 'off' || !isPattern(subject)))
      throw new InvalidAnnotation(
        'auth-tls-match-cn',
        'it must be a regular expression, and needs client verification',
      );
    if (mode === 'off') return undefined;
    return {
      kind: 'client-certificate',
      mode,
      ca: this.#fromSecret('auth-tls-secret', clientCaOf),
      depth: Number(this.#matching('auth-tls-verify-depth', /^\d{1,3}$/, 'a number') ?? 1),
      subject: subject === undefined ? undefined : toPcre(subject),
      errorPage: errorPage === undefined ? undefined : this.#template('auth-tls-error-page', errorPage),
      passesCertificate: this.#oneOf('auth-tls-pass-certificate-to-upstream', ['false', 'true']) === 'true',
    };
  }
}
