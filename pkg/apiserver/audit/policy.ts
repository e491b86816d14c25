import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../base/json.ts';
import { checkDns1123Subdomain } from '../../api/names.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { shapeProblem, type FileShape } from '../../api/file-shape.ts';

export type AuditLevel = 'None' | 'Metadata' | 'Request' | 'RequestResponse';
/**
 * When an event is written: before the request is handled, when a long-running response starts, after the response, or
 * after an unexpected server error.
 */
export type Stage = 'RequestReceived' | 'ResponseStarted' | 'ResponseComplete' | 'Panic';

/** How much of a request is recorded. */
export interface Coverage {
  readonly level: AuditLevel;
  readonly omitStages: ReadonlySet<Stage>;
  readonly omitManagedFields: boolean;
}

interface ResourceRule {
  readonly group: string;
  readonly resources: readonly string[];
  readonly resourceNames: readonly string[];
}

interface Rule extends Coverage {
  readonly users: readonly string[];
  readonly userGroups: readonly string[];
  readonly verbs: readonly string[];
  readonly resources: readonly ResourceRule[];
  readonly namespaces: readonly string[];
  readonly nonResourceURLs: readonly string[];
}

const levels: readonly AuditLevel[] = ['None', 'Metadata', 'Request', 'RequestResponse'];
const stages: readonly Stage[] = ['RequestReceived', 'ResponseStarted', 'ResponseComplete', 'Panic'];
const nothing: Coverage = { level: 'None', omitStages: new Set(), omitManagedFields: false };

export class AuditConfigError extends Error {
  override readonly name = 'AuditConfigError';
  readonly code = 'badConfig';
}

function bad(path: string, cause: string): AuditConfigError {
  return new AuditConfigError(`audit policy: ${path}: ${cause}`);
}

export function atLeast(level: AuditLevel, wanted: AuditLevel): boolean {
  return levels.indexOf(level) >= levels.indexOf(wanted);
}

/**
 * The rules of an audit.k8s.io Policy. The first one that matches a request applies; without a match nothing is
 * recorded.
 */
export class AuditPolicy {
  readonly #rules: readonly Rule[];
  constructor(rules: readonly Rule[]) {
    this.#rules = rules;
  }
  coverageOf(attributes: RequestAttributes): Coverage {
    return this.#rules.find((rule) => matches(rule, attributes)) ?? nothing;
  }
}

function within(list: readonly string[], value: string): boolean {
  return list.length === 0 || list.includes(value);
}

function matches(rule: Rule, attributes: RequestAttributes): boolean {
  const { user, verb } = attributes;
  if (!within(rule.users, user.name) || !within(rule.verbs, verb)) return false;
  if (rule.userGroups.length > 0 && !rule.userGroups.some((group) => user.groups.includes(group))) return false;
  if (rule.namespaces.length > 0 || rule.resources.length > 0)
    return attributes.resourceRequest && concernsResource(rule, attributes);
  if (rule.nonResourceURLs.length > 0)
    return !attributes.resourceRequest && rule.nonResourceURLs.some((pattern) => urlMatches(pattern, attributes.path));
  return true;
}

function concernsResource(
  { namespaces, resources }: Rule,
  { namespace, group, resource, subresource, name }: RequestAttributes,
): boolean {
  if (!within(namespaces, namespace)) return false;
  if (resources.length === 0) return true;
  const full = subresource === '' ? resource : `${resource}/${subresource}`;
  return resources.some(
    (rule) =>
      (rule.group === '*' || rule.group === group) &&
      (rule.resources.length === 0 ||
        (within(rule.resourceNames, name) &&
          rule.resources.some(
            (pattern) =>
              pattern === '*' ||
              pattern === full ||
              pattern === `${resource}/*` ||
              (subresource !== '' && pattern === `*/${subresource}`),
          ))),
  );
}

function urlMatches(pattern: string, path: string): boolean {
  return pattern === '*' || pattern === path || (pattern.endsWith('*') && path.startsWith(pattern.slice(0, -1)));
}

/**
 * Reads a Policy that has been parsed from YAML. Throws AuditConfigError, which names the field. Unknown fields are
 * ignored, as upstream does, and passed to `warn`.
 */
export function readPolicy(parsed: unknown, warn: (text: string) => void = () => undefined): AuditPolicy {
  if (!isJsonObject(parsed) || parsed['kind'] !== 'Policy' || parsed['apiVersion'] !== 'audit.k8s.io/v1')
    throw bad('kind', 'the file must hold a Policy of audit.k8s.io/v1');
  const problem = shapeProblem(parsed, policyShape, 'ignore');
  if (problem !== undefined) throw bad(problem.path, problem.message);
  const known = (object: JsonObject, path: string, fields: readonly string[]): void => {
    for (const field of Object.keys(object))
      if (!fields.includes(field)) warn(`${path}${field}: unknown field; known are ${fields.join(', ')}`);
  };
  known(parsed, '', ['kind', 'apiVersion', 'metadata', 'rules', 'omitStages', 'omitManagedFields']);
  const rules = parsed['rules'];
  if (!Array.isArray(rules) || rules.length === 0)
    throw bad('rules', 'loaded illegal policy with 0 rules: at least one is needed');
  const everywhere = readStages(parsed['omitStages'], 'omitStages');
  const omitManagedFields = parsed['omitManagedFields'] === true;
  return new AuditPolicy(
    rules.map((rule: JsonValue, i) => {
      const path = `rules[${i}]`;
      if (!isJsonObject(rule)) throw bad(path, 'must be an object');
      known(rule, `${path}.`, Object.keys(ruleShape));
      for (const [j, one] of jsonObjects(rule['resources']).entries())
        known(one, `${path}.resources[${j}].`, Object.keys(ruleShape.resources[0]));
      return readRule(rule, path, everywhere, omitManagedFields);
    }),
  );
}

const ruleShape = {
  level: 'string',
  users: ['string'],
  userGroups: ['string'],
  verbs: ['string'],
  resources: [{ group: 'string', resources: ['string'], resourceNames: ['string'] }],
  namespaces: ['string'],
  nonResourceURLs: ['string'],
  omitStages: ['string'],
  omitManagedFields: 'boolean',
} as const;
const policyShape: FileShape = {
  metadata: {},
  rules: [ruleShape],
  omitStages: ['string'],
  omitManagedFields: 'boolean',
};

/** For fields that `policyShape` has checked. */
const strings = (value: JsonValue | undefined): readonly string[] => (value ?? []) as readonly string[];

function readStages(value: JsonValue | undefined, path: string): readonly Stage[] {
  const list = strings(value);
  const unknown = list.find((stage) => !(stages as readonly string[]).includes(stage));
  if (unknown !== undefined)
    throw bad(path, `Invalid value: ${JSON.stringify(unknown)}: allowed stages are ${stages.join(',')}`);
  return list as readonly Stage[];
}

function readRule(rule: JsonObject, path: string, omitStages: readonly Stage[], omitManagedFields: boolean): Rule {
  const texts = (field: string): readonly string[] => strings(rule[field]);
  const level = rule['level'];
  if (typeof level !== 'string' || !(levels as readonly string[]).includes(level))
    throw bad(
      `${path}.level`,
      `Unsupported value: ${JSON.stringify(level ?? '')}: supported values: ${levels.map((one) => JSON.stringify(one)).join(', ')}`,
    );
  const resources = jsonObjects(rule['resources']).map((one, i) => readResources(one, `${path}.resources[${i}]`));
  const [namespaces, nonResourceURLs] = [texts('namespaces'), texts('nonResourceURLs')];
  if (nonResourceURLs.length > 0 && (resources.length > 0 || namespaces.length > 0))
    throw bad(
      `${path}.nonResourceURLs`,
      'Invalid value: rules cannot apply to both regular resources and non-resource URLs',
    );
  const url = nonResourceURLs.find(
    (pattern) => pattern !== '*' && (!pattern.startsWith('/') || pattern.slice(0, -1).includes('*')),
  );
  if (url !== undefined)
    throw bad(
      `${path}.nonResourceURLs`,
      `Invalid value: ${JSON.stringify(url)}: non-resource URL rules must begin with a '/' character, with '*' at their end only`,
    );
  return {
    level: level as AuditLevel,
    omitStages: new Set([...omitStages, ...readStages(rule['omitStages'], `${path}.omitStages`)]),
    omitManagedFields: typeof rule['omitManagedFields'] === 'boolean' ? rule['omitManagedFields'] : omitManagedFields,
    users: texts('users'),
    userGroups: texts('userGroups'),
    verbs: texts('verbs'),
    namespaces,
    nonResourceURLs,
    resources,
  };
}

function readResources(given: JsonObject, path: string): ResourceRule {
  const group = given['group'] ?? '';
  const problems = typeof group === 'string' && group !== '' && group !== '*' ? checkDns1123Subdomain(group) : [];
  if (typeof group !== 'string' || problems.length > 0)
    throw bad(`${path}.group`, `Invalid value: ${JSON.stringify(group)}: ${problems.join(',')}`);
  const resources = strings(given['resources']);
  const resourceNames = strings(given['resourceNames']);
  if (resourceNames.length > 0 && resources.length === 0)
    throw bad(`${path}.resourceNames`, 'Invalid value: using resourceNames requires at least one resource');
  return { group, resources, resourceNames };
}
