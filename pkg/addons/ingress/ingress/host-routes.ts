/** The routes of one host, from the rules of all Ingresses that name it. */
import { onlyScheme } from '../../../api/ingress-classes.ts';
import type { Action, Match, Route, Template } from '../model.ts';
import { inAlbOrder } from './alb-order.ts';
import { readAnnotations } from './annotations.ts';
import { canarySplits, type Split } from './canaries.ts';
import { isRegexRule, pathMatch, patternRanking, type IngressPath } from './locations.ts';
import { notFound, ruleBackend, type RuleContext } from './rule-backend.ts';
import { absoluteUrl } from './templates.ts';

/** A route whose place among equal matches is still open. */
export type UnorderedRoute = Omit<Route, 'order'>;

export function respondingRoute(hostname: string, path: Match['path'], action: Action): UnorderedRoute {
  return { hostname, match: { path }, targets: [{ weight: 1, backend: { actions: [action] } }] };
}

function splitsOf(rule: IngressPath, canaryRule: IngressPath | undefined, context: RuleContext): readonly Split[] {
  const backend = ruleBackend(rule, rule, context);
  const canary = canaryRule && readAnnotations(canaryRule.ingress).canary;
  if (canaryRule === undefined || canary === undefined) return [{ conditions: {}, targets: [{ weight: 1, backend }] }];
  return canarySplits(canary, backend, ruleBackend(rule, canaryRule, context));
}

/** `app-root` applies to the host, whatever the paths of its Ingress. */
function appRootRoutes(hostname: string, rules: readonly IngressPath[]): readonly UnorderedRoute[] {
  const appRoot = rules.map(({ ingress }) => readAnnotations(ingress).appRoot).find((path) => path !== undefined);
  if (appRoot === undefined || appRoot === '/') return [];
  const action: Action = { kind: 'redirect-to', status: 302, location: absoluteUrl([appRoot]) };
  return [{ ...respondingRoute(hostname, { kind: 'exact', value: '/' }, action), precedence: Number.MAX_SAFE_INTEGER }];
}

/** nginx redirects `/docs` to `/docs/` if only the latter has a rule. */
function slashRoutes(hostname: string, rules: readonly IngressPath[]): readonly UnorderedRoute[] {
  const paths = new Set(rules.map(({ path }) => path));
  return rules.flatMap(({ ingress, path }) => {
    const value = path.slice(0, -1);
    const { isNginx, hasRelativeRedirects } = readAnnotations(ingress);
    if (!isNginx || !/^[!-~]+\/$/.test(path) || paths.has(value)) return [];
    const relative: Template = [path, { variable: 'search' }];
    const location = hasRelativeRedirects ? relative : absoluteUrl(relative);
    return [respondingRoute(hostname, { kind: 'exact', value }, { kind: 'redirect-to', status: 301, location })];
  });
}

/** In ingress-nginx, a request that matches no path of its host does not go on to the rules of less specific hosts. */
function notFoundRoutes(hostname: string, rules: readonly IngressPath[]): readonly UnorderedRoute[] {
  if (hostname === '' || !rules.every(({ ingress }) => readAnnotations(ingress).isNginx)) return [];
  return [respondingRoute(hostname, { kind: 'prefix', value: '/' }, notFound)];
}

/** In nginx, an exact location wins, and then the first pattern. The snippet's patterns precede those of the rules. */
function snippetRoutes(hostname: string, { snippetOwner }: RuleContext): readonly UnorderedRoute[] {
  const owner = snippetOwner(hostname);
  if (owner === undefined) return [];
  const first = Number.MAX_SAFE_INTEGER - 1;
  return readAnnotations(owner).serverSnippet.locations.map(({ path, actions }, index) => ({
    hostname,
    match: { path },
    targets: [{ weight: 1, backend: { actions } }],
    ...(path.kind !== 'start' && { precedence: path.kind === 'exact' ? first : first - 1 - index }),
  }));
}

const isCanary = ({ ingress }: IngressPath): boolean => readAnnotations(ingress).canary !== undefined;
const isSamePath = (a: IngressPath, b: IngressPath): boolean => a.path === b.path && a.isDefault === b.isDefault;

function sharesScheme(a: IngressPath, b: IngressPath): boolean {
  const schemes = [a.ingress, b.ingress].map(onlyScheme);
  return !(schemes.includes('http') && schemes.includes('https'));
}

/** ingress-nginx's admission webhook rejects the later of two Ingresses with the same host and path. */
function reportDuplicates(hostname: string, rules: readonly IngressPath[], { report }: RuleContext): void {
  const pathKey = ({ pathType, path }: IngressPath): string => `${pathType} ${path}`;
  const pathRules = rules.filter(({ isDefault }) => !isDefault);
  const rulesByPath = Map.groupBy(pathRules, pathKey);
  for (const rule of pathRules) {
    const owner = (rulesByPath.get(pathKey(rule))?.find((other) => sharesScheme(other, rule)) ?? rule).ingress;
    if (owner === rule.ingress) continue;
    const { namespace, name } = owner.metadata;
    const message = `Ingress ${namespace}/${name} also has ${hostname}${rule.path}, and gets its requests`;
    report(rule, { reason: 'DuplicatePath', message });
  }
}

/** `allRules` are those of the oldest Ingress first. Among equal matches, an earlier route wins. */
export function hostRoutes(
  hostname: string,
  allRules: readonly IngressPath[],
  context: RuleContext,
): readonly UnorderedRoute[] {
  const stableRules = allRules.filter((rule) => !isCanary(rule));
  const albRules = inAlbOrder(stableRules);
  const rules = albRules ?? stableRules.toSorted((a, b) => Number(a.isDefault) - Number(b.isDefault));
  const canaries = allRules.filter((rule) => isCanary(rule) && readAnnotations(rule.ingress).rejection === undefined);
  for (const canary of canaries.filter((row) => !row.isDefault && !rules.some((rule) => isSamePath(rule, row)))) {
    const message = `the canary for ${hostname}${canary.path} needs another Ingress with the same host and path`;
    context.report(canary, { reason: 'InvalidCanary', message });
  }
  if (rules.length === 0) return [];
  reportDuplicates(hostname, rules, context);
  const isRegexHost = rules.some(isRegexRule);
  const rank = patternRanking(rules);
  const routes = rules.flatMap((rule, position) => {
    const path = pathMatch(rule, isRegexHost);
    if (path === undefined) {
      const message = `path "${rule.path}" is not a regular expression; it is left out`;
      context.report(rule, { reason: 'InvalidPath', message });
      return [];
    }
    const canary = canaries.find((row) => isSamePath(row, rule));
    const scheme = onlyScheme(rule.ingress);
    return splitsOf(rule, canary, context).map(({ conditions, targets }) => ({
      hostname,
      match: { path, ...(scheme !== undefined && { scheme }), ...conditions },
      targets,
      ...(albRules !== undefined && { precedence: rules.length - position }),
      ...(isRegexHost && { precedence: rank(rule) }),
    }));
  });
  return [
    ...appRootRoutes(hostname, rules),
    ...snippetRoutes(hostname, context),
    ...routes,
    ...(isRegexHost ? [] : slashRoutes(hostname, rules)),
    ...notFoundRoutes(hostname, rules),
  ];
}
