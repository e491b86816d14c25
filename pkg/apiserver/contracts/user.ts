import { checkDns1123Label, checkDns1123Subdomain } from '../../api/names.ts';
import type { JsonObject } from '../../base/json.ts';

export interface User {
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

export const anonymousName = 'system:anonymous';
export const authenticatedGroup = 'system:authenticated';
export const unauthenticatedGroup = 'system:unauthenticated';
export const mastersGroup = 'system:masters';
export const nodesGroup = 'system:nodes';
export const nodeUserPrefix = 'system:node:';
export const serviceAccountsGroup = 'system:serviceaccounts';
const serviceAccountPrefix = 'system:serviceaccount:';

export const credentialIdKey = 'authentication.kubernetes.io/credential-id';

export const anonymousUser: User = { name: anonymousName, uid: '', groups: [unauthenticatedGroup], extra: {} };

/** Adds the group system:authenticated, which every user except the anonymous one is in. */
export function withAuthenticatedGroup(user: User): User {
  if (user.name === anonymousName) return user;
  if (user.groups.includes(authenticatedGroup) || user.groups.includes(unauthenticatedGroup)) return user;
  return { ...user, groups: [...user.groups, authenticatedGroup] };
}

export function serviceAccountUserName(namespace: string, name: string): string {
  return `${serviceAccountPrefix}${namespace}:${name}`;
}

export function serviceAccountGroups(namespace: string): readonly string[] {
  return [serviceAccountsGroup, `${serviceAccountsGroup}:${namespace}`];
}

/** Splits system:serviceaccount:NAMESPACE:NAME; returns undefined for any other name. */
export function splitServiceAccountUserName(
  userName: string,
): { readonly namespace: string; readonly name: string } | undefined {
  if (!userName.startsWith(serviceAccountPrefix)) return undefined;
  const parts = userName.slice(serviceAccountPrefix.length).split(':');
  const [namespace, name] = parts;
  if (parts.length !== 2 || namespace === undefined || name === undefined) return undefined;
  const isValid = checkDns1123Label(namespace).length === 0 && checkDns1123Subdomain(name).length === 0;
  return isValid ? { namespace, name } : undefined;
}

/** Returns the node of a kubelet: a user system:node:NAME in the group system:nodes. Undefined for other users. */
export function kubeletNodeOf(user: User): { readonly name: string } | undefined {
  if (!user.name.startsWith(nodeUserPrefix) || !user.groups.includes(nodesGroup)) return undefined;
  return { name: user.name.slice(nodeUserPrefix.length) };
}

/** Returns the NAME in system:node:NAME, regardless of the user's groups; undefined for any other user name. */
export function nodeNameOfUser(userName: string): string | undefined {
  const name = userName.startsWith(nodeUserPrefix) ? userName.slice(nodeUserPrefix.length) : '';
  return checkDns1123Subdomain(name).length === 0 ? name : undefined;
}

/** Returns the UserInfo of the API, without empty fields. */
export function userInfo({ name, uid, groups, extra }: User): JsonObject {
  return {
    ...(name === '' ? {} : { username: name }),
    ...(uid === '' ? {} : { uid }),
    ...(groups.length === 0 ? {} : { groups }),
    ...(Object.keys(extra).length === 0 ? {} : { extra }),
  };
}
