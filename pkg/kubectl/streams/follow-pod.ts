import type { Pod } from '../../generated/types/core-v1.ts';
import { isPodReady } from '../../api/pod.ts';
import type { Call } from '../command.ts';
import { startDeadline } from '../deadline.ts';
import { Failure } from '../failure.ts';
import { followObject } from '../objects/follow-object.ts';
import { copyLog } from './copy-log.ts';
import { runRemotely, wantsTty } from './remote-command.ts';
import { asTyped } from '../server/object.ts';

const isEnded = ({ status }: Pod): boolean => status.phase === 'Succeeded' || status.phase === 'Failed';

async function waitFor(call: Call, name: string, isReached: (pod: Pod) => boolean): Promise<Pod> {
  const { server, namespace, terminal, flags } = call;
  const late = new Failure('error: timed out waiting for the condition');
  const deadline = startDeadline(call.signal, terminal.clock, flags.ms('pod-running-timeout', 60_000), late);
  try {
    const location = { kind: await server.kind('pods'), namespace, name };
    for await (const object of followObject(server, location, deadline.signal)) {
      const pod = object && asTyped<Pod>(object);
      if (pod === undefined) throw new Failure('Error from server (NotFound): pods "" not found');
      if (isReached(pod)) return pod;
    }
    throw late;
  } finally {
    deadline.end();
  }
}

/** Attaches to a newly created pod, and returns the exit code of its only container. */
export async function followPod(call: Call, name: string): Promise<number | undefined> {
  const { flags, terminal, namespace } = call;
  const pod = await waitFor(call, name, (state) => isEnded(state) || isPodReady(state));
  const source = { namespace, pod: name, container: name };
  if (isEnded(pod)) await copyLog(call, source, {});
  else {
    try {
      await runRemotely(call, { ...source, stdin: flags.on('stdin'), tty: wantsTty(call) });
    } catch (err) {
      if (!(err instanceof Failure)) throw err;
      const why = err.message.replace(/^error: /, '');
      terminal.err(`warning: couldn't attach to pod/${name}, falling back to streaming logs: ${why}\n`);
      await copyLog(call, source, {});
    }
  }
  if (flags.on('leave-stdin-open') || pod.spec.restartPolicy === 'Always') return undefined;
  const last = await waitFor(call, name, isEnded);
  const ended = last.status.containerStatuses?.[0]?.state?.terminated;
  if (last.status.phase === 'Succeeded') return undefined;
  if (ended === undefined || ended.exitCode === 0)
    throw new Failure(`error: pod ${namespace}/${name} failed with unknown exit code`);
  throw new Failure(`pod ${namespace}/${name} terminated (${ended.reason})\n${ended.message ?? ''}`, ended.exitCode);
}
