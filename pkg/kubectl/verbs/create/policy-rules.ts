import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { list, many } from '../../flags/flag.ts';
import type { Kind } from '../../server/kind.ts';

export const ruleFlags = { verb: list(), resource: list(), 'resource-name': many() };

const standardVerbs =
  '* get delete list create update patch watch proxy deletecollection use bind escalate impersonate'.split(' ');
const roles = ['roles.rbac.authorization.k8s.io', 'clusterroles.rbac.authorization.k8s.io'];
/** Verbs that apply only to specific resources. */
const ownerOfVerb: Readonly<Record<string, readonly string[]>> = {
  use: ['podsecuritypolicies.policy', 'podsecuritypolicies.extensions'],
  bind: roles,
  escalate: roles,
  impersonate: ['users.', 'serviceaccounts.', 'groups.', 'userextras.authentication.k8s.io'],
};

export function verbsOf({ flags }: Call): readonly string[] {
  const verbs = [...new Set(flags.all('verb'))];
  if (verbs.length === 0) throw new Failure('error: at least one verb must be specified');
  return verbs.includes('*') ? ['*'] : verbs;
}

interface Target {
  readonly group: string;
  readonly resource: string;
}

async function targetOf(call: Call, arg: string, verbs: readonly string[]): Promise<Target> {
  const [named = '', ...below] = arg.split('/');
  const [resource = '', ...groups] = named.split('.');
  if (resource === '') throw new Failure('error: resource must be specified if apiGroup/subresource specified');
  const subresource = below.length > 0 ? `/${below.join('/')}` : '';
  if (resource === '*') return { group: groups.join('.'), resource: `*${subresource}` };
  const kind: Kind | undefined = await call.server.kind(named).catch(() => undefined);
  const target = { group: kind?.group ?? groups.join('.'), resource: kind?.plural ?? resource };
  let isSpecial = false;
  for (const verb of verbs) {
    const owners = ownerOfVerb[verb];
    if (owners === undefined) continue;
    if (!owners.includes(`${target.resource}.${target.group}`))
      throw new Failure(`error: can not perform '${verb}' on '${target.resource}' in group '${target.group}'`);
    isSpecial = true;
  }
  if (kind === undefined && !isSpecial)
    throw new Failure(
      `the server doesn't have a resource type ${JSON.stringify(resource)}${groups.length > 0 ? ` in group ${JSON.stringify(groups.join('.'))}` : ''}`,
    );
  return { ...target, resource: `${target.resource}${subresource}` };
}

/** Returns one rule for each API group. */
export async function resourceRules(call: Call, verbs: readonly string[]): Promise<readonly object[]> {
  const { flags, terminal } = call;
  for (const verb of verbs)
    if (!standardVerbs.includes(verb)) terminal.err(`Warning: '${verb}' is not a standard resource verb\n`);
  const targets: Target[] = [];
  const resources = flags.all('resource');
  for (const arg of resources.includes('*') ? ['*'] : resources) targets.push(await targetOf(call, arg, verbs));
  const resourceNames = [...new Set(flags.all('resource-name'))];
  return [...new Set(targets.map(({ group }) => group))].sort().map((group) => ({
    verbs,
    apiGroups: [group],
    resources: [...new Set(targets.filter((target) => target.group === group).map(({ resource }) => resource))],
    ...(resourceNames.length > 0 && { resourceNames }),
  }));
}
