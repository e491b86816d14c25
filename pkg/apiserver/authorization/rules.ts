import { goStrings } from '../../api/struct-text.ts';
import type { JsonObject } from '../../base/json.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { spend } from '../../base/work.ts';

/** A PolicyRule in which every list is present. */
export interface Rule {
  readonly verbs: readonly string[];
  readonly apiGroups: readonly string[];
  readonly resources: readonly string[];
  readonly resourceNames: readonly string[];
  readonly nonResourceURLs: readonly string[];
}

const lists = ['verbs', 'apiGroups', 'resources', 'resourceNames', 'nonResourceURLs'] as const;

/**
 * Parsed rules, keyed by the immutable list in a stored role. Control planes in one process share their initial roles.
 */
const parsed = new WeakMap<object, readonly Rule[]>();

export function parseRules(role: JsonObject | undefined): readonly Rule[] {
  const rules = role?.['rules'];
  if (!Array.isArray(rules)) return [];
  const known = parsed.get(rules);
  if (known !== undefined) return known;
  const made = rules.map(
    (rule: JsonObject) => Object.fromEntries(lists.map((list) => [list, rule[list] ?? []])) as unknown as Rule,
  );
  if (Object.isFrozen(rules)) parsed.set(rules, made);
  return made;
}

/** Returns the rule as JSON, without empty lists. */
export function ruleJson(rule: Rule): JsonObject {
  return Object.fromEntries(
    lists.filter((list) => list === 'verbs' || rule[list].length > 0).map((list) => [list, rule[list]]),
  );
}

type RuleAttributes = Pick<
  RequestAttributes,
  'verb' | 'resourceRequest' | 'path' | 'group' | 'resource' | 'subresource' | 'name'
>;

export function ruleAllows(rule: Rule, attributes: RuleAttributes): boolean {
  if (!has(rule.verbs, attributes.verb)) return false;
  if (!attributes.resourceRequest) return rule.nonResourceURLs.some((pattern) => matchesUrl(pattern, attributes.path));
  return (
    has(rule.apiGroups, attributes.group) &&
    matchesResource(rule.resources, attributes.resource, attributes.subresource) &&
    (rule.resourceNames.length === 0 || rule.resourceNames.includes(attributes.name))
  );
}

function has(list: readonly string[], item: string): boolean {
  return list.includes('*') || list.includes(item);
}

function matchesResource(resources: readonly string[], resource: string, subresource: string): boolean {
  const full = subresource === '' ? resource : `${resource}/${subresource}`;
  return resources.some(
    (pattern) => pattern === '*' || pattern === full || (subresource !== '' && pattern === `*/${subresource}`),
  );
}

function matchesUrl(pattern: string, path: string): boolean {
  return pattern === '*' || pattern === path || (pattern.endsWith('*') && path.startsWith(pattern.slice(0, -1)));
}

/**
 * Returns the parts of `wanted` that `owned` does not cover, each with one verb, group, resource and name (or one URL).
 * Example: wanted {get,list x pods}, owned {get x *}: the result is {list x pods}.
 */
export function uncovered(owned: readonly Rule[], wanted: readonly Rule[]): readonly Rule[] {
  return wanted.flatMap(splitRule).filter((part) => !owned.some((rule) => covers(rule, part)));
}

const none: Rule = { verbs: [], apiGroups: [], resources: [], resourceNames: [], nonResourceURLs: [] };

function splitRule(rule: Rule): readonly Rule[] {
  const names = rule.resourceNames.length === 0 ? [[]] : rule.resourceNames.map((name) => [name]);
  const parts =
    rule.verbs.length * (rule.apiGroups.length * rule.resources.length * names.length + rule.nonResourceURLs.length);
  spend(rule.apiGroups.length * rule.resources.length + 12 * parts);
  const resources = rule.apiGroups.flatMap((group) =>
    rule.resources.flatMap((resource) =>
      rule.verbs.flatMap((verb) =>
        names.map((resourceNames) => ({
          ...none,
          verbs: [verb],
          apiGroups: [group],
          resources: [resource],
          resourceNames,
        })),
      ),
    ),
  );
  const urls = rule.nonResourceURLs.flatMap((url) =>
    rule.verbs.map((verb) => ({ ...none, verbs: [verb], nonResourceURLs: [url] })),
  );
  return [...resources, ...urls];
}

function covers(rule: Rule, part: Rule): boolean {
  spend(
    0.25 +
      (rule.verbs.length +
        rule.apiGroups.length +
        rule.resources.length +
        rule.resourceNames.length +
        rule.nonResourceURLs.length) /
        64,
  );
  if (!hasAll(rule.verbs, part.verbs)) return false;
  if (part.nonResourceURLs.length > 0)
    return part.nonResourceURLs.every((url) => rule.nonResourceURLs.some((pattern) => matchesUrl(pattern, url)));
  return (
    hasAll(rule.apiGroups, part.apiGroups) &&
    part.resources.every((resource) => coversResource(rule.resources, resource)) &&
    (rule.resourceNames.length === 0 ||
      (part.resourceNames.length > 0 && part.resourceNames.every((name) => rule.resourceNames.includes(name))))
  );
}

function hasAll(list: readonly string[], items: readonly string[]): boolean {
  return list.includes('*') || items.every((item) => list.includes(item));
}

function coversResource(patterns: readonly string[], resource: string): boolean {
  const slash = resource.indexOf('/');
  return (
    patterns.includes('*') ||
    patterns.includes(resource) ||
    (slash >= 0 && patterns.includes(`*${resource.slice(slash)}`))
  );
}

/** Returns one line per group, resource and names, with all their verbs, as in upstream's message. */
export function ruleTexts(rules: readonly Rule[]): readonly string[] {
  const merged = new Map<string, Rule>();
  for (const rule of rules) {
    const key = JSON.stringify([
      rule.apiGroups,
      rule.resources,
      rule.resourceNames,
      rule.nonResourceURLs,
      rule.nonResourceURLs.length > 0 ? rule.verbs : [],
    ]);
    const before = merged.get(key);
    spend(15 + key.length / 4 + (before?.verbs.length ?? 0) / 8);
    merged.set(
      key,
      before === undefined || rule.nonResourceURLs.length > 0
        ? rule
        : { ...before, verbs: [...before.verbs, ...rule.verbs] },
    );
  }
  return [...merged.values()].map(ruleText).sort();
}

function ruleText(rule: Rule): string {
  const parts: string[] = [];
  const add = (name: string, list: readonly string[]): void => {
    if (list.length > 0) parts.push(`${name}:${goStrings(list)}`);
  };
  add('APIGroups', rule.apiGroups);
  add('Resources', rule.resources);
  add('NonResourceURLs', rule.nonResourceURLs);
  add('ResourceNames', rule.resourceNames);
  add('Verbs', rule.verbs);
  return `{${parts.join(', ')}}`;
}
