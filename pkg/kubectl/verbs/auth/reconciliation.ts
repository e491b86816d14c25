import { sameTyped } from '../../../base/same-json.ts';
import type { JsonObject, JsonValue } from '../../../base/json.ts';
import type { AggregationRule, PolicyRule, RoleRef, Subject } from '../../../generated/types/rbac-v1.ts';
import { asJson, fromJson, type KubeObject } from '../../server/object.ts';
import { ruleText, uncoveredRules } from './rule-differences.ts';

/** A Role, ClusterRole, RoleBinding or ClusterRoleBinding. */
export interface RbacObject extends KubeObject {
  readonly rules?: readonly PolicyRule[] | null;
  readonly aggregationRule?: AggregationRule;
  readonly subjects?: readonly Subject[] | null;
  readonly roleRef?: RoleRef;
}

/** The planned change, and the lines that report it. */
export interface Reconciliation {
  readonly object: KubeObject;
  /** `recreate` is needed because the roleRef of a binding is immutable. */
  readonly operation: 'none' | 'create' | 'update' | 'recreate';
  /** Whether the object has opted out with the autoupdate annotation. */
  readonly isProtected: boolean;
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

const autoupdate = 'rbac.authorization.kubernetes.io/autoupdate';

export const isBinding = ({ kind }: KubeObject): boolean => kind.endsWith('Binding');

const subjectText = ({ kind, apiGroup = '', name, namespace = '' }: Subject): string =>
  `{Kind:${kind} APIGroup:${apiGroup} Name:${name} Namespace:${namespace}}`;

export function creation(wanted: RbacObject): Reconciliation {
  const added = isBinding(wanted) ? (wanted.subjects ?? []).map(subjectText) : (wanted.rules ?? []).map(ruleText);
  return { object: wanted, operation: 'create', isProtected: false, added, removed: [] };
}

/** Adds missing entries, and removes extra entries only on request. */
export function reconciliation(current: RbacObject, wanted: RbacObject, removesExtra: boolean): Reconciliation {
  const isProtected = current.metadata.annotations?.[autoupdate] === 'false';
  if (isBinding(wanted) && !sameTyped(plain(current.roleRef), plain(wanted.roleRef)))
    return { object: wanted, operation: 'recreate', isProtected, added: [], removed: [] };
  const labelled = withMetadataMaps(current, wanted);
  const { changes, added, removed } = isBinding(wanted)
    ? subjectChanges(current, wanted, removesExtra)
    : ruleChanges(current, wanted, removesExtra);
  const object = fromJson({ ...asJson(labelled), ...changes } as JsonObject);
  const operation = labelled === current && Object.keys(changes).length === 0 ? 'none' : 'update';
  return { object, operation, isProtected, added, removed };
}

const plain = (value: unknown): JsonValue => (value ?? null) as JsonValue;

/** The object's existing labels and annotations take precedence. */
function withMetadataMaps(current: RbacObject, wanted: RbacObject): RbacObject {
  let { metadata } = current;
  for (const texts of ['labels', 'annotations'] as const) {
    const [own = {}, more = {}] = [current.metadata[texts], wanted.metadata[texts]];
    if (Object.keys(more).some((key) => own[key] === undefined))
      metadata = { ...metadata, [texts]: { ...more, ...own } };
  }
  return metadata === current.metadata ? current : { ...current, metadata };
}

interface Changes {
  readonly changes: Readonly<Record<string, unknown>>;
  readonly added: readonly string[];
  readonly removed: readonly string[];
}

function subjectChanges(current: RbacObject, wanted: RbacObject, removesExtra: boolean): Changes {
  const [own, others] = [current.subjects ?? [], wanted.subjects ?? []];
  const only = (list: readonly Subject[], other: readonly Subject[]): readonly Subject[] => {
    const known = new Set(other.map(subjectText));
    return [...new Map(list.map((subject) => [subjectText(subject), subject])).entries()].flatMap(([text, subject]) =>
      known.has(text) ? [] : [subject],
    );
  };
  const [missing, extra] = [only(others, own), only(own, others)];
  const subjects = removesExtra ? others : [...own, ...missing];
  const isChanged = missing.length > 0 || (removesExtra && extra.length > 0);
  return {
    changes: isChanged ? { subjects } : {},
    added: missing.map(subjectText),
    removed: removesExtra ? extra.map(subjectText) : [],
  };
}

function ruleChanges(current: RbacObject, wanted: RbacObject, removesExtra: boolean): Changes {
  const [own, others] = [current.rules ?? [], wanted.rules ?? []];
  const aggregates = current.aggregationRule !== undefined && wanted.aggregationRule !== undefined;
  // The rules of an aggregated ClusterRole come from other roles.
  const extra = aggregates ? [] : uncoveredRules(others, own);
  const missing = uncoveredRules(own, others);
  const isChanged = missing.length > 0 || (removesExtra && extra.length > 0);
  return {
    changes: {
      ...(isChanged && { rules: removesExtra ? others : [...own, ...missing] }),
      ...selectorChanges(current, wanted, removesExtra),
    },
    added: missing.map(ruleText),
    removed: removesExtra ? extra.map(ruleText) : [],
  };
}

function selectorChanges(current: RbacObject, wanted: RbacObject, removesExtra: boolean): Changes['changes'] {
  if (wanted.aggregationRule === undefined)
    return current.aggregationRule === undefined ? {} : { aggregationRule: undefined };
  const own = current.aggregationRule?.clusterRoleSelectors ?? [];
  const others = wanted.aggregationRule.clusterRoleSelectors ?? [];
  const only = (list: typeof own, other: typeof own): typeof own =>
    list.filter((selector) => !other.some((each) => sameTyped(plain(each), plain(selector))));
  const [missing, extra] = [only(others, own), only(own, others)];
  if (missing.length === 0 && (!removesExtra || extra.length === 0)) return {};
  return { aggregationRule: removesExtra ? wanted.aggregationRule : { clusterRoleSelectors: [...own, ...missing] } };
}
