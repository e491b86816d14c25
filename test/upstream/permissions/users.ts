/** A test user. Its RBAC objects are created before the first request. */
export interface Requester {
  readonly as: string;
  /** The user name of the token. If absent, no token is sent. */
  readonly name?: string;
  readonly groups?: readonly string[];
  readonly headers?: Readonly<Record<string, string>>;
  /** The request comes from the front proxy, with its certificate. */
  readonly proxied?: boolean;
  /** The effective user, after impersonation or front proxy authentication. */
  readonly acts?: { readonly name: string; readonly groups: readonly string[] };
}

export const team = 'team';

export const requesters: readonly Requester[] = [
  { as: 'anonymous', acts: { name: 'system:anonymous', groups: ['system:unauthenticated'] } },
  { as: 'stranger', name: 'stranger' },
  { as: 'viewer of the namespace', name: 'viewer' },
  { as: 'editor of the namespace', name: 'editor' },
  { as: 'administrator of the namespace', name: 'keeper' },
  { as: 'owner of the namespace', name: 'owner' },
  { as: 'viewer of the cluster', name: 'overseer' },
  { as: 'reader of everything', name: 'reader' },
  { as: 'patcher', name: 'patcher' },
  { as: 'updater', name: 'updater' },
  {
    as: "front proxy's creator",
    proxied: true,
    headers: { 'x-remote-user': 'creator', 'x-remote-group': 'system:authenticated' },
    acts: { name: 'creator', groups: ['system:authenticated'] },
  },
  {
    as: 'impersonated deleter',
    name: 'deputy',
    headers: { 'impersonate-user': 'deleter' },
    acts: { name: 'deleter', groups: ['system:authenticated'] },
  },
  { as: 'node', name: 'system:node:w1', groups: ['system:nodes'] },
  { as: 'master', name: 'master', groups: ['system:masters'] },
];

/** Returns the identity that a request is authorized as. */
export function identityOf({ name = '', groups = [], acts }: Requester): { name: string; groups: readonly string[] } {
  return acts ?? { name, groups: [...groups, 'system:authenticated'] };
}

export const tokenOf = (name: string): string => `token-of-${name.replaceAll(':', '-')}`;

/** The file of --token-auth-file. */
export function tokenFile(): string {
  const users = [{ name: 'root', groups: ['system:masters'] }, ...requesters];
  return users
    .filter(({ name }) => name !== undefined)
    .map(({ name = '', groups = [] }) => `${tokenOf(name)},${name},${name}-uid,"${groups.join(',')}"\n`)
    .join('');
}

const rbac = 'rbac.authorization.k8s.io';
const everything = { apiGroups: ['*'], resources: ['*'] };
const ownRoles: Readonly<Record<string, readonly object[]>> = {
  reader: [
    { ...everything, verbs: ['get', 'list', 'watch'] },
    { nonResourceURLs: ['*'], verbs: ['get'] },
  ],
  patcher: [{ ...everything, verbs: ['patch'] }],
  updater: [{ ...everything, verbs: ['update'] }],
  creator: [{ ...everything, verbs: ['create'] }],
  deleter: [{ ...everything, verbs: ['delete', 'deletecollection'] }],
  deputy: [{ apiGroups: [''], resources: ['users'], resourceNames: ['deleter'], verbs: ['impersonate'] }],
};
const namespaced = { viewer: 'view', editor: 'edit', keeper: 'admin', owner: 'cluster-admin' } as const;

const binding = (user: string, role: string): object => ({
  metadata: { name: `rights-${user}` },
  roleRef: { apiGroup: rbac, kind: 'ClusterRole', name: role },
  subjects: [{ apiGroup: rbac, kind: 'User', name: user }],
});

const version = (name: string): object => ({
  name,
  served: true,
  storage: true,
  schema: { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } },
  subresources: {
    status: {},
    scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' },
  },
});

const definition = (plural: string, kind: string, scope: string): object => ({
  metadata: { name: `${plural}.rights.example.com` },
  spec: { group: 'rights.example.com', scope, names: { plural, kind }, versions: [version('v1')] },
});

/** The objects to create, with the path of their collection, in order. */
export const setup: readonly (readonly [string, object])[] = [
  ['/api/v1/namespaces', { metadata: { name: team } }],
  [`/api/v1/namespaces/${team}/serviceaccounts`, { metadata: { name: 'default' } }],
  ['/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition('widgets', 'Widget', 'Namespaced')],
  ['/apis/apiextensions.k8s.io/v1/customresourcedefinitions', definition('gears', 'Gear', 'Cluster')],
  ...Object.entries(ownRoles).flatMap(([user, rules]): readonly (readonly [string, object])[] => [
    [`/apis/${rbac}/v1/clusterroles`, { metadata: { name: `rights-${user}` }, rules }],
    [`/apis/${rbac}/v1/clusterrolebindings`, binding(user, `rights-${user}`)],
  ]),
  [`/apis/${rbac}/v1/clusterrolebindings`, binding('overseer', 'view')],
  ...Object.entries(namespaced).map(
    ([user, role]) => [`/apis/${rbac}/v1/namespaces/${team}/rolebindings`, binding(user, role)] as const,
  ),
];
