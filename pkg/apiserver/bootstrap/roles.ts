import { perFeatures, type Features } from '../../api/features/features.ts';
import type { JsonObject } from '../../base/json.ts';
import { parseRules, type Rule } from '../authorization/rules.ts';
import { componentRoles } from './component-roles.ts';
import { controllerRoles } from './controller-roles.ts';
import { gatedRoles } from './gated-roles.ts';

export const rbacGroup = 'rbac.authorization.k8s.io';
const rbacVersion = `${rbacGroup}/v1`;

/**
 * Labels and annotations of all RBAC bootstrap objects. A user who sets autoupdate to "false" disables the
 * reconciliation of that object.
 */
const bootstrapMetadata = {
  labels: { 'kubernetes.io/bootstrapping': 'rbac-defaults' },
  annotations: { 'rbac.authorization.kubernetes.io/autoupdate': 'true' },
};

/**
 * Returns the bootstrap roles and cluster roles. A line without indentation starts a role: `[namespace/]name`, then
 * `+label` for a label with the value "true" and `<label` for an aggregation selector. Indented lines are its rules:
 * `verbs | groups | resources [| names]` or `verbs | URLs`; the core group is written `core`.
 */
export function bootstrapRoles(features: Features): readonly JsonObject[] {
  const added = gatedRules.filter((row) => ('gate' in row ? features.enabled(row.gate) : features.atLeast(row.since)));
  const gated = gatedRoles.filter(({ gate }) => features.enabled(gate)).map(({ roles }) => roles);
  return [...baseRoles(features), ...gated].flatMap(parseRoles).map((role) => {
    const name = (role['metadata'] as JsonObject)['name'];
    const more = added.filter((row) => row.role === name).flatMap((row) => row.rules.map(parseRule));
    return more.length === 0 ? role : { ...role, rules: [...(role['rules'] as readonly JsonObject[]), ...more] };
  });
}

/** Returns the roles of components and of controllers, without the permissions that these features lack. */
function baseRoles(features: Features): readonly [components: string, controllers: string] {
  const lacking = laterPermissions.filter(
    (row) => !('gate' in row ? features.enabled(row.gate) : features.atLeast(row.since)),
  );
  const reduced = (roles: string): string => lacking.reduce((text, { pattern }) => text.replace(pattern, ''), roles);
  return [reduced(componentRoles), reduced(controllerRoles)];
}

/** The parts of the base roles that earlier versions lack. */
const laterPermissions = [
  { since: '1.35', pattern: /,events\.k8s\.io(?<=^system:(?:aggregate-to-\w+ .*|node)\n(?: {2}.*\n)*.*)/gm },
  { gate: 'ComponentFlagz', pattern: /\/flagz,/g },
  { gate: 'ComponentStatusz', pattern: /,\/statusz/g },
  { gate: 'DRADeviceTaints', pattern: /^system:controller:device-taint-eviction-controller\n(?: {2}.*\n)*/gm },
  { gate: 'DRAExtendedResource', pattern: /^ {2}create,delete \| resource\.k8s\.io \| resourceclaims\n/gm },
  { gate: 'DRAResourceClaimGranularStatusAuthorization', pattern: /^.* resourceclaims\/binding\n/gm },
] as const;

/** Rules that roles have only with a feature gate, or from a version on. */
const gatedRules = [
  {
    since: '1.37',
    role: 'system:controller:node-controller',
    rules: ['get,list,watch | coordination.k8s.io | leases'],
  },
  {
    gate: 'ClusterTrustBundle',
    role: 'system:node',
    rules: ['get,list,watch | certificates.k8s.io | clustertrustbundles'],
  },
  {
    gate: 'PodCertificateRequest',
    role: 'system:node',
    rules: ['create,get,list,watch | certificates.k8s.io | podcertificaterequests'],
  },
  {
    gate: 'NodeControllerLeaseCircuitBreaker',
    role: 'system:controller:node-controller',
    rules: ['get,list,watch | coordination.k8s.io | leases'],
  },
  {
    gate: 'DRADeviceTaintRules',
    role: 'system:kube-scheduler',
    rules: ['get,list,watch | resource.k8s.io | devicetaintrules'],
  },
  {
    gate: 'DRADeviceTaintRules',
    role: 'system:controller:device-taint-eviction-controller',
    rules: [
      'patch,update | resource.k8s.io | devicetaintrules/status',
      'get,list,watch | resource.k8s.io | devicetaintrules',
    ],
  },
] as const;

/** Parsed roles by source string. Each server startup needs them three times. */
const parsed = new Map<string, readonly JsonObject[]>();

function parseRoles(text: string): readonly JsonObject[] {
  const known = parsed.get(text);
  if (known !== undefined) return known;
  const roles: { head: string; rules: string[] }[] = [];
  for (const line of text.split('\n')) {
    if (line === '') continue;
    if (line.startsWith('  ')) roles.at(-1)?.rules.push(line.trim());
    else roles.push({ head: line, rules: [] });
  }
  const made = roles.map(({ head, rules }) => parseRole(head, rules));
  parsed.set(text, made);
  return made;
}

function parseRole(head: string, rules: readonly string[]): JsonObject {
  const [path = '', ...flags] = head.split(' ');
  const slash = path.indexOf('/');
  const labels = Object.fromEntries(
    flags.filter((flag) => flag.startsWith('+')).map((flag) => [flag.slice(1), 'true']),
  );
  const selectors = flags
    .filter((flag) => flag.startsWith('<'))
    .map((flag) => ({ matchLabels: { [flag.slice(1)]: 'true' } }));
  return {
    kind: slash < 0 ? 'ClusterRole' : 'Role',
    apiVersion: rbacVersion,
    metadata: {
      name: path.slice(slash + 1),
      ...(slash < 0 ? {} : { namespace: path.slice(0, slash) }),
      labels: { ...bootstrapMetadata.labels, ...labels },
      annotations: bootstrapMetadata.annotations,
    },
    rules: selectors.length > 0 ? null : rules.map(parseRule),
    ...(selectors.length > 0 ? { aggregationRule: { clusterRoleSelectors: selectors } } : {}),
  };
}

function parseRule(line: string): JsonObject {
  const [verbs = [], second = [], resources, resourceNames] = line
    .split(' | ')
    .map((column) => column.split(',').map((item) => (item === 'core' ? '' : item)));
  if (resources === undefined) return { verbs, nonResourceURLs: second };
  return { verbs, apiGroups: second, resources, ...(resourceNames === undefined ? {} : { resourceNames }) };
}

/** Returns the rules of the role system:node, which the Node authorizer grants in addition to those of its graph. */
export function nodeRules(features: Features): readonly Rule[] {
  return parseRules(
    bootstrapRoles(features).find((role) => (role['metadata'] as JsonObject)['name'] === 'system:node'),
  );
}

/**
 * Each line has a role name (the binding has the same name, unless it is written NAME=ROLE), then the subjects: u: for
 * a user, g: for a group, s: for a service account in kube-system.
 */
const clusterBindings = [
  'coxswain:step-teller g:system:nodes u:system:kube-controller-manager u:system:kube-scheduler u:system:kube-proxy s:kube-proxy',
  'cluster-admin g:system:masters',
  'system:basic-user g:system:authenticated',
  'system:discovery g:system:authenticated',
  'system:kube-controller-manager u:system:kube-controller-manager',
  'system:kube-dns s:kube-dns',
  'system:kube-scheduler u:system:kube-scheduler',
  'system:monitoring g:system:monitoring',
  'system:node',
  'system:node-proxier u:system:kube-proxy',
  'system:public-info-viewer g:system:authenticated g:system:unauthenticated',
  'system:service-account-issuer-discovery g:system:serviceaccounts',
  'system:volume-scheduler u:system:kube-scheduler',
];

const namespacedBindings = [
  'kube-public/system:controller:bootstrap-signer s:bootstrap-signer',
  'kube-system/system::extension-apiserver-authentication-reader=extension-apiserver-authentication-reader u:system:kube-controller-manager u:system:kube-scheduler',
  'kube-system/system::leader-locking-kube-controller-manager u:system:kube-controller-manager s:kube-controller-manager s:leader-election-controller',
  'kube-system/system::leader-locking-kube-scheduler u:system:kube-scheduler s:kube-scheduler',
  'kube-system/system:controller:bootstrap-signer s:bootstrap-signer',
  'kube-system/system:controller:cloud-provider s:cloud-provider',
  'kube-system/system:controller:token-cleaner s:token-cleaner',
];

/** Cached, because each server startup needs them twice. */
export const bootstrapBindings = perFeatures((features): readonly JsonObject[] => {
  const gated = gatedRoles.filter(({ gate }) => features.enabled(gate));
  const prefix = 'system:controller:';
  const ofControllers = [baseRoles(features)[1], ...gated.map(({ roles }) => roles)]
    .flatMap(parseRoles)
    .filter((role) => role['kind'] === 'ClusterRole')
    .map((role) => String((role['metadata'] as JsonObject)['name']))
    .filter((name) => name.startsWith(prefix))
    .map((name) => `${name} s:${name.slice(prefix.length)}`);
  const others = gated.flatMap(({ bindings = [] }) => bindings);
  return [...clusterBindings, ...others, ...ofControllers, ...namespacedBindings].map(parseBinding);
});

function parseBinding(line: string): JsonObject {
  const [path = '', ...subjects] = line.split(' ');
  const slash = path.indexOf('/');
  const [name = '', role = name] = path.slice(slash + 1).split('=');
  const metadata = { name, ...(slash < 0 ? {} : { namespace: path.slice(0, slash) }), ...bootstrapMetadata };
  return {
    kind: slash < 0 ? 'ClusterRoleBinding' : 'RoleBinding',
    apiVersion: rbacVersion,
    metadata,
    ...(subjects.length === 0 ? {} : { subjects: subjects.map(parseSubject) }),
    roleRef: { apiGroup: rbacGroup, kind: slash < 0 ? 'ClusterRole' : 'Role', name: role },
  };
}

function parseSubject(text: string): JsonObject {
  const name = text.slice(2);
  if (text.startsWith('s:')) return { kind: 'ServiceAccount', name, namespace: 'kube-system' };
  return { kind: text.startsWith('g:') ? 'Group' : 'User', apiGroup: rbacGroup, name };
}
