import type { Backend, Frontend, Match, Route, Section, Target } from '../model.ts';

/**
 * A frontend's routes as lookup tables for the proxy. The proxy looks up the ID of the request's host, then uses
 * `ID|PATH` to find a backend or a group:
 *
 *   hosts      shop.example.com   h1
 *   wildcards  .example.com       h2
 *   exact      h1|/login          web_shop_login
 *   prefixes   h1|/cart/          g1        -> the first choice of g1 whose conditions match
 *   prefixes   h1|/               web_shop
 *
 * Prefix keys and lookup paths both end with a slash, so `/cart` matches /cart and /cart/1 but not /cartoon.
 */
export interface RouteTable {
  readonly hosts: readonly Row[];
  readonly wildcards: readonly Row[];
  /** The id of requests for any other host. */
  readonly anyHost: string | undefined;
  readonly exact: readonly Row[];
  readonly prefixes: readonly Row[];
  readonly groups: readonly Group[];
}

export type Row = readonly [key: string, value: string];

export interface Group {
  readonly name: string;
  readonly choices: readonly Choice[];
}

export interface Choice {
  readonly match: Partial<Match>;
  readonly targets: readonly Target[];
}

interface Host {
  readonly hostname: string;
  readonly routes: readonly Route[];
}

/** More specific hosts first. */
export function compareHostnames(a: string, b: string): number {
  const rank = (name: string): number => (name === '' ? 0 : name.startsWith('*') ? 1 : 2);
  return rank(b) - rank(a) || b.length - a.length || (a < b ? -1 : a > b ? 1 : 0);
}

/** Whether every host that `inner` matches is matched by `outer`. */
export function coversHost(outer: string, inner: string, labels: Frontend['wildcardLabels']): boolean {
  if (outer === '' || outer === inner) return true;
  if (!outer.startsWith('*.') || inner === '') return false;
  const rest = inner.slice(0, inner.length - outer.length + 1);
  return inner.endsWith(outer.slice(1)) && rest !== '' && (labels === 'many' || !rest.includes('.'));
}

const pathRank = { exact: 1, regex: 0, prefix: 0, start: 0 } as const;
const lengthOf = ({ path }: Match): number => path.value.length;

/** The precedence that the Gateway API prescribes; an Ingress uses only its path part. */
export function compareRoutes(a: Route, b: Route): number {
  const counted = (of: (match: Match) => number): number => of(b.match) - of(a.match);
  return (
    (b.precedence ?? 0) - (a.precedence ?? 0) ||
    counted(({ path }) => pathRank[path.kind]) ||
    counted(lengthOf) ||
    counted(({ method }) => (method === undefined ? 0 : 1)) ||
    counted(({ headers = [], cookies = [] }) => headers.length + cookies.length) ||
    counted(({ query = [] }) => query.length) ||
    compareOrder(a.order, b.order)
  );
}

function compareOrder(a: Route['order'], b: Route['order']): number {
  for (const [index, left] of a.entries()) {
    const right = b[index] as string | number;
    if (left !== right) return left < right ? -1 : 1;
  }
  return 0;
}

/** The routes of each host, best first, including those of less specific hosts of the same section. */
function hostsOf({ sections, wildcardLabels }: Frontend): readonly Host[] {
  const names = new Set(sections.flatMap(({ hostname, routes }) => [hostname, ...routes.map((row) => row.hostname)]));
  const bySpecificity = [...sections].sort((a, b) => compareHostnames(a.hostname, b.hostname));
  const covers = (outer: string, inner: string): boolean => coversHost(outer, inner, wildcardLabels);
  const routesOf = ({ routes }: Section, hostname: string): readonly Route[] =>
    routes
      .filter((route) => covers(route.hostname, hostname))
      .sort((a, b) => compareHostnames(a.hostname, b.hostname) || compareRoutes(a, b));
  return [...names].sort(compareHostnames).map((hostname) => {
    const section = bySpecificity.find((row) => covers(row.hostname, hostname));
    return { hostname, routes: section === undefined ? [] : routesOf(section, hostname) };
  });
}

const withSlash = (path: string): string => (path.endsWith('/') ? path : `${path}/`);

const prefixKey = ({ kind, value }: Match['path']): string => (kind === 'start' ? value : withSlash(value));

function coversPath({ path: outer }: Match, { path: inner }: Match): boolean {
  if (outer.kind === 'exact') return inner.kind === 'exact' && inner.value === outer.value;
  if (outer.kind === 'start' && inner.kind === 'exact') return inner.value.startsWith(outer.value);
  return prefixKey(inner).startsWith(prefixKey(outer));
}

function isUnconditional({ scheme, method, headers = [], query = [], cookies = [] }: Match): boolean {
  return scheme === undefined && method === undefined && headers.length + query.length + cookies.length === 0;
}

/** The lookup adds a slash, so `/cart` would find the start `/cart/`, unless it has a row of its own. */
function withExcludedPath(match: Match): readonly Match[] {
  const { kind, value } = match.path;
  if (kind !== 'start' || value === '/' || !value.endsWith('/')) return [match];
  return [match, { path: { kind: 'exact', value: value.slice(0, -1) } }];
}

function distinctPaths(routes: readonly Route[]): readonly Match[] {
  const keyOf = ({ path }: Match): string => (path.kind === 'exact' ? `=${path.value}` : prefixKey(path));
  const matches = routes.flatMap(({ match }) => withExcludedPath(match));
  return [...new Map(matches.map((match) => [keyOf(match), match])).values()];
}

/** The candidate routes, up to the first one that always matches. */
function choicesOf(routes: readonly Route[], withPath: boolean): readonly Choice[] {
  const last = withPath ? -1 : routes.findIndex(({ match }) => isUnconditional(match));
  return routes.slice(0, last === -1 ? undefined : last + 1).map(({ match, targets }) => {
    const { path, ...conditions } = match;
    return { match: withPath ? { path, ...conditions } : conditions, targets };
  });
}

/** `nameOf` returns the name of a target's backend. */
export function routeTable(frontend: Frontend, nameOf: (target: Target) => string): RouteTable {
  const hosts: Row[] = [];
  const wildcards: Row[] = [];
  const exact: Row[] = [];
  const prefixes: Row[] = [];
  const groups = new Map<string, Group>();
  let anyHost: string | undefined;
  const valueOf = (choices: readonly Choice[]): string => {
    const [first] = choices;
    const [target] = first?.targets ?? [];
    if (choices.length === 1 && first?.targets.length === 1 && target !== undefined && isAlways(first.match))
      return nameOf(target);
    const id = JSON.stringify(
      choices.map(({ match, targets }) => [match, targets.map((row) => [row.weight, nameOf(row)])]),
    );
    const group = groups.get(id) ?? { name: `${frontend.name}-${groups.size}`, choices };
    groups.set(id, group);
    return group.name;
  };
  for (const [index, { hostname, routes }] of hostsOf(frontend).entries()) {
    const id = `h${index}`;
    if (hostname === '') anyHost = id;
    else if (hostname.startsWith('*')) wildcards.push([hostname.slice(1), id]);
    else hosts.push([hostname, id]);
    // Patterns cannot be looked up: all routes of such a host are tried in turn.
    if (routes.some(({ match }) => match.path.kind === 'regex')) {
      prefixes.push([`${id}|/`, valueOf(choicesOf(routes, true))]);
      continue;
    }
    for (const match of distinctPaths(routes)) {
      const choices = choicesOf(
        routes.filter((route) => coversPath(route.match, match)),
        false,
      );
      if (match.path.kind === 'exact') exact.push([`${id}|${match.path.value}`, valueOf(choices)]);
      else prefixes.push([`${id}|${prefixKey(match.path)}`, valueOf(choices)]);
    }
  }
  return { hosts, wildcards, anyHost, exact, prefixes, groups: [...groups.values()] };
}

const isAlways = (match: Partial<Match>): boolean =>
  match.path === undefined && isUnconditional({ ...match, path: { kind: 'prefix', value: '/' } });

/** Random numbers below this select one of several targets. */
export const randomRange = 1_000_000;

/** Returns each backend with its condition on the random number in `variable`. The first match wins. */
export function byWeight(targets: readonly Target[], variable: string): readonly (readonly [Backend, string])[] {
  const weighted = targets.filter(({ weight }) => weight > 0);
  const total = weighted.reduce((sum, { weight }) => sum + weight, 0);
  let below = 0;
  return weighted.map(({ weight, backend }) => {
    below += weight;
    return [
      backend,
      below === total ? '' : ` { var(${variable}) -m int lt ${Math.round((below / total) * randomRange)} }`,
    ];
  });
}
