import { formatTime } from '../../../api/meta/time.ts';
import { lateResultPrinter } from '../../changes/result-printer.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, Failures, PrefixedFailure, rejectIf, StatusError } from '../../failure.ts';
import { fileFlags, printFlags } from '../../flags/flag-sets.ts';
import { text } from '../../flags/flag.ts';
import { collectObjects, errorsOfEach } from '../../objects/read-objects.ts';
import { pluralOf } from '../../server/kind.ts';
import type { KubeObject } from '../../server/object.ts';

interface Switch {
  readonly done: string;
  /** Returns the patch, or the reason why the object cannot be changed. */
  readonly patch: (object: KubeObject, nowMs: number) => object | string;
}

const isPaused = (object: KubeObject): boolean =>
  (object['spec'] as { readonly paused?: boolean } | undefined)?.paused === true;

async function run(call: Call, { done, patch }: Switch): Promise<undefined> {
  const print = await lateResultPrinter(call, true);
  rejectIf([call.flags.args.length === 0 && !call.flags.hasFiles, 'required resource not specified']);
  const { objects, errors } = await collectObjects(call, { kindMeansAll: true, typed: true });
  if (objects.length + errors.length === 0) call.terminal.err(`No resources found in ${call.namespace} namespace.\n`);
  const failed = await errorsOfEach(objects, async (found) => {
    const body = patch(found.object, call.terminal.clock.nowMs());
    if (typeof body === 'string') throw new PrefixedFailure(`error: ${pluralOf(found.kind)} "${found.name}" ${body}`);
    const reply = await patchObject(call, found, { type: 'strategic', body, manager: 'kubectl-rollout' }).catch(
      (err: unknown) => {
        throw err instanceof StatusError ? new Failure(`error: failed to patch: ${err.message}`) : err;
      },
    );
    print(reply, done);
  });
  if (errors.length + failed.length > 0) throw new Failures([...errors, ...failed]);
  return undefined;
}

const switchCommand = (summary: string, turn: Switch): Command => ({
  summary,
  names: 'objects',
  usage: 'RESOURCE',
  writes: true,
  flags: { ...fileFlags, ...printFlags, selector: text('l'), 'field-manager': text() },
  run: (call) => run(call, turn),
});

export const pause = switchCommand('Mark the provided resource as paused', {
  done: 'paused',
  patch: (object) => {
    if (object.kind !== 'Deployment') return 'pausing is not supported';
    return isPaused(object) ? 'is already paused' : { spec: { paused: true } };
  },
});

export const resume = switchCommand('Resume a paused resource', {
  done: 'resumed',
  patch: (object) => {
    if (object.kind !== 'Deployment') return 'resuming is not supported';
    return isPaused(object) ? { spec: { paused: null } } : 'is not paused';
  },
});

export const restart = switchCommand('Restart a resource', {
  done: 'restarted',
  patch: (object, nowMs) => {
    if (!['Deployment', 'DaemonSet', 'StatefulSet'].includes(object.kind)) return 'restarting is not supported';
    if (isPaused(object)) return "can't restart paused deployment (run rollout resume first)";
    const annotations = { 'kubectl.kubernetes.io/restartedAt': formatTime(nowMs) };
    return { spec: { template: { metadata: { annotations } } } };
  },
});
