import { at } from '../../api/behavior.ts';
import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty } from '../../base/json.ts';
import type { User } from '../contracts/user.ts';
import type { RequestInfo } from '../contracts/request-info.ts';
import type { LevelSpec } from './limits.ts';

/** A parsed FlowSchema. */
export interface FlowSchema {
  readonly name: string;
  readonly uid: string;
  readonly level: string;
  readonly precedence: number;
  readonly distinguish: 'ByUser' | 'ByNamespace' | undefined;
  readonly rules: readonly FlowRule[];
}

/** A rule, with its subjects sorted by kind because every request is compared with most of them. */
interface FlowRule {
  readonly users: readonly string[];
  readonly groups: readonly string[];
  /** The user names of single service accounts, and the prefixes of all those in a namespace. */
  readonly accounts: readonly string[];
  readonly accountPrefixes: readonly string[];
  readonly resourceRules: readonly JsonObject[];
  readonly nonResourceRules: readonly JsonObject[];
}

function list(value: JsonValue | undefined): readonly JsonValue[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]) : [];
}

function number(value: JsonValue | undefined, fallback: number): number {
  return typeof value === 'number' ? value : fallback;
}

const precedenceDefault = 1000;

export function flowSchemaOf(object: JsonObject): FlowSchema {
  const method = at(object, 'spec', 'distinguisherMethod', 'type');
  return {
    name: textOrEmpty(at(object, 'metadata', 'name')),
    uid: textOrEmpty(at(object, 'metadata', 'uid')),
    level: textOrEmpty(at(object, 'spec', 'priorityLevelConfiguration', 'name')),
    precedence: number(at(object, 'spec', 'matchingPrecedence'), precedenceDefault),
    distinguish: method === 'ByUser' || method === 'ByNamespace' ? method : undefined,
    rules: list(at(object, 'spec', 'rules'))
      .filter(isJsonObject)
      .map(flowRuleOf),
  };
}

function flowRuleOf(rule: JsonObject): FlowRule {
  const subjects = (kind: string): readonly JsonValue[] =>
    list(rule['subjects']).filter((subject) => at(subject, 'kind') === kind);
  const accounts = subjects('ServiceAccount').map((subject) => ({
    prefix: `system:serviceaccount:${textOrEmpty(at(subject, 'serviceAccount', 'namespace'))}:`,
    name: textOrEmpty(at(subject, 'serviceAccount', 'name')),
  }));
  return {
    users: subjects('User').map((subject) => textOrEmpty(at(subject, 'user', 'name'))),
    groups: subjects('Group').map((subject) => textOrEmpty(at(subject, 'group', 'name'))),
    accounts: accounts.flatMap(({ prefix, name }) => (name === '*' ? [] : [prefix + name])),
    accountPrefixes: accounts.flatMap(({ prefix, name }) => (name === '*' ? [prefix] : [])),
    resourceRules: list(rule['resourceRules']).filter(isJsonObject),
    nonResourceRules: list(rule['nonResourceRules']).filter(isJsonObject),
  };
}

/** Parses a level. Applies the API's defaults, in case the object was stored without them. */
export function levelOf(object: JsonObject): LevelSpec {
  const exempt = at(object, 'spec', 'type') === 'Exempt';
  const part = at(object, 'spec', exempt ? 'exempt' : 'limited');
  const borrowing = at(part, 'borrowingLimitPercent');
  const queuing = at(part, 'limitResponse', 'queuing');
  return {
    name: textOrEmpty(at(object, 'metadata', 'name')),
    uid: textOrEmpty(at(object, 'metadata', 'uid')),
    exempt,
    shares: number(at(part, 'nominalConcurrencyShares'), exempt ? 0 : 30),
    lendablePercent: number(at(part, 'lendablePercent'), 0),
    ...(typeof borrowing === 'number' ? { borrowingPercent: borrowing } : {}),
    ...(!exempt && at(part, 'limitResponse', 'type') === 'Queue'
      ? {
          queuing: {
            queues: number(at(queuing, 'queues'), 64),
            handSize: number(at(queuing, 'handSize'), 8),
            lengthMax: number(at(queuing, 'queueLengthLimit'), 50),
          },
        }
      : {}),
  };
}

/** Sorts schemas in the order in which they are matched. */
export function byPrecedence(a: FlowSchema, b: FlowSchema): number {
  return a.precedence - b.precedence || (a.name < b.name ? -1 : a.name > b.name ? 1 : 0);
}

function has(values: JsonValue | undefined, wanted: string): boolean {
  const all = list(values);
  return all.includes('*') || all.includes(wanted);
}

export function schemaMatches(schema: FlowSchema, user: User, info: RequestInfo): boolean {
  return schema.rules.some((rule) => ruleMatches(rule, user, info));
}

function ruleMatches(rule: FlowRule, user: User, info: RequestInfo): boolean {
  if (!isSubject(rule, user)) return false;
  return info.resourceRequest
    ? rule.resourceRules.some((one) => resourceRuleMatches(one, info))
    : rule.nonResourceRules.some(
        (one) =>
          has(one['verbs'], info.verb) &&
          list(one['nonResourceURLs']).some((url) => urlMatches(textOrEmpty(url), info.path)),
      );
}

function isSubject({ users, groups, accounts, accountPrefixes }: FlowRule, user: User): boolean {
  return (
    users.some((name) => name === '*' || name === user.name) ||
    groups.some((name) => (name === '*' ? user.groups.length > 0 : user.groups.includes(name))) ||
    accounts.includes(user.name) ||
    accountPrefixes.some((prefix) => user.name.startsWith(prefix))
  );
}

function resourceRuleMatches(rule: JsonObject, info: RequestInfo): boolean {
  const resource = info.subresource === '' ? info.resource : `${info.resource}/${info.subresource}`;
  if (!has(rule['verbs'], info.verb) || !has(rule['apiGroups'], info.group) || !has(rule['resources'], resource))
    return false;
  return info.namespace === '' ? rule['clusterScope'] === true : has(rule['namespaces'], info.namespace);
}

function urlMatches(pattern: string, path: string): boolean {
  const prefix = pattern.endsWith('*') ? pattern.slice(0, -1) : pattern;
  return pattern === '*' || pattern === path || path.startsWith(prefix.endsWith('/') ? prefix : `${prefix}/`);
}
