import type { Call } from '../command.ts';
import { Failure } from '../failure.ts';
import { fileFlags } from '../flags/flag-sets.ts';
import { duration, on, text } from '../flags/flag.ts';
import { chooseContainer } from '../objects/containers.ts';
import { podOwner, podsForObject } from '../objects/pods-for-object.ts';

/** Flags of the commands that connect to a running container. */
export const containerFlags = {
  ...fileFlags,
  container: text('c'),
  'pod-running-timeout': duration(),
  quiet: on('q'),
  stdin: on('i'),
  tty: on('t'),
};

/** Returns the container that the command line selects. Throws Failure for a completed pod. */
export async function runningContainer(
  call: Call,
  word: string | undefined,
  action: 'attach' | 'exec into',
): Promise<{ readonly namespace: string; readonly pod: string; readonly container: string }> {
  const { flags, terminal } = call;
  const [pod] = await podsForObject(call, await podOwner(call, word));
  if (pod === undefined) throw new Failure('error: expected a resource');
  const { phase } = pod.status;
  if (phase === 'Succeeded' || phase === 'Failed')
    throw new Failure(`error: cannot ${action} a container in a completed pod; current phase is ${phase}`);
  const container = chooseContainer(pod, flags.text('container', ''), flags.on('quiet') ? undefined : terminal.err);
  const { name = '', namespace = '' } = pod.metadata;
  return { namespace, pod: name, container };
}
