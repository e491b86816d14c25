import { jsonText } from '../../../base/json-text.ts';
import { localServerDryRun } from '../../changes/dry-run.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf } from '../../failure.ts';
import { allWithSelector } from '../../objects/choose.ts';
import type { JsonValue } from '../../../base/json.ts';
import { subjectFlags, subjectsOf } from '../create/role-binding.ts';
import { changeObjects, objectsToSet, withoutRecord } from './change-objects.ts';
import { withSortedKeys } from '../../../base/sort-keys.ts';

const keyOf = (subject: object): string => jsonText(withSortedKeys(subject as JsonValue));

async function run(call: Call): Promise<undefined> {
  const print = await resultPrinter(call, { typed: true });
  const { flags, namespace } = call;
  const objects = await objectsToSet(call, flags.args);
  rejectIf(localServerDryRun(call), ...allWithSelector(call), [
    !Object.keys(subjectFlags).some((name) => flags.has(name)),
    'you must specify at least one value of user, group or serviceaccount',
  ]);
  const isClusterWide = objects.some(({ object }) => object.kind === 'ClusterRoleBinding');
  const all = (name: string): readonly string[] =>
    [...new Set(flags.all(name))]
      .sort()
      .map((value) => (name === 'serviceaccount' && !isClusterWide ? value.replace(/^:/, `${namespace}:`) : value));
  const subjects = subjectsOf(all);
  await changeObjects(call, objects, print, {
    done: 'subjects updated',
    failure: 'failed to patch subjects to rolebinding:',
    change: (object) => {
      if (!['RoleBinding', 'ClusterRoleBinding'].includes(object.kind))
        throw new Failure('error: setting subjects is only supported for RoleBinding/ClusterRoleBinding');
      const old = (object['subjects'] ?? []) as readonly object[];
      const known = new Set(old.map(keyOf));
      const added = subjects.filter((subject) => !known.has(keyOf(subject)));
      return added.length === 0 ? undefined : { ...object, subjects: [...old, ...added] };
    },
  });
  return undefined;
}

export const setSubject: Command = {
  summary: 'Update the user, group, or service account in a role binding or cluster role binding',
  usage: '(-f FILENAME | TYPE NAME) [--user=username] [--group=groupname] [--serviceaccount=namespace:name]',
  writes: true,
  flags: { ...withoutRecord, ...subjectFlags },
  run,
};
