/** What happens to a request that matches a rule, in the order in which ingress-nginx does it. */
import { rewriteTarget } from '../../../api/ingress-annotations.ts';
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { intendedController } from '../../../api/ingress-classes.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { Action, Backend, HttpsPorts } from '../model.ts';
import { readAnnotations } from './annotations.ts';
import { cloudServiceProblem } from './cloud-services.ts';
import { customHeaders } from './custom-headers.ts';
import { errorPages, resolveDefaultBackend, unavailableHeaders } from './default-backend.ts';
import { isAcmeChallenge, type IngressAccess } from './ingress-access.ts';
import { pathPattern, ruleVariables, type IngressPath } from './locations.ts';
import { resolveBackend, throughClusterIp, type BackendProblem } from './service-backend.ts';
import { withInheritedHeaders } from './snippets.ts';
import { hasRuleVariable } from './templates.ts';

export interface RuleContext {
  readonly view: ClusterView;
  readonly access: IngressAccess;
  readonly httpsPorts: HttpsPorts;
  readonly hasCertificate: (rule: IngressPath) => boolean;
  /** Returns the Ingress whose `server-snippet` applies to a host. */
  readonly snippetOwner: (hostname: string) => Ingress | undefined;
  readonly report: (rule: Pick<IngressPath, 'ingress'>, problem: BackendProblem) => void;
}

interface Checks {
  readonly connection: readonly Action[];
  readonly request: readonly Action[];
}

export const notFound: Action = { kind: 'answer', status: 404, text: '404 page not found' };
const unavailable = (text: string): Action => ({ kind: 'answer', status: 503, text });

/** Returns undefined if the authentication is invalid. */
function authentication(rule: IngressPath, { access, report }: RuleContext): Checks | undefined {
  const { passesTlsThrough, isNginx } = readAnnotations(rule.ingress);
  const isChallenge = isAcmeChallenge(rule.path);
  const resolved = access.of(rule.ingress, rule.hostname, isChallenge);
  const { clientCertificate, requests = [] } = 'value' in resolved ? resolved.value : {};
  const connection = clientCertificate === undefined ? [] : [clientCertificate];
  const isUnreadable = passesTlsThrough && connection.length + requests.length > 0;
  if ('fault' in resolved || isUnreadable) {
    const problem = 'fault' in resolved ? resolved.fault : 'ssl-passthrough cannot be combined with authentication';
    report(rule, { reason: 'InvalidAuthentication', message: `${problem}; requests are denied` });
    return undefined;
  }
  if (isChallenge && isNginx) return { connection, request: [] };
  const hidePassword: Action = { kind: 'remove-header', on: 'request', name: 'Authorization' };
  const hasPassword = requests.some(({ kind }) => kind === 'basic-auth');
  const request = requests.map((check) => withOwnCache(check, rule));
  return { connection, request: hasPassword ? [...request, hidePassword] : request };
}

/** A response of the authentication service counts only for the rule that has asked for it. */
function withOwnCache(check: Action, { ingress, hostname, path }: IngressPath): Action {
  if (check.kind !== 'external-auth' || check.cache === undefined) return check;
  const scope = JSON.stringify([ingress.metadata.uid, hostname, path]);
  return { ...check, cache: { ...check.cache, key: [scope, ...check.cache.key] } };
}

/** Returns undefined if the rule must be closed, because a part of its configuration cannot be applied. */
function responseHeaders(
  rule: IngressPath,
  { view, snippetOwner, report }: RuleContext,
): readonly Action[] | undefined {
  const { rejection, headerActions } = readAnnotations(rule.ingress);
  if (rejection !== undefined) return undefined;
  const close = (problem: string): undefined => {
    report(rule, { reason: 'UnsupportedAnnotation', message: `${problem}; requests get status 503` });
  };
  const serviceProblem = cloudServiceProblem(rule, view);
  if (serviceProblem !== undefined) return close(serviceProblem);
  const owner = snippetOwner(rule.hostname) ?? rule.ingress;
  const host = readAnnotations(owner);
  if (host.rejection !== undefined) {
    const { namespace, name } = owner.metadata;
    return close(
      `the server-snippet of Ingress ${namespace}/${name} applies to this host, but it has ${host.rejection}`,
    );
  }
  const custom = customHeaders(rule.ingress, view);
  if ('fault' in custom) return close(custom.fault);
  return [...withInheritedHeaders(host.serverSnippet.responseHeaders, headerActions.response), ...custom.value];
}

function defaultServers(rule: IngressPath, { view, report }: RuleContext): Backend | undefined {
  const name = readAnnotations(rule.ingress).errors.defaultBackend;
  if (name === undefined) return undefined;
  const servers = resolveDefaultBackend(name, rule.ingress.metadata.namespace ?? '', view);
  if (!('reason' in servers)) return servers;
  report(rule, { ...servers, message: `annotation ${annotationPrefix}default-backend: ${servers.message}` });
  return undefined;
}

function ruleDescription(rule: IngressPath, { snippetOwner }: RuleContext): readonly Action[] {
  const ingresses = [rule.ingress, snippetOwner(rule.hostname) ?? rule.ingress];
  const isUsed = ingresses.some((ingress) => [...readAnnotations(ingress).values.values()].some(hasRuleVariable));
  return isUsed ? [{ kind: 'describe-rule', values: ruleVariables(rule) }] : [];
}

function httpsRedirect(rule: IngressPath, checks: Checks, context: RuleContext): readonly Action[] {
  const { redirectToHttps, passesTlsThrough, keepsTrailingSlash } = readAnnotations(rule.ingress);
  const needsTls = passesTlsThrough || checks.connection.length > 0;
  const controller = intendedController(rule.ingress);
  const isLikeNginx = controller === undefined || controller === 'nginx';
  const redirectsByDefault = needsTls || (isLikeNginx && context.hasCertificate(rule));
  if (isAcmeChallenge(rule.path) || !(redirectToHttps ?? redirectsByDefault)) return [];
  const status = controller === 'alb' ? 301 : 308;
  return [{ kind: 'require-https', status, ports: context.httpsPorts, keepsTrailingSlash }];
}

function rewrite(rule: IngressPath): readonly Action[] {
  const { values, forwardedPrefix, isNginx } = readAnnotations(rule.ingress);
  // ingress-nginx also rewrites the requests for the default backend of a named host.
  if (rule.isDefault && (!isNginx || rule.hostname === '')) return [];
  const target = rewriteTarget(values, rule.path);
  const pattern = pathPattern(rule);
  if (target === undefined || pattern === undefined) return [];
  return [{ kind: 'rewrite', pattern, target, forwardedPrefix }];
}

/** A session cookie is valid below the rule's path, unless that is a pattern. */
function withCookiePath(backend: Backend, { path }: IngressPath): Backend {
  const { stickyCookie } = backend;
  if (stickyCookie === undefined || stickyCookie.path !== undefined) return backend;
  return { ...backend, stickyCookie: { ...stickyCookie, path: /^[\w.~/-]+$/.test(path) ? path : '/' } };
}

/** `destination` is the rule that names the Service. A canary has only that, and the annotations of `rule`. */
export function ruleBackend(rule: IngressPath, destination: IngressPath, context: RuleContext): Backend {
  const settings = readAnnotations(rule.ingress);
  const headers = responseHeaders(rule, context);
  if (headers === undefined) return { actions: [unavailable('this Ingress has an unsupported annotation')] };
  const checks = authentication(rule, context);
  if (checks === undefined) return { actions: [unavailable('the authentication of this Ingress is invalid')] };
  const toHttps = httpsRedirect(rule, checks, context);
  const verifiesClient = checks.connection.length > 0;
  const defaults = defaultServers(rule, context);
  const actions: readonly Action[] = [
    { kind: 'forward', isNginx: settings.isNginx },
    ...ruleDescription(rule, context),
    ...headers,
    ...(verifiesClient ? [...toHttps, ...checks.connection] : []),
    ...settings.openActions,
    ...(verifiesClient ? [] : toHttps),
    ...errorPages(rule, settings.errors, defaults),
    ...settings.rateLimits,
    ...settings.sourceChecks,
    ...checks.request,
    ...settings.headerActions.request,
    ...rewrite(rule),
  ];
  const backendWith = (servers: Backend, more: readonly Action[] = []): Backend => {
    const protocol = settings.backend.protocol ?? servers.protocol;
    return { ...withCookiePath(settings.backend, rule), ...servers, protocol, actions: [...actions, ...more] };
  };
  const fallback = defaults && backendWith(defaults, unavailableHeaders(rule));
  if (destination.backend === undefined) return fallback ?? { actions: [...actions, notFound] };
  const servers = resolveBackend(destination.backend, destination.ingress.metadata.namespace ?? '', context.view);
  if ('reason' in servers) {
    context.report(destination, servers);
    return fallback ?? { actions: [...actions, unavailable('service unavailable')] };
  }
  return { ...backendWith(settings.usesClusterIp ? throughClusterIp(servers, context.view) : servers), fallback };
}
