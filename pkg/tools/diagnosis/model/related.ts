import type { ApiObject, Resource } from '../../../client/resource.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { resourceName } from '../../history/change.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import type { Announcement } from './announcements.ts';

const resource = (group: string, plural: string, kind: string, namespaced: boolean): Resource => ({
  group,
  version: 'v1',
  plural,
  kind,
  namespaced,
});

/** The resources that rules read on demand. */
export const relatedResources = {
  pods: resource('', 'pods', 'Pod', true),
  services: resource('', 'services', 'Service', true),
  slices: resource('discovery.k8s.io', 'endpointslices', 'EndpointSlice', true),
  policies: resource('networking.k8s.io', 'networkpolicies', 'NetworkPolicy', true),
  serviceAccounts: resource('', 'serviceaccounts', 'ServiceAccount', true),
  volumes: resource('', 'persistentvolumes', 'PersistentVolume', false),
  storageClasses: resource('storage.k8s.io', 'storageclasses', 'StorageClass', false),
  roles: resource('rbac.authorization.k8s.io', 'roles', 'Role', true),
  roleBindings: resource('rbac.authorization.k8s.io', 'rolebindings', 'RoleBinding', true),
  clusterRoles: resource('rbac.authorization.k8s.io', 'clusterroles', 'ClusterRole', false),
  clusterRoleBindings: resource('rbac.authorization.k8s.io', 'clusterrolebindings', 'ClusterRoleBinding', false),
  apiServices: resource('apiregistration.k8s.io', 'apiservices', 'APIService', false),
  gateways: resource('gateway.networking.k8s.io', 'gateways', 'Gateway', true),
  gatewayClasses: resource('gateway.networking.k8s.io', 'gatewayclasses', 'GatewayClass', false),
} as const;

export interface DataReference {
  readonly kind: 'ConfigMap' | 'Secret';
  readonly name: string;
}

export interface ObjectName {
  readonly namespace: string;
  readonly name: string;
}

export interface FoundObject extends ObjectName {
  readonly labels: Readonly<Record<string, string>>;
}

/** A property of a value that is usually an accident. */
export type Flaw = 'empty' | 'newline' | 'whitespace' | 'quoted' | 'base64' | 'binary' | 'template' | 'unescaped';

export interface DataEntry {
  /** Always undefined for a Secret, so that no rule can print its value. */
  readonly text: string | undefined;
  readonly flaw: Flaw | undefined;
  /** Equal values have equal hashes. It is undefined if the value is unknown, and must never be printed. */
  readonly hash?: number;
  /** The hash of the password in a URL or connection string. */
  readonly passwordHash?: number | undefined;
}

/** What the rules know of a ConfigMap or Secret. */
export interface Data {
  readonly entries: ReadonlyMap<string, DataEntry>;
  /** The type of a Secret. */
  readonly type: string | undefined;
  /** The hosts for which an image pull Secret has credentials. They must never be printed. */
  readonly registries?: readonly string[] | undefined;
  /** The time of the last write to the values, in milliseconds since the epoch. */
  readonly writtenAt: number | undefined;
}

/**
 * The objects and logs beyond the cluster state. Undefined means unknown, and never missing. A reader may note what was
 * requested, read it, and run the rules again, so rules request only what they need to explain a failure.
 */
export interface Related {
  /** Changes whenever more is known. */
  readonly version: number;
  get<T>(resource: Resource, namespace: string, name: string): (T & ApiObject) | 'missing' | undefined;
  /** Without a namespace, it lists the objects of all namespaces. */
  list<T>(resource: Resource, namespace?: string): readonly (T & ApiObject)[] | undefined;
  data(namespace: string, reference: DataReference): Data | 'missing' | undefined;
  /** Lists the ConfigMaps or Secrets of one namespace, or those with one name in all namespaces. It reads no values. */
  find(kind: DataReference['kind'], filter: Partial<ObjectName>): readonly FoundObject[] | undefined;
  /** Returns the ports that a container's log announces. Unlike `log`, it needs no Secrets for redaction. */
  announcements(pod: Pod, container: string): readonly Announcement[];
  /** Reports whether the end of a running container's log has errors. It needs no Secrets either. */
  hasErrors(pod: Pod, container: string): boolean;
  log(pod: Pod, container: string, previous: boolean): readonly string[] | undefined;
  /** Hides the known values of a namespace's Secrets in a text that a container wrote. */
  redact(namespace: string, text: string): string;
}

const watchedNames = new Set(watchedResources.map(resourceName));

/** Answers from a cluster state alone. `isPartial` is true if it lacks some namespaces. */
export function relatedIn(cluster: ClusterState, unlisted: ReadonlySet<string>, isPartial: boolean): Related {
  const isKnown = (name: string, namespace = ''): boolean =>
    (watchedNames.has(name) || cluster.of(name).size > 0) &&
    !unlisted.has(name) &&
    (!isPartial || [...cluster.of(name).values()].some(({ metadata }) => metadata.namespace === namespace));
  return {
    version: 0,
    get: <T>(one: Resource, namespace: string, name: string) =>
      (cluster.get(`${resourceName(one)}/${namespace}/${name}`) as (T & ApiObject) | undefined) ??
      (isKnown(resourceName(one), namespace) ? 'missing' : undefined),
    list: <T>(one: Resource, namespace?: string) =>
      isKnown(resourceName(one), namespace)
        ? ([...cluster.of(resourceName(one)).values()] as (T & ApiObject)[]).filter(
            ({ metadata }) => namespace === undefined || metadata.namespace === namespace,
          )
        : undefined,
    data: () => undefined,
    find: () => undefined,
    announcements: () => [],
    hasErrors: () => false,
    log: () => undefined,
    redact: (_, text) => text,
  };
}

function isEncodedText(value: string): boolean {
  if (value.length < 8 || value.length % 4 !== 0 || !/^[A-Za-z0-9+/]+={0,2}$/.test(value)) return false;
  return /^[ -~]+\n?$/.test(atob(value));
}

function flawOf(value: string): Flaw | undefined {
  if (value === '') return 'empty';
  if (/\uFFFD|(?![\t\n\r])\p{Cc}/u.test(value)) return 'binary';
  if (value.trim().includes('\n')) return undefined;
  if (/[\r\n]$/.test(value)) return 'newline';
  if (value !== value.trim()) return 'whitespace';
  if (/^(["']).*\1$/.test(value)) return 'quoted';
  if (/\{\{-? *\.(Values|Release)\b|^<no value>$|^%!s\(/.test(value)) return 'template';
  if (/^[\w+:]{1,30}:\/\/[^:/@]{0,100}:(?!\d+[/?,])[^@#/?]{0,100}[@#/?][^@,]{0,100}@/.test(value)) return 'unescaped';
  return isEncodedText(value) ? 'base64' : undefined;
}

/** Longer values are files, which no rule compares. */
const hashedCharsMax = 1000;

export function hashOf(value: string): number {
  let hash = value.length;
  for (const character of value.slice(0, hashedCharsMax)) hash = Math.imul(hash ^ character.charCodeAt(0), 0x1000193);
  return hash;
}

const embeddedPassword = /^[\w+:]+:\/\/[^:/@]*:([^@%$]+)@|[;&? ]password=([^;&% $]+)(?:[;& ]|$)/i;

export function entryOf(value: string): DataEntry {
  const password = embeddedPassword.exec(value.slice(0, hashedCharsMax))?.slice(1).find(Boolean);
  return {
    text: value,
    flaw: flawOf(value),
    hash: hashOf(value),
    passwordHash: password === undefined ? undefined : hashOf(password),
  };
}
