import { isJsonObject, type JsonObject, textOrEmpty } from '../../base/json.ts';
import type { Authorizer, Decision } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import { type User, authenticatedGroup } from '../contracts/user.ts';
import { shapeProblem, type FileShape } from '../../api/file-shape.ts';

interface Policy {
  readonly user: string;
  readonly group: string;
  readonly readonly: boolean;
  readonly apiGroup: string;
  readonly resource: string;
  readonly namespace: string;
  readonly nonResourcePath: string;
}

const apiVersion = 'abac.authorization.kubernetes.io/v1beta1';
const specShape = {
  user: 'string',
  group: 'string',
  readonly: 'boolean',
  apiGroup: 'string',
  resource: 'string',
  namespace: 'string',
  nonResourcePath: 'string',
} as const;
/** The oldest format has the fields of the spec at its top level. */
const lineShape: FileShape = { ...specShape, spec: specShape };
const reads: ReadonlySet<string> = new Set(['get', 'list', 'watch']);

/** Parses a policy file: one JSON object per line, comments after #. Throws with the number of the invalid line. */
export function parsePolicies(file: string, text: string): readonly Policy[] {
  return text.split(/\r?\n/).flatMap((line, i) => {
    const trimmed = line.trim();
    if (trimmed === '' || trimmed.startsWith('#')) return [];
    try {
      return [readPolicy(JSON.parse(trimmed) as unknown)];
    } catch (cause) {
      throw new Error(
        `error reading policy file ${file}, line ${i}: ${trimmed}: ${cause instanceof Error ? cause.message : String(cause)}`,
        { cause },
      );
    }
  });
}

function readPolicy(line: unknown): Policy {
  if (!isJsonObject(line)) throw new Error('not an object');
  const problem = shapeProblem(line, lineShape, 'ignore');
  if (problem !== undefined) throw new Error(`${problem.path}: ${problem.message}`);
  const version = line['apiVersion'];
  if (version === undefined && line['kind'] === undefined) return unversioned(line);
  if (version !== apiVersion || line['kind'] !== 'Policy')
    throw new Error(`only kind Policy of ${apiVersion} is supported`);
  const spec = isJsonObject(line['spec']) ? line['spec'] : {};
  const everybody = spec['user'] === '*' || spec['group'] === '*';
  return {
    user: everybody ? '' : textOrEmpty(spec['user']),
    group: everybody ? authenticatedGroup : textOrEmpty(spec['group']),
    readonly: spec['readonly'] === true,
    apiGroup: textOrEmpty(spec['apiGroup']),
    resource: textOrEmpty(spec['resource']),
    namespace: textOrEmpty(spec['namespace']),
    nonResourcePath: textOrEmpty(spec['nonResourcePath']),
  };
}

/** Reads the oldest format, which has no version. Its missing fields match everything. */
function unversioned(line: JsonObject): Policy {
  const everybody =
    textOrEmpty(line['user']) === '*' || (textOrEmpty(line['user']) === '' && textOrEmpty(line['group']) === '');
  const [resource, namespace] = [textOrEmpty(line['resource']), textOrEmpty(line['namespace'])];
  return {
    user: everybody ? '' : textOrEmpty(line['user']),
    group: everybody ? authenticatedGroup : textOrEmpty(line['group']),
    readonly: line['readonly'] === true,
    apiGroup: '*',
    resource: resource === '' ? '*' : resource,
    namespace: namespace === '' ? '*' : namespace,
    nonResourcePath: resource === '' && namespace === '' ? '*' : '',
  };
}

function is(pattern: string, value: string): boolean {
  return pattern === '*' || pattern === value;
}

function concerns({ user: name, group }: Policy, user: User): boolean {
  if (name === '' && group === '') return false;
  return (name === '' || name === user.name) && (group === '' || user.groups.includes(group));
}

function pathMatches(pattern: string, path: string): boolean {
  return is(pattern, path) || (pattern.endsWith('*') && path.startsWith(pattern.slice(0, -1)));
}

function allows(policy: Policy, attributes: RequestAttributes): boolean {
  if (!concerns(policy, attributes.user) || (policy.readonly && !reads.has(attributes.verb))) return false;
  if (!attributes.resourceRequest)
    return policy.nonResourcePath !== '' && pathMatches(policy.nonResourcePath, attributes.path);
  return (
    is(policy.namespace, attributes.namespace) &&
    is(policy.resource, attributes.resource) &&
    is(policy.apiGroup, attributes.group)
  );
}

/** Attribute-based access control: a file of policies, each of which can allow a request. */
export class AbacAuthorizer implements Authorizer {
  readonly #policies: readonly Policy[];
  constructor(policies: readonly Policy[]) {
    this.#policies = policies;
  }

  authorize(attributes: RequestAttributes): Promise<Decision> {
    const allowed = this.#policies.some((policy) => allows(policy, attributes));
    return Promise.resolve(
      allowed ? { allowed: true, reason: '' } : { allowed: undefined, reason: 'No policy matched.' },
    );
  }

  rulesFor(user: User, namespace: string): ReturnType<Authorizer['rulesFor']> {
    const own = this.#policies.filter((policy) => concerns(policy, user));
    const verbs = ({ readonly }: Policy): readonly string[] => (readonly ? ['get', 'list', 'watch'] : ['*']);
    return Promise.resolve({
      resourceRules: own
        .filter((policy) => policy.resource !== '' && is(policy.namespace, namespace))
        .map((policy) => ({ verbs: verbs(policy), apiGroups: [policy.apiGroup], resources: [policy.resource] })),
      nonResourceRules: own
        .filter((policy) => policy.nonResourcePath !== '')
        .map((policy) => ({ verbs: verbs(policy), nonResourceURLs: [policy.nonResourcePath] })),
      incomplete: false,
    });
  }
}
