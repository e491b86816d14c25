import { partsOf, type ObjectId } from '../../history/change.ts';

/** Cluster users choose object names, and some kinds allow characters that a shell or kubectl would interpret. */
const safeWord = /^\w[\w.:@-]*$/;

function commandLine(
  verb: string,
  id: ObjectId,
  flags: readonly (readonly [string, string])[] = [],
): string | undefined {
  const { resource, namespace, name } = partsOf(id);
  // The namespace is always given, because the terminal's default may be another one.
  const all = namespace === '' ? flags : [['-n', namespace] as const, ...flags];
  if (![resource, name, ...all.map(([, value]) => value)].every((word) => safeWord.test(word))) return undefined;
  return ['kubectl', verb, `${resource}/${name}`, ...all.flat()].join(' ');
}

/** Returns the command that edits or deletes an object, or undefined if its name is not safe to put into a shell. */
export const objectCommand = (verb: 'edit' | 'delete', id: ObjectId): string | undefined => commandLine(verb, id);

/** Returns the command that opens a shell in a container. */
export function shellCommand(pod: ObjectId, container: string): string | undefined {
  const command = commandLine('exec -it', pod, [['-c', container]]);
  return command && `${command} -- sh`;
}
