import { type FunctionDeclaration, type Library, declare, memberOverload } from '../functions.ts';
import { boolType, opaqueType, stringType } from '../types.ts';
import { CelOpaque, type CelValue, Failure, type Outcome } from '../values.ts';
import { matchesPattern } from './patterns.ts';

export const authorizerType = opaqueType('kubernetes.authorization.Authorizer');
export const pathCheckType = opaqueType('kubernetes.authorization.PathCheck');
export const groupCheckType = opaqueType('kubernetes.authorization.GroupCheck');
export const resourceCheckType = opaqueType('kubernetes.authorization.ResourceCheck');
export const decisionType = opaqueType('kubernetes.authorization.Decision');

/** One check by the authorizer. Exactly one of `path` and `resource` is set. */
export interface AuthorizationCheck {
  readonly verb: string;
  /** Check this service account instead of the user who made the request. */
  readonly serviceAccount?: { readonly namespace: string; readonly name: string };
  readonly path?: string;
  readonly resource?: ResourceCheck;
}

export interface ResourceCheck {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
  readonly fieldSelector: string;
  readonly labelSelector: string;
}

export interface AuthorizationDecision {
  readonly allowed: boolean;
  readonly reason: string;
  readonly error?: string;
}

/**
 * Returns the result of a check, or undefined when it is not known yet. The evaluation then throws
 * `PendingAuthorization`, and the caller starts it again with the result.
 */
export type AuthorizationHost = (question: AuthorizationCheck) => AuthorizationDecision | undefined;

/** Ends an evaluation that needs the result of an asynchronous check. */
export class PendingAuthorization extends Error {
  readonly question: AuthorizationCheck;

  constructor(question: AuthorizationCheck) {
    super('an authorization check has to be awaited');
    this.question = question;
  }
}

interface AuthorizerState {
  readonly host: AuthorizationHost;
  readonly serviceAccount?: { readonly namespace: string; readonly name: string };
}

interface Check extends AuthorizerState {
  readonly path?: string;
  readonly resource?: ResourceCheck;
}

/** Returns the value of the variable `authorizer`. */
export function authorizerValue(host: AuthorizationHost): CelOpaque {
  return new CelOpaque(authorizerType.name, { host } satisfies AuthorizerState);
}

/** Returns the value of the variable `authorizer.requestResource`. */
export function requestResourceValue(
  host: AuthorizationHost,
  resource: Partial<ResourceCheck> & { readonly group: string; readonly resource: string },
): CelOpaque {
  return resourceCheck({ host, resource: { ...emptyResource, ...resource } });
}

const emptyResource: ResourceCheck = {
  group: '',
  resource: '',
  subresource: '',
  namespace: '',
  name: '',
  fieldSelector: '',
  labelSelector: '',
};

function resourceCheck(check: Check): CelOpaque {
  return new CelOpaque(resourceCheckType.name, check);
}

function content(value: CelValue | undefined): Check {
  return (value as CelOpaque).content as Check;
}

const label = '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$';
const subdomain = '^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$';

function serviceAccount(checking: AuthorizerState, namespace: string, name: string): Outcome {
  if (name.length > 253 || matchesPattern(name, subdomain) !== true) return new Failure('Invalid service account name');
  if (namespace.length > 63 || matchesPattern(namespace, label) !== true)
    return new Failure('Invalid service account namespace');
  return new CelOpaque(authorizerType.name, {
    host: checking.host,
    serviceAccount: { namespace, name },
  } satisfies AuthorizerState);
}

function path(checking: AuthorizerState, text: string): Outcome {
  return text.trim() === ''
    ? new Failure('path must not be empty')
    : new CelOpaque(pathCheckType.name, { ...checking, path: text } satisfies Check);
}

function resource(check: Check, name: string): Outcome {
  if (name.trim() === '') return new Failure('resource must not be empty');
  return resourceCheck({ ...check, resource: { ...(check.resource ?? emptyResource), resource: name } });
}

function narrow(name: keyof ResourceCheck, id: string): FunctionDeclaration {
  return declare(
    name,
    memberOverload(id, [resourceCheckType, stringType], resourceCheckType, (value, text) => {
      const check = content(value);
      return resourceCheck({ ...check, resource: { ...(check.resource ?? emptyResource), [name]: text as string } });
    }),
  );
}

function authorize({ host, ...question }: Check, verb: string): Outcome {
  const full: AuthorizationCheck = { ...question, verb };
  const response = host(full);
  if (response === undefined) throw new PendingAuthorization(full);
  return new CelOpaque(decisionType.name, response);
}

function responseOf(value: CelValue | undefined): AuthorizationDecision {
  return (value as CelOpaque).content as AuthorizationDecision;
}

/** Authorization checks. */
export const authorizerLibrary: Library = [
  declare(
    'path',
    memberOverload('authorizer_path', [authorizerType, stringType], pathCheckType, (value, text) =>
      path(content(value), text as string),
    ),
  ),
  declare(
    'group',
    memberOverload(
      'authorizer_group',
      [authorizerType, stringType],
      groupCheckType,
      (value, group) =>
        new CelOpaque(groupCheckType.name, {
          ...content(value),
          resource: { ...emptyResource, group: group as string },
        }),
    ),
  ),
  declare(
    'serviceAccount',
    memberOverload(
      'authorizer_serviceaccount',
      [authorizerType, stringType, stringType],
      authorizerType,
      (value, namespace, name) => serviceAccount(content(value), namespace as string, name as string),
    ),
  ),
  declare(
    'resource',
    memberOverload('groupcheck_resource', [groupCheckType, stringType], resourceCheckType, (value, name) =>
      resource(content(value), name as string),
    ),
  ),
  narrow('subresource', 'resourcecheck_subresource'),
  narrow('namespace', 'resourcecheck_namespace'),
  narrow('name', 'resourcecheck_name'),
  narrow('fieldSelector', 'authorizer_fieldselector'),
  narrow('labelSelector', 'authorizer_labelselector'),
  declare(
    'check',
    memberOverload('pathcheck_check', [pathCheckType, stringType], decisionType, (value, verb) =>
      authorize(content(value), verb as string),
    ),
    memberOverload('resourcecheck_check', [resourceCheckType, stringType], decisionType, (value, verb) =>
      authorize(content(value), verb as string),
    ),
  ),
  declare(
    'errored',
    memberOverload('decision_errored', [decisionType], boolType, (value) => responseOf(value).error !== undefined),
  ),
  declare(
    'error',
    memberOverload('decision_error', [decisionType], stringType, (value) => responseOf(value).error ?? ''),
  ),
  declare(
    'allowed',
    memberOverload('decision_allowed', [decisionType], boolType, (value) => responseOf(value).allowed),
  ),
  declare(
    'reason',
    memberOverload('decision_reason', [decisionType], stringType, (value) => responseOf(value).reason),
  ),
];
