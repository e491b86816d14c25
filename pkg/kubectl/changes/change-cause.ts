import type { Call } from '../command.ts';
import type { KubeObject } from '../server/object.ts';

/** The annotation that `rollout history` shows. */
export const changeCause = 'kubernetes.io/change-cause';

/**
 * With --record, annotates the object with the command line, such as: kubectl set image deployment web a=b
 * --record=true
 */
export function withChangeCause(call: Call, object: KubeObject): KubeObject {
  const cause = causeOf(call);
  if (cause === undefined) return object;
  const annotations = { ...object.metadata.annotations, [changeCause]: cause };
  return { ...object, metadata: { ...object.metadata, annotations } };
}

export function causeOf({ command, flags }: Call): string | undefined {
  if (!flags.on('record')) return undefined;
  const words = ['kubectl', command, ...flags.args, ...(flags.rest ?? [])];
  return [...words, ...flags.given.map(([name, value]) => `--${name}=${value}`)].join(' ');
}
