import type { ServiceAccount } from '../../../generated/types/core-v1.ts';
import type { PolicyRule, Role, RoleBinding } from '../../../generated/types/rbac-v1.ts';
import { relatedResources } from '../model/related.ts';
import { patchTemplateCommand } from '../rules/commands.ts';
import { commandLine } from '../rules/containers.ts';
import { codeList } from '../rules/problem.ts';
import { type Cause, type Failure, type Join } from './failure.ts';
import { mountAt, mountsOf } from './mounts.ts';

const tokenDirectory = '/var/run/secrets/kubernetes.io/serviceaccount';

interface Request {
  readonly verb: string;
  readonly resource: string;
  readonly group: string;
  /** Undefined at the cluster scope. */
  readonly namespace: string | undefined;
}

/** Reads the request from the API server's message, or else from an API URL in the container's command. */
function requestOf(line: string, { view }: Failure): Request | undefined {
  const message = /cannot ([a-z]+) resource "([\w./-]+)" in API group "([\w.-]*)"(?: in the namespace "([\w-]+)")?/;
  const [, verb, resource = '', group = '', namespace] = message.exec(line.replaceAll('\\"', '"')) ?? [];
  if (verb !== undefined) return { verb, resource, group, namespace };
  const url =
    /(?:kubernetes\.default|KUBERNETES_SERVICE)\S{0,80}?\/(?:api|apis\/([\w.-]+))\/v\w+\/(?:namespaces\/([^/\s]+)\/)?([a-z]+)(\/\w)?/;
  const found = url.exec(commandLine(view.spec));
  if (found === null) return undefined;
  const scope = found[2]?.includes('$') ? view.pod.pod.metadata.namespace : found[2];
  return { verb: found[4] ? 'get' : 'list', resource: found[3] ?? '', group: found[1] ?? '', namespace: scope };
}

const lists = (values: readonly string[] | undefined, value: string): boolean =>
  values?.some((one) => one === '*' || one === value) === true;

/** Returns the fields of a rule that keep it from allowing a request. */
const gapsOf = (rule: PolicyRule, { verb, resource, group }: Request): readonly string[] =>
  [
    !lists(rule.verbs, verb) && `the verb \`${verb}\``,
    !lists(rule.apiGroups, group) && `the API group \`"${group}"\``,
    !lists(rule.resources, resource) && `the resource \`${resource}\``,
    (rule.resourceNames ?? []).length > 0 && 'access beyond its `resourceNames`',
  ].filter((gap) => gap !== false);

const bindingName = ({ kind, metadata }: RoleBinding): string => `${kind} \`${metadata.name}\``;

function rulesOf(
  { roleRef, metadata }: RoleBinding,
  { context }: Failure,
): readonly PolicyRule[] | 'missing' | undefined {
  const role =
    roleRef.kind === 'Role'
      ? context.related.get<Role>(relatedResources.roles, metadata.namespace ?? '', roleRef.name)
      : context.related.get<Role>(relatedResources.clusterRoles, '', roleRef.name);
  return typeof role === 'object' ? (role.rules ?? []) : role;
}

/** Explains why a binding that comes close does not allow the request. */
function nearMiss(binding: RoleBinding, request: Request, failure: Failure): Cause | undefined {
  const { namespace } = failure.workload;
  const account = failure.view.pod.pod.spec?.serviceAccountName ?? 'default';
  const scope = binding.metadata.namespace;
  const accounts = (binding.subjects ?? []).filter(({ kind }) => kind === 'ServiceAccount');
  const groups = ['system:authenticated', 'system:serviceaccounts', `system:serviceaccounts:${namespace}`];
  const own =
    accounts.find((one) => one.name === account && (one.namespace ?? scope) === namespace) ??
    binding.subjects?.find(
      ({ name }) =>
        name === `system:serviceaccount:${namespace}:${account}` ||
        (groups.includes(name) && !binding.metadata.name?.startsWith('system:')),
    );
  const namesake = binding.subjects?.find(
    ({ name }) => name === account && (account !== 'default' || scope === namespace),
  );
  const neighbor = account === 'default' ? accounts.find((one) => (one.namespace ?? scope) === namespace) : undefined;
  if (!own && !namesake && !neighbor) return undefined;
  const rules = rulesOf(binding, failure);
  const role = `${binding.roleRef.kind} \`${binding.roleRef.name}\``;
  if (rules === 'missing' && own)
    return { details: `${bindingName(binding)} refers to ${role}, which does not exist.` };
  if (typeof rules !== 'object') return undefined;
  const [gaps] = rules
    .filter(({ resources }) =>
      resources?.some((one) => one === '*' || request.resource.startsWith(one.toLowerCase().split('/')[0] ?? '')),
    )
    .map((rule) => gapsOf(rule, request))
    .sort((a, b) => a.length - b.length);
  if (gaps === undefined) return undefined;
  if (gaps.length > 0) return own && { details: `Its ${role} lacks ${gaps.join(' and ')}.` };
  if (own === undefined && namesake !== undefined)
    return {
      details: `${bindingName(binding)} would allow it, but its subject is the ${namesake.kind} \`${account}\`${namesake.namespace ? ` of namespace \`${namesake.namespace}\`` : ''}. Correct the subject.`,
    };
  if (own === undefined)
    return {
      details: `${bindingName(binding)} allows it for ServiceAccount \`${neighbor?.name}\`, but the pod does not set \`serviceAccountName\`.`,
      suggestion: patchTemplateCommand(failure.workload, { serviceAccountName: neighbor?.name }),
    };
  if (scope === undefined || scope === request.namespace)
    return { details: `${bindingName(binding)} allows it now, so the error may be outdated.`, isGuess: true };
  const needed =
    request.namespace === undefined
      ? 'a ClusterRole and a ClusterRoleBinding'
      : `a RoleBinding in \`${request.namespace}\``;
  return { details: `${bindingName(binding)} applies only in namespace \`${scope}\`. This request needs ${needed}.` };
}

function deniedRequest(line: string, failure: Failure): Cause | undefined {
  if (line.includes('attempting to grant RBAC'))
    return { details: 'Its ServiceAccount can grant only permissions that it has. Add those that the error lists.' };
  const user = /User \\?"([^"\\]+)/.exec(line)?.[1];
  if (user === 'system:anonymous')
    return { details: `It calls the API server without a token. Send \`${tokenDirectory}/token\` as a bearer token.` };
  const request = requestOf(line, failure);
  if (request === undefined) return undefined;
  const { related } = failure.context;
  const account = failure.view.pod.pod.spec?.serviceAccountName ?? 'default';
  // The request was made with other credentials, or for another user.
  if (user !== undefined && !user.includes('[redacted]') && !user.endsWith(`:${account}`)) return undefined;
  const scopes = new Set([request.namespace ?? failure.workload.namespace, failure.workload.namespace]);
  const all = [
    ...[...scopes].map((scope) => related.list<RoleBinding>(relatedResources.roleBindings, scope)),
    related.list<RoleBinding>(relatedResources.clusterRoleBindings),
  ];
  const misses = all.flatMap((list) => list ?? []).flatMap((binding) => nearMiss(binding, request, failure) ?? []);
  // A binding that allows the request outweighs those that do not.
  const near = misses.find(({ isGuess }) => isGuess) ?? misses[0];
  const scope = request.namespace === undefined ? 'at the cluster scope' : `in namespace \`${request.namespace}\``;
  const denied = `RBAC denied a request: ServiceAccount \`${account}\` cannot ${request.verb} ${codeList([request.resource])} ${scope}.`;
  const kinds = request.namespace === undefined ? 'a ClusterRole and a ClusterRoleBinding' : 'a Role and a RoleBinding';
  return { ...near, details: `${denied} ${near?.details ?? `Grant it with ${kinds}.`}` };
}

function missingToken({ view, context, workload }: Failure): Cause | undefined {
  if (mountAt(view, tokenDirectory)?.root === tokenDirectory) return undefined;
  const { automountServiceAccountToken, serviceAccountName = 'default' } = view.pod.pod.spec ?? {};
  const account = context.related.get<ServiceAccount>(
    relatedResources.serviceAccounts,
    workload.namespace,
    serviceAccountName,
  );
  const isOff = typeof account === 'object' && account.automountServiceAccountToken === false;
  if (automountServiceAccountToken !== false && !isOff) return undefined;
  const owner = automountServiceAccountToken === false ? 'The pod' : `ServiceAccount \`${serviceAccountName}\``;
  return {
    details: `${owner} has \`automountServiceAccountToken: false\`, so the container has no token for the API server.`,
    suggestion: patchTemplateCommand(workload, { automountServiceAccountToken: true }),
  };
}

function otherAudience({ view }: Failure): Cause | undefined {
  const command = commandLine(view.spec);
  const audience = mountsOf(view)
    .filter(
      ({ root }) =>
        root === tokenDirectory || (command.includes(root) && /kubernetes\.default|KUBERNETES_SERVICE/.test(command)),
    )
    .flatMap(({ volume }) => volume.projected?.sources ?? [])
    .find(({ serviceAccountToken: token }) => token?.audience && !token.audience.includes('kubernetes'))
    ?.serviceAccountToken?.audience;
  return audience === undefined
    ? undefined
    : { details: `Its token has \`audience: ${audience}\`, which is not the API server. Remove \`audience\`.` };
}

function missingKubeconfig(line: string, paths: readonly string[], { view }: Failure): Cause | undefined {
  if (!/kube-?config.*(no configuration|no such file)|\.kube\/config.*no such file/i.test(line)) return undefined;
  // The pod is meant to have that file, so its volume is the cause.
  const volumes = paths.map((path) => mountAt(view, path)?.volume);
  if (volumes.some((volume) => volume !== undefined && volume.emptyDir === undefined)) return undefined;
  return {
    details:
      "A pod has no kubeconfig. Use the client's in-cluster configuration, which reads the token of the ServiceAccount.",
    mayBeIntended: true,
  };
}

/** Joins a failed request to the API server with the pod's ServiceAccount and its bindings. */
export const permissionCause: Join = ({ kind, line, paths }, failure) =>
  (/kubernetes\.io\/serviceaccount|in-?cluster config|system:anonymous|localhost:8080( was refused|\/(api|version))|service token file/i.test(
    line,
  )
    ? missingToken(failure)
    : undefined) ??
  missingKubeconfig(line, paths, failure) ??
  (kind === 'credentials' && /unauthorized/i.test(line) ? otherAudience(failure) : undefined) ??
  (kind === 'forbidden' ? deniedRequest(line, failure) : undefined);
