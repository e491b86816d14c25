import { createSecureContext } from 'node:tls';
import { allowHttpAnnotation } from '../../../api/gke-annotations.ts';
import { ignoredAnnotationReason, nginxAnnotations, rejectedAnnotation } from '../../../api/ingress-annotations.ts';
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { intendedController, requestedClass } from '../../../api/ingress-classes.ts';
import { checkDns1123Subdomain } from '../../../api/names.ts';
import { parseSnippet } from '../../../api/nginx-snippets.ts';
import { attempt } from '../../../base/errors.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import { isPattern, toPcre } from '../haproxy/patterns.ts';
import type { Action, Backend, Side } from '../model.ts';
import { isCoveredAlbAnnotation, rejectedAlbAnnotation, translateAlbAnnotations } from './alb.ts';
import { isNginxAnnotation } from './annotation-names.ts';
import { AnnotationValues, InvalidAnnotation, localName, validTemplate } from './annotation-values.ts';
import { backendSettings } from './backend-annotations.ts';
import { errorSettings, type ErrorSettings } from './error-annotations.ts';
import { crossOrigin, headerActions } from './header-annotations.ts';
import { readServerSnippet, readSnippet, type ServerSnippet, type Snippet } from './snippets.ts';
import { absoluteUrl, parseUrlTemplate } from './templates.ts';

export interface Canary {
  readonly weight: number;
  readonly totalWeight: number;
  readonly header: string | undefined;
  /** Selects the canary by the header. If unset, the values `always` and `never` apply. */
  readonly headerValue: { readonly kind: 'exact' | 'regex'; readonly value: string } | undefined;
  readonly cookie: string | undefined;
  /** Whether a session stays with the canary or the stable backend. */
  readonly isSticky: boolean;
}

/** The settings from an Ingress's annotations, except those of auth-annotations.ts. */
export interface IngressSettings {
  /** Whether the defaults of ingress-nginx apply. */
  readonly isNginx: boolean;
  /** By their names without the prefix. */
  readonly values: ReadonlyMap<string, string>;
  readonly hostAliases: readonly string[];
  readonly canary: Canary | undefined;
  readonly passesTlsThrough: boolean;
  /** If undefined, requests are redirected to HTTPS when the host has a certificate. */
  readonly redirectToHttps: boolean | undefined;
  readonly keepsTrailingSlash: boolean;
  readonly redirectsWww: boolean;
  readonly hasRelativeRedirects: boolean;
  readonly ciphers: string | undefined;
  readonly usesClusterIp: boolean;
  /** The name of a ConfigMap with response headers. */
  readonly headerConfigMap: string | undefined;
  readonly errors: ErrorSettings;
  readonly serverSnippet: ServerSnippet;
  readonly appRoot: string | undefined;
  readonly forwardedPrefix: string | undefined;
  readonly backend: Backend;
  /** These come before the checks of the client, so that a CORS preflight needs no credentials. */
  readonly openActions: readonly Action[];
  readonly rateLimits: readonly Action[];
  readonly sourceChecks: readonly Action[];
  readonly headerActions: Readonly<Record<Side, readonly Action[]>>;
  readonly warnings: readonly string[];
  /** If set, the Ingress responds with 503 for this reason. */
  readonly rejection?: string;
}

const nginxBodyBytes = 1024 ** 2;
const nginxResponseHeaderBytes = 4096;
const traefikMiddlewares = 'traefik.ingress.kubernetes.io/router.middlewares';
const otherControllers = [
  /^(?!nginx\.)(?:[\w-]+\.)?ingress\.kubernetes\.io\//,
  /^(?:nginx\.org|konghq\.com|haproxy\.org|traefik\.[\w.]+|networking\.gke\.io|projectcontour\.io)\//,
  /^kubernetes\.io\/ingress\.allow-http$/,
];
/** These are applied, or reported by class-differences.ts. */
const traefikPorts = /\/router\.(?:entrypoints|tls)$/;

/** Ingress objects are immutable in the cache, so each is read once. */
const cache = new WeakMap<Ingress, IngressSettings>();

export function readAnnotations(ingress: Ingress): IngressSettings {
  const settings = cache.get(ingress) ?? readOrReject(ingress);
  cache.set(ingress, settings);
  return settings;
}

/** Makes an Ingress respond with 503, whatever its annotations say. */
export function rejectIngress(ingress: Ingress, rejection: string): void {
  cache.set(ingress, rejectedSettings(ingress, rejection));
}

/** A rejected Ingress keeps its hosts and paths, so that their requests do not reach another one. */
function rejectedSettings(ingress: Ingress, rejection: string): IngressSettings {
  const values = nginxAnnotations(ingress.metadata.annotations ?? {});
  const routing = [...values].filter(([name]) => ['use-regex', 'canary', 'server-alias'].includes(name));
  return { ...read(ingress, new Map(routing)), values, rejection };
}

function readOrReject(ingress: Ingress): IngressSettings {
  const { annotations = {} } = ingress.metadata;
  const values = nginxAnnotations(annotations);
  if (annotations[traefikMiddlewares] && requestedClass(ingress) !== 'nginx') {
    return rejectedSettings(ingress, `annotation ${traefikMiddlewares}: it needs Traefik`);
  }
  const isAlb = intendedController(ingress) === 'alb';
  const awsAnnotation = isAlb ? rejectedAlbAnnotation(ingress) : undefined;
  if (awsAnnotation !== undefined) return rejectedSettings(ingress, `annotation ${awsAnnotation}: it needs AWS`);
  try {
    const unsupported = rejectedAnnotation(values);
    if (unsupported !== undefined) throw new InvalidAnnotation(...unsupported);
    return read(ingress, isAlb ? new Map([...values, ...translateAlbAnnotations(ingress)]) : values);
  } catch (err) {
    if (!(err instanceof InvalidAnnotation)) throw err;
    return rejectedSettings(ingress, err.message);
  }
}

function read(ingress: Ingress, texts: ReadonlyMap<string, string>): IngressSettings {
  const isNginx = intendedController(ingress) === 'nginx';
  const values = new AnnotationValues(texts);
  for (const name of texts.keys()) {
    const reason = isNginxAnnotation(name)
      ? ignoredAnnotationReason(name, texts)
      : 'ingress-nginx has no such annotation';
    if (reason !== undefined) values.warn(name, reason);
  }
  checkRewriteTarget(values);
  if (values.flag('enable-opentelemetry')) values.warn('enable-opentelemetry', 'the proxy records no traces');
  const snippet = readSnippet('configuration-snippet', parseSnippet(values.text('configuration-snippet')));
  const hasRelativeRedirects = values.flag('relative-redirects') === true;
  const redirects = [...snippet.returns, ...redirection(values)];
  const isHttpsOff = values.flag('ssl-redirect') === false;
  return {
    isNginx,
    values: texts,
    hostAliases: hostAliases(values),
    canary: canary(values),
    passesTlsThrough: values.flag('ssl-passthrough') === true,
    redirectToHttps: values.flag('force-ssl-redirect') || (isHttpsOff ? false : undefined),
    keepsTrailingSlash: values.flag('preserve-trailing-slash') ?? !isNginx,
    redirectsWww: values.flag('from-to-www-redirect') === true,
    hasRelativeRedirects,
    ciphers: ciphers(values, ingress),
    usesClusterIp: values.flag('service-upstream') === true,
    headerConfigMap: headerConfigMap(values, ingress),
    errors: errorSettings(values),
    serverSnippet: readServerSnippet(values.text('server-snippet')),
    appRoot: values.matching('app-root', /^\/[!-~]*$/, 'a path'),
    forwardedPrefix: values.matching('x-forwarded-prefix', /^(?:[\w.~/:-]|\$\d)+$/, 'a path'),
    backend: backendSettings(values, isNginx),
    openActions: [
      ...sizeLimits(values, isNginx),
      ...crossOrigin(values),
      ...(hasRelativeRedirects ? redirects : redirects.map(withAbsoluteUrl)),
    ],
    rateLimits: rateLimits(values, `${ingress.metadata.namespace}_${ingress.metadata.name}`),
    sourceChecks: sourceChecks(values, snippet),
    headerActions: headerActions(values, snippet),
    warnings: [...values.warnings, ...otherControllerWarnings(ingress)],
  };
}

function isCoveredAnnotation(name: string, ingress: Ingress): boolean {
  const controller = intendedController(ingress);
  if (controller === 'alb' && isCoveredAlbAnnotation(name)) return true;
  return traefikPorts.test(name) || (controller === 'gce' && name === allowHttpAnnotation);
}

function otherControllerWarnings(ingress: Ingress): readonly string[] {
  const { annotations = {} } = ingress.metadata;
  return Object.keys(annotations)
    .filter((name) => otherControllers.some((pattern) => pattern.test(name)) && annotations[name] !== '')
    .filter((name) => !isCoveredAnnotation(name, ingress))
    .map((name) => `annotation ${name} is ignored: it is for another controller; use the prefix ${annotationPrefix}`);
}

function withAbsoluteUrl(action: Action): Action {
  return action.kind === 'redirect-to' ? { ...action, location: absoluteUrl(action.location) } : action;
}

function headerConfigMap(values: AnnotationValues, { metadata: { namespace = '' } }: Ingress): string | undefined {
  const reference = values.text('custom-headers');
  if (reference === undefined) return undefined;
  const name = localName(reference, namespace);
  if (name === undefined)
    throw new InvalidAnnotation('custom-headers', `it must name a ConfigMap in namespace ${namespace}`);
  return name;
}

/** nginx applies the list only to TLS 1.2, and so ignores the names of TLS 1.3. */
function ciphers(values: AnnotationValues, { spec: { rules = [] } }: Ingress): string | undefined {
  const list = values
    .text('ssl-ciphers')
    ?.split(/[:,\s]+/)
    .filter((name) => !name.startsWith('TLS_'))
    .join(':');
  if (list === undefined) return undefined;
  if (
    !/^[\w!:+@=.-]{1,2048}$/.test(list) ||
    attempt(() => createSecureContext({ ciphers: list, ca: [] })) === undefined
  ) {
    throw new InvalidAnnotation('ssl-ciphers', 'it selects no cipher of TLS 1.2');
  }
  if (rules.length === 0 || rules.some(({ host }) => !host))
    throw new InvalidAnnotation('ssl-ciphers', 'each rule needs a host');
  return list;
}

function checkRewriteTarget(values: AnnotationValues): void {
  if (/[^!-~]|\\|\$(?![1-9]|\{[1-9]\})/.test(values.text('rewrite-target') ?? '')) {
    throw new InvalidAnnotation('rewrite-target', 'it must be a path or URL, with no variables other than $1 to $9');
  }
}

function hostAliases(values: AnnotationValues): readonly string[] {
  return values.list('server-alias').flatMap((alias) => {
    const hostname = alias.toLowerCase();
    if (checkDns1123Subdomain(hostname.replace(/^\*\./, '')).length === 0) return [hostname];
    values.warn('server-alias', `"${alias}" is not a host name`);
    return [];
  });
}

function canaryHeaderValue(values: AnnotationValues): Canary['headerValue'] {
  const value = values.text('canary-by-header-value');
  if (value !== undefined) return { kind: 'exact', value };
  const pattern = values.text('canary-by-header-pattern');
  if (pattern === undefined) return undefined;
  if (!isPattern(pattern)) throw new InvalidAnnotation('canary-by-header-pattern', 'it is not a regular expression');
  return { kind: 'regex', value: toPcre(pattern) };
}

function canary(values: AnnotationValues): Canary | undefined {
  if (values.flag('canary') !== true) return undefined;
  const totalWeight = Math.max(100, values.number('canary-weight-total') ?? 0);
  return {
    weight: Math.min(totalWeight, values.number('canary-weight') ?? 0),
    totalWeight,
    header: values.matching('canary-by-header', /^[\w.-]+$/, 'a header name')?.replaceAll('_', '-'),
    headerValue: canaryHeaderValue(values),
    cookie: values.matching('canary-by-cookie', /^[\w.-]+$/, 'a cookie name'),
    isSticky: values.text('affinity-canary-behavior') !== 'legacy',
  };
}

/** An allowlist decides about every client, so nginx does not get to the snippet's rules. */
function sourceChecks(values: AnnotationValues, snippet: Snippet): readonly Action[] {
  const allowed = values.ranges('allowlist-source-range', 'whitelist-source-range');
  const checks = [
    { kind: 'deny-from', ranges: values.ranges('denylist-source-range') },
    { kind: 'allow-from', ranges: allowed },
  ] as const;
  return [...checks.filter(({ ranges }) => ranges.length > 0), ...(allowed.length === 0 ? snippet.sourceChecks : [])];
}

/** A size of zero means no limit. */
function sizeLimits(values: AnnotationValues, isNginx: boolean): readonly Action[] {
  const limits = [
    { kind: 'limit-body', bytes: values.bytes('proxy-body-size') ?? (isNginx ? nginxBodyBytes : 0) },
    {
      kind: 'limit-response-headers',
      bytes: values.bytes('proxy-buffer-size') ?? (isNginx ? nginxResponseHeaderBytes : 0),
    },
  ] as const;
  return limits.filter(({ bytes }) => bytes > 0);
}

/** All paths of an Ingress share the limits. */
function rateLimits(values: AnnotationValues, zone: string): readonly Action[] {
  const exempt = values.ranges('limit-allowlist', 'limit-whitelist');
  const multiplier = values.number('limit-burst-multiplier') ?? 5;
  const limitRequests = (name: string, periodSeconds: number): readonly Action[] => {
    const count = values.number(name);
    if (!count) return [];
    return [{ kind: 'limit-requests', zone, exempt, count, periodSeconds, burst: count * multiplier }];
  };
  const count = values.number('limit-connections');
  return [
    ...(count ? [{ kind: 'limit-connections', zone, exempt, count } as const] : []),
    ...limitRequests('limit-rps', 1),
    ...limitRequests('limit-rpm', 60),
  ];
}

function redirection(values: AnnotationValues): readonly Action[] {
  const isTemporal = values.text('temporal-redirect') !== undefined;
  const name = isTemporal ? 'temporal-redirect' : 'permanent-redirect';
  const url = values.text(name);
  if (url === undefined) return [];
  const code = values.matching(`${name}-code`, isTemporal ? /^30[1237]$/ : /^30[12378]$/, 'a redirect status');
  const status = Number(code ?? (isTemporal ? 302 : 301));
  return [{ kind: 'redirect-to', status, location: validTemplate(name, parseUrlTemplate(url)) }];
}
