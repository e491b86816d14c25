import {
  matchesLabels,
  requirementsOfSelector,
  type Labels,
  type Requirement,
} from '../../api/selectors/label-selector.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue, textsOf } from '../../base/json.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import { labelsOf } from '../contracts/object-meta.ts';
import type { ReviewedRequest, ReviewedResource } from './reviewed-request.ts';

/** The requests that a webhook or policy applies to, parsed for matching. */
export interface Criteria {
  /** undefined: every request. */
  readonly rules: readonly Rule[] | undefined;
  readonly excluded: readonly Rule[];
  /** Rules also match other versions of the same objects (matchPolicy Equivalent). */
  readonly equivalent: boolean;
  /** undefined: all namespaces. */
  readonly namespaces: readonly Requirement[] | undefined;
  readonly objects: readonly Requirement[] | undefined;
}

interface Rule {
  readonly operations: readonly string[];
  readonly groups: readonly string[];
  readonly versions: readonly string[];
  readonly resources: readonly { readonly resource: string; readonly subresource: string }[];
  readonly scope: string;
  /** Empty: any name. */
  readonly names: readonly string[];
}

function ruleOf(rule: JsonObject): Rule {
  const scope = rule['scope'];
  return {
    operations: textsOf(rule['operations']),
    groups: textsOf(rule['apiGroups']),
    versions: textsOf(rule['apiVersions']),
    names: textsOf(rule['resourceNames']),
    resources: textsOf(rule['resources']).map((text) => {
      const slash = text.indexOf('/');
      return slash < 0
        ? { resource: text, subresource: '' }
        : { resource: text.slice(0, slash), subresource: text.slice(slash + 1) };
    }),
    scope: typeof scope === 'string' ? scope : '*',
  };
}

function requirements(selector: JsonValue | undefined): readonly Requirement[] | undefined {
  if (!isJsonObject(selector)) return undefined;
  const list = requirementsOfSelector(selector as LabelSelector) ?? [];
  return list.length === 0 ? undefined : list;
}

/** Returns the criteria of a webhook, whose requests must match a rule. Throws SelectorError. */
export function webhookCriteria(hook: JsonObject): Criteria {
  return { ...criteriaOf(hook), rules: jsonObjects(hook['rules']).map(ruleOf) };
}

/**
 * Returns the criteria of matchConstraints or matchResources, where no rules means all requests. Throws SelectorError.
 */
export function policyCriteria(match: JsonObject | undefined): Criteria {
  const rules = jsonObjects(match?.['resourceRules']).map(ruleOf);
  return {
    ...criteriaOf(match ?? {}),
    rules: rules.length === 0 ? undefined : rules,
    excluded: jsonObjects(match?.['excludeResourceRules']).map(ruleOf),
  };
}

function criteriaOf(match: JsonObject): Omit<Criteria, 'rules'> {
  return {
    excluded: [],
    equivalent: match['matchPolicy'] === 'Equivalent',
    namespaces: requirements(match['namespaceSelector']),
    objects: requirements(match['objectSelector']),
  };
}

/**
 * Returns undefined when the request does not match. Throws 404 when only its namespace, which no longer exists, is
 * left to check.
 */
export async function matching(criteria: Criteria, subject: ReviewedRequest): Promise<ReviewedResource | undefined> {
  if (criteria.excluded.length > 0 && ruleMatch(criteria.excluded, criteria.equivalent, subject) !== undefined)
    return undefined;
  const match = criteria.rules === undefined ? subject.own : ruleMatch(criteria.rules, criteria.equivalent, subject);
  if (match === undefined || !objectsMatch(criteria.objects, subject)) return undefined;
  return (await namespaceMatches(criteria.namespaces, subject)) ? match : undefined;
}

function ruleMatch(
  rules: readonly Rule[],
  equivalent: boolean,
  subject: ReviewedRequest,
): ReviewedResource | undefined {
  if (rules.some((rule) => fits(rule, subject.own, subject))) return subject.own;
  if (!equivalent) return undefined;
  for (const rule of rules) {
    const found = subject.equivalents().find((other) => fits(rule, other, subject));
    if (found !== undefined) return found;
  }
  return undefined;
}

function fits(rule: Rule, { group, version, resource }: ReviewedResource, { attributes }: ReviewedRequest): boolean {
  const { operation, subresource, namespace, name } = attributes;
  if (!has(rule.operations, operation) || !has(rule.groups, group) || !has(rule.versions, version)) return false;
  if (
    !rule.resources.some(
      (one) =>
        (one.resource === '*' || one.resource === resource) &&
        (one.subresource === '*' || one.subresource === subresource),
    )
  )
    return false;
  // A request for a Namespace has its name as the request namespace, but the object is cluster-scoped.
  const namespaced = namespace !== '' && !(group === '' && resource === 'namespaces');
  if ((rule.scope === 'Namespaced' && !namespaced) || (rule.scope === 'Cluster' && namespaced)) return false;
  return rule.names.length === 0 || rule.names.includes(name);
}

function has(list: readonly string[], wanted: string): boolean {
  return list.includes('*') || list.includes(wanted);
}

function objectsMatch(
  wanted: readonly Requirement[] | undefined,
  { attributes: { object, oldObject, operation, subresource } }: ReviewedRequest,
): boolean {
  if (wanted === undefined) return true;
  // CONNECT options have no metadata. A Scale has metadata, but not the labels of its workload.
  if (operation === 'CONNECT') return false;
  const labels = (one: JsonObject): Labels => (subresource === 'scale' && one['kind'] !== 'Scale' ? {} : labelsOf(one));
  return [object, oldObject].some((one) => one !== undefined && matchesLabels(wanted, labels(one)));
}

async function namespaceMatches(
  wanted: readonly Requirement[] | undefined,
  subject: ReviewedRequest,
): Promise<boolean> {
  const {
    attributes: { namespace, resource, subresource, operation, object },
  } = subject;
  if (wanted === undefined || (namespace === '' && resource !== 'namespaces')) return true;
  // The labels in the request decide, not the stored ones.
  if (resource === 'namespaces' && subresource === '' && (operation === 'CREATE' || operation === 'UPDATE'))
    return matchesLabels(wanted, labelsOf(object));
  return matchesLabels(wanted, labelsOf(await subject.namespace(namespace)));
}
