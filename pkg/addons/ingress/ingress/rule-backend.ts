/** What happens to a request that matches a rule, in the order in which ingress-nginx does it. */
import { rewriteTarget } from '../../../api/ingress-annotations.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { Action, Backend, HttpsPorts } from '../model.ts';
import { readAnnotations } from './annotations.ts';
import { isAcmeChallenge, type IngressAccess } from './ingress-access.ts';
import { pathPattern, type IngressPath } from './locations.ts';
import { resolveBackend, type BackendProblem } from './service-backend.ts';

export interface RuleContext {
  readonly view: ClusterView;
  readonly access: IngressAccess;
  readonly httpsPorts: HttpsPorts;
  readonly hasCertificate: (rule: IngressPath) => boolean;
  readonly report: (rule: Pick<IngressPath, 'ingress'>, problem: BackendProblem) => void;
}

interface Checks {
  readonly connection: readonly Action[];
  readonly request: readonly Action[];
}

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
  return { connection, request: hasPassword ? [...requests, hidePassword] : requests };
}

function httpsRedirect(rule: IngressPath, checks: Checks, context: RuleContext): readonly Action[] {
  const { redirectToHttps, passesTlsThrough, keepsTrailingSlash } = readAnnotations(rule.ingress);
  const hasTls = passesTlsThrough || checks.connection.length > 0 || context.hasCertificate(rule);
  if (isAcmeChallenge(rule.path) || !(redirectToHttps ?? hasTls)) return [];
  return [{ kind: 'require-https', ports: context.httpsPorts, keepsTrailingSlash }];
}

function rewrite(rule: IngressPath): readonly Action[] {
  const { values, forwardedPrefix } = readAnnotations(rule.ingress);
  const target = rule.isDefault ? undefined : rewriteTarget(values, rule.path);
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
  if (settings.rejection !== undefined) return { actions: [unavailable('this Ingress has an unsupported annotation')] };
  const checks = authentication(rule, context);
  if (checks === undefined) return { actions: [unavailable('the authentication of this Ingress is invalid')] };
  const toHttps = httpsRedirect(rule, checks, context);
  const verifiesClient = checks.connection.length > 0;
  const actions: readonly Action[] = [
    { kind: 'forward', isNginx: settings.isNginx },
    ...settings.headerActions.response,
    ...(verifiesClient ? [...toHttps, ...checks.connection] : []),
    ...settings.openActions,
    ...(verifiesClient ? [] : toHttps),
    ...settings.rateLimits,
    ...settings.sourceChecks,
    ...checks.request,
    ...settings.headerActions.request,
    ...rewrite(rule),
  ];
  const servers = resolveBackend(destination.backend, destination.ingress.metadata.namespace ?? '', context.view);
  if ('reason' in servers) {
    context.report(destination, servers);
    return { actions: [...actions, unavailable('service unavailable')] };
  }
  const protocol = settings.backend.protocol ?? servers.protocol;
  return { ...withCookiePath(settings.backend, rule), ...servers, protocol, actions };
}
