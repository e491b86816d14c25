/** Turns the rules of Ingresses into matches. As in ingress-nginx, one rule can change how its whole host matches. */
import { needsRegex } from '../../../api/ingress-annotations.ts';
import { intendedController, isGlobPath } from '../../../api/ingress-classes.ts';
import type { HTTPIngressPath, Ingress, IngressBackend } from '../../../generated/types/networking-v1.ts';
import { isPathPattern, toPcre } from '../haproxy/patterns.ts';
import { escapeRegex } from '../haproxy/quoting.ts';
import type { Match, RuleVariable } from '../model.ts';
import { readAnnotations } from './annotations.ts';

export interface IngressPath {
  readonly ingress: Ingress;
  readonly hostname: string;
  /** The position in `spec.rules`. */
  readonly ruleIndex: number;
  readonly path: string;
  readonly pathType: HTTPIngressPath['pathType'];
  /** Undefined for a host that has neither paths nor a default backend. */
  readonly backend: IngressBackend | undefined;
  readonly isDefault: boolean;
}

const allPaths = { path: '/', pathType: 'Prefix' } as const;

export function ruleHosts({ spec }: Ingress): readonly string[] {
  return [...new Set((spec.rules ?? []).map(({ host = '' }) => host))];
}

/** Returns the other names of each host. An alias stands for all Ingresses of its host, and cannot have rules. */
export function aliasesByHost(ingresses: readonly Ingress[]): ReadonlyMap<string, readonly string[]> {
  const hosts = new Set(ingresses.flatMap(ruleHosts));
  const aliases = new Map<string, readonly string[]>();
  for (const ingress of ingresses) {
    const names = readAnnotations(ingress).hostAliases.filter((alias) => !hosts.has(alias));
    for (const host of ruleHosts(ingress)) aliases.set(host, [...new Set([...(aliases.get(host) ?? []), ...names])]);
  }
  return aliases;
}

/** Returns the rules of an Ingress, and its default backend. */
export function rulesOf(ingress: Ingress, aliases: ReadonlyMap<string, readonly string[]>): readonly IngressPath[] {
  const { isNginx } = readAnnotations(ingress);
  const { rules = [], defaultBackend } = ingress.spec;
  const namesOf = (host: string): readonly string[] => [host, ...(aliases.get(host) ?? [])];
  const pathRules = rules.flatMap(({ host = '', http }, ruleIndex) =>
    (http?.paths ?? []).flatMap(({ path, pathType, backend }) => {
      const rule = { ingress, ruleIndex, ...(path ? { path, pathType } : allPaths), backend };
      return namesOf(host).map((hostname) => ({ ...rule, hostname }));
    }),
  );
  const servesOtherHosts = !isNginx || rules.length === 0;
  const allHosts = [...ruleHosts(ingress), ...(servesOtherHosts ? [''] : [])];
  // ingress-nginx applies the annotations to a host without paths, which is how some Ingresses redirect a host.
  const pathlessHosts = isNginx ? rules.flatMap(({ host, http }) => (host && http === undefined ? [host] : [])) : [];
  const defaultHosts = new Set((defaultBackend === undefined ? pathlessHosts : allHosts).flatMap(namesOf));
  const defaultRule = { ingress, ruleIndex: rules.length, ...allPaths, backend: defaultBackend };
  return [
    ...pathRules.map((rule) => ({ ...rule, isDefault: false })),
    ...[...defaultHosts].map((hostname) => ({ ...defaultRule, hostname, isDefault: true })),
  ];
}

export function ruleVariables({ ingress, backend }: IngressPath): Readonly<Record<RuleVariable, string>> {
  const service = backend?.service;
  const { namespace = '', name = '' } = ingress.metadata;
  const servicePort = service?.port?.name || String(service?.port?.number ?? '');
  return { namespace, ingress: name, service: service?.name ?? '', servicePort };
}

export function isRegexRule({ ingress, path, isDefault }: IngressPath): boolean {
  return !isDefault && needsRegex(readAnnotations(ingress).values, path);
}

/** The proxy decodes only printable ASCII characters before it matches a path. */
const encoded = (path: string): string =>
  path.replace(/[^!-~]+/g, (text) => encodeURIComponent(Buffer.from(text).toString()));

/** Returns the path as a case-insensitive PCRE pattern for the start of a path, unless it is invalid. */
export function pathPattern({ path }: IngressPath): string | undefined {
  return isPathPattern(encoded(path)) ? `^(?:${toPcre(encoded(path))})` : undefined;
}

function globMatch(glob: string): Match['path'] {
  if (!/[*?]/.test(glob)) return { kind: 'exact', value: glob };
  if (/^[^*?]*\*$/.test(glob)) return { kind: 'start', value: glob.slice(0, -1) };
  const pattern = escapeRegex(glob).replaceAll('\\*', '.*').replaceAll('\\?', '.');
  return { kind: 'regex', value: `^${pattern}$` };
}

/** Returns undefined if the path should be a regular expression, but is invalid. */
export function pathMatch(rule: IngressPath, isRegexHost: boolean): Match['path'] | undefined {
  if (isRegexHost && !rule.isDefault) {
    const value = pathPattern(rule);
    return value === undefined ? undefined : { kind: 'regex', value, ignoreCase: true };
  }
  const value = encoded(rule.path);
  if (rule.pathType === 'Exact') return { kind: 'exact', value };
  if (isGlobPath(rule.ingress, rule)) return globMatch(value);
  const { isNginx, values } = readAnnotations(rule.ingress);
  const isNginxText = rule.pathType === 'ImplementationSpecific' && (isNginx || values.size > 0);
  return { kind: isNginxText || intendedController(rule.ingress) === 'traefik' ? 'start' : 'prefix', value };
}

/** Returns a function that ranks the patterns of a host: the longest first, and then in reverse alphabetical order. */
export function patternRanking(rules: readonly IngressPath[]): (rule: IngressPath) => number {
  const paths = [...new Set(rules.map(({ path }) => path))].sort((a, b) => a.length - b.length || (a < b ? -1 : 1));
  const ranks = new Map(paths.map((path, index) => [path, index + 1]));
  return ({ path, isDefault }) => (isDefault ? 0 : (ranks.get(path) ?? 0));
}
