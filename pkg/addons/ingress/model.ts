/**
 * The desired proxy behavior as plain data, shared by Ingress and HTTPRoute. `haproxy` renders it as a configuration.
 */
export interface ProxyModel {
  readonly frontends: readonly Frontend[];
}

/** A set of ports that share one routing table. */
export interface Frontend {
  readonly name: string;
  /** Ports of the proxy's pod, not of a Service. */
  readonly ports: readonly FrontendPort[];
  /** How many labels `*` in a host matches: one in an Ingress, any number in the Gateway API. */
  readonly wildcardLabels: 'one' | 'many';
  /**
   * A Gateway appends to the incoming forwarding headers. For an Ingress, paths are normalized for matching, and the
   * action `forward` sets those headers.
   */
  readonly kind: 'ingress' | 'gateway';
  readonly sections: readonly Section[];
}

export interface FrontendPort {
  readonly port: number;
  /** The first certificate is the default, for clients that send no known server name. */
  readonly certificates?: readonly Certificate[];
  /** The server names for which clients are asked for a certificate. A `client-certificate` action checks it. */
  readonly clientCas?: readonly { readonly hostname: string; readonly ca: ClientCa }[];
  /** The server names that have their own cipher list for TLS 1.2, in OpenSSL's format. */
  readonly hostCiphers?: readonly { readonly hostname: string; readonly ciphers: string }[];
  /** All clients of the port are asked for a certificate of this CA. */
  readonly portCa?: PortCa;
  /** If set, these decide about each connection first. One that matches none is closed. */
  readonly streams?: readonly Stream[];
}

export interface ClientCa {
  readonly authorities: string;
  /** Certificate revocation lists. */
  readonly revocations?: string;
}

export interface PortCa extends ClientCa {
  /** Whether the TLS handshake fails without a valid certificate. */
  readonly isRequired: boolean;
}

/** TCP connections that are forwarded without reading requests. */
export interface Stream {
  /** The TLS server name, `*.example.com`, or empty for all connections. The most specific one wins. */
  readonly hostname: string;
  /** Backends of protocol `tcp`, or the HTTP routes of the frontend. */
  readonly targets: readonly Target[] | 'http';
  /** If set, the proxy terminates TLS. */
  readonly certificates?: readonly Certificate[];
}

export interface Certificate {
  /** The certificate, its chain and the key. */
  readonly pem: string;
  /** The server names for which it is served. If empty, the names in the certificate are used. */
  readonly hosts: readonly string[];
  /** If set, it is served only for the server names that no other certificate covers. */
  readonly isDefault?: true;
}

/** One Gateway listener, or all Ingresses. A request is routed only by the section with the most specific host. */
export interface Section {
  /** A host, `*.example.com`, or empty for all. */
  readonly hostname: string;
  readonly routes: readonly Route[];
}

export interface Route {
  readonly hostname: string;
  readonly match: Match;
  /** Chosen at random by weight. Without any target, the response is 500. */
  readonly targets: readonly Target[];
  /** Breaks ties between equal matches: the lowest creation time wins, then name, then position. */
  readonly order: readonly [created: string, name: string, position: number];
  /** If set, it decides before the match does. The highest wins. */
  readonly precedence?: number;
}

export interface Match {
  readonly path: {
    /** A `prefix` ends at a slash, and a `start` anywhere. */
    readonly kind: 'exact' | 'prefix' | 'start' | 'regex';
    readonly value: string;
    /** Applies to regular expressions. */
    readonly ignoreCase?: boolean;
  };
  readonly scheme?: 'http' | 'https';
  readonly method?: string;
  readonly headers?: readonly ValueMatch[];
  readonly query?: readonly ValueMatch[];
  readonly cookies?: readonly ValueMatch[];
}

export interface ValueMatch {
  readonly kind: 'exact' | 'regex';
  readonly name: string;
  readonly value: string;
}

export interface Target {
  readonly weight: number;
  readonly backend: Backend;
}

/** A Service port with the actions applied to its requests. Equal backends are merged in the proxy. */
export interface Backend {
  /** If unset, an action sends the response. */
  readonly service?: ServicePortKey | undefined;
  /** One server in place of a Service. Its address can be a DNS name. */
  readonly external?: Server | undefined;
  /** Another backend in place of a Service. Its retries count as one attempt of this backend. */
  readonly next?: Backend;
  readonly protocol?: BackendProtocol | undefined;
  /** For `https`, `h2` and `tcp`. */
  readonly tls?: BackendTls;
  readonly actions?: readonly Action[];
  /** For each pause of the server. Zero means no limit. */
  readonly serverTimeoutMs?: number | undefined;
  /** For each attempt, from the end of the request to the end of the response. */
  readonly deadlineMs?: number | undefined;
  /** Whether the attempts end as soon as the client closes its side of the connection. */
  readonly endsWithClient?: boolean;
  readonly connectTimeoutMs?: number | undefined;
  /** For idle WebSockets. */
  readonly tunnelTimeoutMs?: number | undefined;
  readonly stickyCookie?: StickyCookie | undefined;
  /** Requests with the same key go to the same endpoint. */
  readonly hashKey?: Template | undefined;
  readonly retries?: Retries | undefined;
  /** Gets the requests while this backend has no endpoint. */
  readonly fallback?: Backend | undefined;
}

/** A cookie that keeps a client on one endpoint. */
export interface StickyCookie {
  readonly name: string;
  readonly path: string | undefined;
  readonly domain: string | undefined;
  readonly sameSite: string | undefined;
  readonly maxAgeSeconds: number | undefined;
  readonly expiresSeconds: number | undefined;
  /** Over HTTPS, it is always secure. */
  readonly isSecure: boolean;
  /** Whether old browsers, which misread `SameSite=None`, get the cookie without it. */
  readonly adaptsSameSite: boolean;
  /** Whether a session moves to another endpoint when its own fails, and not only when that is removed. */
  readonly movesOnFailure: boolean;
}

export interface Retries {
  readonly count: number;
  readonly failures: readonly ('connect' | 'error' | 'timeout' | 'invalid_header')[];
  readonly statuses: readonly number[];
  /** Whether POST and PATCH requests are sent again too, although that could repeat a side effect. */
  readonly repeatsAllMethods?: boolean;
}

/** For each port at which clients reach the HTTP frontend, the one at which they reach HTTPS. The last row wins. */
export type HttpsPorts = readonly { readonly http: number; readonly https: number }[];

/** How a backend's certificate is verified. */
export interface BackendTls {
  /** The server's name, which its certificate must have. */
  readonly hostname: string;
  /** The trusted CA certificates. */
  readonly authorities: string;
}

/** `https` and `h2` without `tls` do not verify the certificate, like other ingress controllers. */
export type BackendProtocol = 'http' | 'https' | 'h2c' | 'h2' | 'tcp';

export interface ServicePortKey {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}

/** Applied in order. An action that responds ends the list. */
export type Action =
  | {
      readonly kind: 'set-header' | 'add-header';
      readonly on: Side | 'redirect';
      readonly name: string;
      readonly value: string;
    }
  | { readonly kind: 'remove-header'; readonly on: Side | 'redirect'; readonly name: string }
  | { readonly kind: 'set-path'; readonly value: string }
  | { readonly kind: 'replace-prefix'; readonly prefix: string; readonly value: string }
  | {
      readonly kind: 'format-header';
      readonly on: Side;
      readonly name: string;
      readonly value: Template;
      /** If set, existing headers of that name stay. */
      readonly adds?: 'always' | 'on-success';
    }
  /** Changes a header of the response. `\1` in the value is the pattern's first group. */
  | { readonly kind: 'replace-header'; readonly name: string; readonly pattern: string; readonly value: string }
  /** `$1` in the target and in the value of X-Forwarded-Prefix is the pattern's first group. */
  | {
      readonly kind: 'rewrite';
      readonly pattern: string;
      readonly target: string;
      readonly forwardedPrefix: string | undefined;
    }
  /** Describes the client to the backend. `isNginx` also applies nginx's limits and its other headers. */
  | { readonly kind: 'forward'; readonly isNginx: boolean }
  /** Mirrors all requests, or a fraction of them, and ignores the response. */
  | { readonly kind: 'mirror'; readonly address: string; readonly share: number }
  | { readonly kind: 'allow-from'; readonly ranges: readonly string[] }
  | { readonly kind: 'deny-from'; readonly ranges: readonly string[]; readonly except?: readonly string[] }
  /** Sets the variables that describe the rule of an Ingress. */
  | { readonly kind: 'describe-rule'; readonly values: Readonly<Record<RuleVariable, string>> }
  | ErrorPages
  | { readonly kind: 'limit-body'; readonly bytes: number }
  | { readonly kind: 'limit-response-headers'; readonly bytes: number }
  | ({ readonly kind: 'limit-connections' } & ClientLimit)
  | ({ readonly kind: 'limit-requests'; readonly periodSeconds: number; readonly burst: number } & ClientLimit)
  | {
      readonly kind: 'require-https';
      readonly status: number;
      readonly ports: HttpsPorts;
      readonly keepsTrailingSlash: boolean;
    }
  | { readonly kind: 'redirect-to'; readonly status: number; readonly location: Template }
  | {
      readonly kind: 'redirect';
      readonly status: number;
      readonly scheme: 'http' | 'https';
      /** If absent, the host of the request stays. */
      readonly host?: string;
      readonly port: number;
      /** Replaces the port for the clients that have used a published one. The last row wins. */
      readonly publishedPorts?: readonly { readonly requested: number; readonly redirected: number }[];
    }
  /** CORS: responds to preflight requests and adds the headers to each response. */
  | {
      readonly kind: 'allow-origins';
      /** Regular expressions. If undefined, all origins are allowed. */
      readonly origins: readonly string[] | undefined;
      readonly headers: readonly (readonly [name: string, value: string])[];
    }
  | CrossOriginPolicy
  | BasicAuth
  | ExternalAuth
  | ClientCertificateAuth
  /** Responds with exactly this body. */
  | { readonly kind: 'return'; readonly status: number; readonly body: string }
  | { readonly kind: 'answer'; readonly status: number; readonly text: string };

/** Replaces the responses that have one of the statuses. */
export interface ErrorPages {
  readonly kind: 'error-pages';
  readonly statuses: readonly number[];
  /** Responds in place of the backend. If unset, the response is 404. */
  readonly backend: Backend | undefined;
  /** If false, only errors of the proxy itself are replaced. */
  readonly intercepts: boolean;
}

/** A limit for each client address. Backends with the same zone share it. */
interface ClientLimit {
  readonly zone: string;
  readonly count: number;
  /** Address ranges without the limit. */
  readonly exempt: readonly string[];
}

/** CORS for a list of origins. In each list, `*` allows whatever the client requests. */
export interface CrossOriginPolicy {
  readonly kind: 'cors';
  /** Such as `https://*.example.com`. */
  readonly origins: readonly string[];
  readonly methods: readonly string[];
  readonly headers: readonly string[];
  readonly exposedHeaders: readonly string[];
  readonly allowsCredentials: boolean;
  readonly maxAgeSeconds: number;
}

export interface BasicAuth {
  readonly kind: 'basic-auth';
  readonly realm: string;
  readonly users: readonly { readonly name: string; readonly hash: string }[];
}

/** Sends the headers of each request to a service, whose status allows or denies it. */
export interface ExternalAuth {
  readonly kind: 'external-auth';
  readonly backend: Backend;
  readonly method: string;
  readonly host: Template;
  readonly path: Template;
  /** The value of X-Auth-Request-Redirect. */
  readonly redirect: Template;
  /** These headers of the service's response replace those of the request. In lower case. */
  readonly responseHeaders: readonly string[];
  /** Where status 401 redirects to. */
  readonly signIn: Template | undefined;
  /** Whether the service's cookies also reach the client with an error status. */
  readonly alwaysSetsCookies: boolean;
  /** More headers for the service, by their names in lower case. */
  readonly requestHeaders: readonly (readonly [name: string, value: Template])[];
  /** Requests with the same key share a response of the service, for a time that depends on its status. */
  readonly cache: { readonly key: Template; readonly secondsByStatus: Readonly<Record<string, number>> } | undefined;
}

export interface ClientCertificateAuth {
  readonly kind: 'client-certificate';
  /** `optional` also allows clients without a certificate, and `optional_no_ca` allows all. */
  readonly mode: 'on' | 'optional' | 'optional_no_ca';
  readonly ca: ClientCa;
  /** How many intermediate CAs a client may send. */
  readonly depth: number;
  /** A regular expression that the subject must match. */
  readonly subject: string | undefined;
  readonly errorPage: Template | undefined;
  readonly passesCertificate: boolean;
}

/** A text with parts of the request. */
export type Template = readonly TemplatePart[];

export type TemplatePart =
  | string
  | { readonly variable: Variable }
  | { readonly field: 'header' | 'cookie' | 'parameter'; readonly name: string };

/**
 * `portSuffix` and `search` include their colon or question mark, and are empty if the request has none. `trimmedUri`
 * has no slash at its end.
 */
export type Variable =
  | 'scheme'
  | 'host'
  | 'authority'
  | 'port'
  | 'portSuffix'
  | 'method'
  | 'path'
  | 'query'
  | 'search'
  | 'uri'
  | 'trimmedUri'
  | 'escapedUri'
  | 'client'
  | 'user'
  | 'requestId'
  | RuleVariable;

export type RuleVariable = 'namespace' | 'ingress' | 'service' | 'servicePort';

export type Side = 'request' | 'response';

export interface Server {
  readonly address: string;
  readonly port: number;
}

export function keyOfServicePort({ namespace, name, port }: ServicePortKey): string {
  return `${namespace}/${name}:${port}`;
}
