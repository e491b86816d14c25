import { checkDomainPath } from '../../api/names.ts';
import { BoundedCache } from '../../base/collections/bounded-cache.ts';
import {
  type User,
  anonymousName,
  authenticatedGroup,
  mastersGroup,
  nodeNameOfUser,
  nodesGroup,
  serviceAccountGroups,
  splitServiceAccountUserName,
  unauthenticatedGroup,
} from '../contracts/user.ts';
import { ApiError } from '../contracts/api-error.ts';
import { type Authorizer } from '../contracts/authorizer.ts';
import { type RequestAttributes } from '../contracts/request-attributes.ts';
import { forbiddenError } from '../contracts/forbidden-error.ts';
import type { Features } from '../../api/features/features.ts';

export interface Impersonated {
  readonly user: User;
  /** The verb that allowed it, where it was a narrower one than `impersonate`. */
  readonly constraint?: string;
}

interface Mode {
  readonly name: 'associated-node' | 'arbitrary-node' | 'serviceaccount' | 'user-info' | 'legacy';
  /** Reports whether the mode applies to this pair of users. */
  readonly fits: (wanted: User, requester: User) => boolean;
}

/** With this many groups or extra values, permission for all of them is checked first, in one call. */
const wildcardCheckMin = 4;
const rememberedRequestersMax = 1024;
const nodeNameKey = 'authentication.kubernetes.io/node-name';

const onlyNamed = ({ uid, groups, extra }: User): boolean =>
  uid === '' && groups.length === 0 && Object.keys(extra).length === 0;

/** The narrowest mode comes first. */
const modes: readonly Mode[] = [
  {
    name: 'associated-node',
    fits: (wanted, requester) =>
      onlyNamed(wanted) && ownNode(requester) !== undefined && ownNode(requester) === nodeNameOfUser(wanted.name),
  },
  { name: 'arbitrary-node', fits: (wanted) => onlyNamed(wanted) && nodeNameOfUser(wanted.name) !== undefined },
  {
    name: 'serviceaccount',
    fits: (wanted) => onlyNamed(wanted) && splitServiceAccountUserName(wanted.name) !== undefined,
  },
  {
    name: 'user-info',
    fits: ({ name }) => nodeNameOfUser(name) === undefined && splitServiceAccountUserName(name) === undefined,
  },
  { name: 'legacy', fits: () => true },
];

/** Returns the node on which the pod of a service account runs, from its token. */
function ownNode({ name, extra }: User): string | undefined {
  const values = extra[nodeNameKey] ?? [];
  return splitServiceAccountUserName(name) !== undefined && values.length === 1 ? values[0] : undefined;
}

/**
 * Decides who may impersonate whom. The constrained modes require permission to impersonate that kind of user
 * (impersonate:MODE), and permission for this action as such a user (impersonate-on:MODE:VERB). The legacy verb
 * `impersonate` allows everything that the other user may do.
 */
export class Impersonation {
  readonly #authorizer: Authorizer;
  /**
   * The mode that last succeeded for a user. It is tried first: clients mostly use the same mode, and its error message
   * is the most useful one.
   */
  readonly #lastMode = new BoundedCache<string, Mode>(rememberedRequestersMax);
  readonly #modes: readonly Mode[];
  constructor(authorizer: Authorizer, features: Features) {
    this.#modes = features.enabled('ConstrainedImpersonation') ? modes : modes.filter(({ name }) => name === 'legacy');
    this.#authorizer = authorizer;
  }

  /**
   * Returns the impersonated user. When no mode allows it, throws the error of the first mode tried. `action` is the
   * request with its authenticated user.
   */
  async become(wanted: User, action: RequestAttributes): Promise<Impersonated> {
    const last = this.#lastMode.get(action.user.name);
    let first: ApiError | undefined;
    for (const mode of last === undefined ? this.#modes : [last, ...this.#modes.filter((other) => other !== last)]) {
      if (!mode.fits(wanted, action.user)) continue;
      try {
        const user = await this.#try(mode, wanted, action);
        this.#lastMode.set(action.user.name, mode);
        return mode.name === 'legacy' ? { user } : { user, constraint: `impersonate:${mode.name}` };
      } catch (err) {
        if (!(err instanceof ApiError)) throw err;
        first ??= err;
      }
    }
    throw first ?? new Error('all impersonation modes failed');
  }

  async #try({ name: mode }: Mode, wanted: User, action: RequestAttributes): Promise<User> {
    // The permission for the associated node covers every node, so the check uses only the keys of `extra`, not their
    // values.
    const requester =
      mode === 'associated-node'
        ? {
            ...action.user,
            extra: { 'authentication.kubernetes.io/associated-node-keys': Object.keys(action.user.extra).sort() },
          }
        : action.user;
    if (mode !== 'legacy')
      await this.#require({ ...action, user: requester, verb: `impersonate-on:${mode}:${action.verb}` });
    const part = (resource: string, name: string, more: Partial<RequestAttributes> = {}): RequestAttributes => ({
      user: requester,
      verb: mode === 'legacy' ? 'impersonate' : `impersonate:${mode}`,
      resourceRequest: true,
      path: '',
      group: 'authentication.k8s.io',
      version: 'v1',
      resource,
      subresource: '',
      namespace: '',
      name,
      ...more,
    });
    const core = mode === 'legacy' ? { group: '' } : {};
    const account = splitServiceAccountUserName(wanted.name);
    const node = mode === 'legacy' ? undefined : nodeNameOfUser(wanted.name);
    if (account !== undefined)
      await this.#require(part('serviceaccounts', account.name, { ...core, namespace: account.namespace }));
    else if (node !== undefined) await this.#require(part('nodes', mode === 'associated-node' ? '*' : node));
    else await this.#require(part('users', wanted.name, core));
    if (wanted.uid !== '') await this.#require(part('uids', wanted.uid));
    const groups = wanted.groups.map((name) => part('groups', name, core));
    const extras = Object.entries(wanted.extra).flatMap(([key, values]) =>
      values.map((name) => part('userextras', name, { subresource: key })),
    );
    if (mode !== 'legacy') checkGroups(wanted, part);
    await this.#requireAll(groups, mode === 'legacy' ? undefined : part('groups', '*'));
    if (mode !== 'legacy') checkExtra(wanted, part);
    await this.#requireAll(extras, mode === 'legacy' ? undefined : part('userextras', '*', { subresource: '*' }));
    const implied =
      node !== undefined
        ? [nodesGroup]
        : account !== undefined && wanted.groups.length === 0
          ? serviceAccountGroups(account.namespace)
          : wanted.groups;
    return { ...wanted, groups: withLoginGroup(wanted.name, implied) };
  }

  async #requireAll(parts: readonly RequestAttributes[], all: RequestAttributes | undefined): Promise<void> {
    if (
      all !== undefined &&
      parts.length >= wildcardCheckMin &&
      (await this.#authorizer.authorize(all)).allowed === true
    )
      return;
    for (const part of parts) await this.#require(part);
  }

  async #require(attributes: RequestAttributes): Promise<void> {
    const { allowed, reason, error } = await this.#authorizer.authorize(attributes);
    if (allowed !== true)
      throw forbiddenError(attributes, [error ?? '', reason].filter((text) => text !== '').join(': '));
  }
}

type Part = (resource: string, name: string) => RequestAttributes;

/** The legacy verb allows what these two functions reject, for compatibility with old clients. */
function checkGroups({ groups }: User, part: Part): void {
  if (groups.includes(''))
    throw forbiddenError(part('groups', ''), 'impersonating the empty string group is not allowed');
  if (groups.includes(mastersGroup))
    throw forbiddenError(part('groups', mastersGroup), `impersonating the ${mastersGroup} group is not allowed`);
}

function checkExtra({ extra }: User, part: Part): void {
  for (const [key, values] of Object.entries(extra)) {
    const [problem] = checkDomainPath(key);
    if (problem !== undefined)
      throw forbiddenError(
        part('userextras', ''),
        `impersonating an invalid key in extra is not allowed: extra.key: Invalid value: ${JSON.stringify(problem.value)}: ${problem.message}`,
      );
    if (values.includes(''))
      throw forbiddenError(part('userextras', ''), 'impersonating the empty string value in extra is not allowed');
  }
}

function withLoginGroup(name: string, groups: readonly string[]): readonly string[] {
  const login = name === anonymousName ? unauthenticatedGroup : authenticatedGroup;
  return groups.includes(login) || groups.includes(unauthenticatedGroup) ? groups : [...groups, login];
}
