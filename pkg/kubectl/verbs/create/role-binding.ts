import type { Call } from '../../command.ts';
import { Failure } from '../../failure.ts';
import { many, text } from '../../flags/flag.ts';
import { generatorCommand } from './generator.ts';

const apiGroup = 'rbac.authorization.k8s.io';
export const subjectFlags = { user: many(), group: many(), serviceaccount: many() };

/** Returns the subjects from --user, --group and --serviceaccount. */
export function subjectsOf(all: (flag: string) => readonly string[]): readonly object[] {
  return [
    ...all('user').map((name) => ({ kind: 'User', apiGroup, name })),
    ...all('group').map((name) => ({ kind: 'Group', apiGroup, name })),
    ...all('serviceaccount').map((account) => {
      const [namespace = '', name = '', ...more] = account.split(':');
      if (namespace === '' || name === '' || more.length > 0)
        throw new Failure('error: serviceaccount must be <namespace>:<name>');
      return { kind: 'ServiceAccount', name, namespace };
    }),
  ];
}

const fields = (call: Call, kind: string, name: string): object => {
  const subjects = subjectsOf((flag) => call.flags.all(flag));
  return { ...(subjects.length > 0 && { subjects }), roleRef: { apiGroup, kind, name } };
};

export const roleBinding = generatorCommand({
  summary: 'Create a role binding for a particular role or cluster role',
  usage: 'NAME --clusterrole=NAME|--role=NAME [--user=username] [--group=groupname] [--serviceaccount=namespace:name]',
  flags: { ...subjectFlags, clusterrole: text(), role: text() },
  failure: 'failed to create rolebinding:',
  draft: (call, name) => {
    const [role, clusterRole] = [call.flags.text('role', ''), call.flags.text('clusterrole', '')];
    if ((role === '') === (clusterRole === ''))
      throw new Failure('error: exactly one of clusterrole or role must be specified');
    const target = role === '' ? fields(call, 'ClusterRole', clusterRole) : fields(call, 'Role', role);
    return { kind: 'RoleBinding', apiVersion: `${apiGroup}/v1`, metadata: { name }, ...target };
  },
});

export const clusterRoleBinding = generatorCommand({
  summary: 'Create a cluster role binding for a particular cluster role',
  usage: 'NAME --clusterrole=NAME [--user=username] [--group=groupname] [--serviceaccount=namespace:name]',
  flags: { ...subjectFlags, clusterrole: text() },
  required: ['clusterrole'],
  failure: 'failed to create clusterrolebinding:',
  isClusterScoped: true,
  draft: (call, name) => ({
    kind: 'ClusterRoleBinding',
    apiVersion: `${apiGroup}/v1`,
    metadata: { name },
    ...fields(call, 'ClusterRole', call.flags.text('clusterrole', '')),
  }),
});
