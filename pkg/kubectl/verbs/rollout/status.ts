import type { DaemonSet, Deployment, StatefulSet } from '../../../generated/types/apps-v1.ts';
import type { Call, Command } from '../../command.ts';
import { startDeadline } from '../../deadline.ts';
import { Failure } from '../../failure.ts';
import { fileFlags } from '../../flags/flag-sets.ts';
import { duration, int, on, text } from '../../flags/flag.ts';
import { followObject } from '../../objects/follow-object.ts';
import { type KubeObject, objectName } from '../../server/object.ts';
import { forEachRollout } from './rollout-objects.ts';

interface Progress {
  readonly text: string;
  readonly isDone: boolean;
}
const waiting = (text: string): Progress => ({ text: `${text}\n`, isDone: false });
const done = (text: string): Progress => ({ text: `${text}\n`, isDone: true });

export const revisionAnnotation = 'deployment.kubernetes.io/revision';

function deploymentProgress({ metadata, spec, status }: Deployment, revision: number): Progress {
  const name = JSON.stringify(metadata.name);
  const running = Number(metadata.annotations?.[revisionAnnotation] ?? 0);
  if (revision > 0 && revision !== running)
    throw new Failure(`error: desired revision (${revision}) is different from the running revision (${running})`);
  if ((metadata.generation ?? 0) > (status.observedGeneration ?? 0))
    return waiting('Waiting for deployment spec update to be observed...');
  const progressing = status.conditions?.find(({ type }) => type === 'Progressing');
  if (progressing?.reason === 'ProgressDeadlineExceeded')
    throw new Failure(`error: deployment ${name} exceeded its progress deadline`);
  const { replicas = 0, updatedReplicas = 0, availableReplicas = 0 } = status;
  const start = `Waiting for deployment ${name} rollout to finish:`;
  if (updatedReplicas < (spec.replicas ?? 1))
    return waiting(`${start} ${updatedReplicas} out of ${spec.replicas ?? 1} new replicas have been updated...`);
  if (replicas > updatedReplicas)
    return waiting(`${start} ${replicas - updatedReplicas} old replicas are pending termination...`);
  if (availableReplicas < updatedReplicas)
    return waiting(`${start} ${availableReplicas} of ${updatedReplicas} updated replicas are available...`);
  return done(`deployment ${name} successfully rolled out`);
}

const needsRollingUpdate = (type: string | undefined): void => {
  if (type !== 'RollingUpdate')
    throw new Failure('error: rollout status is only available for RollingUpdate strategy type');
};

function daemonSetProgress({ metadata, spec, status }: DaemonSet): Progress {
  needsRollingUpdate(spec.updateStrategy?.type);
  const name = JSON.stringify(metadata.name);
  if ((metadata.generation ?? 0) > (status.observedGeneration ?? 0))
    return waiting('Waiting for daemon set spec update to be observed...');
  const { desiredNumberScheduled: wanted = 0, updatedNumberScheduled: updated = 0, numberAvailable = 0 } = status;
  const start = `Waiting for daemon set ${name} rollout to finish:`;
  if (updated < wanted) return waiting(`${start} ${updated} out of ${wanted} new pods have been updated...`);
  if (numberAvailable < wanted)
    return waiting(`${start} ${numberAvailable} of ${wanted} updated pods are available...`);
  return done(`daemon set ${name} successfully rolled out`);
}

function statefulSetProgress({ metadata, spec, status }: StatefulSet): Progress {
  needsRollingUpdate(spec.updateStrategy?.type);
  const { observedGeneration = 0, readyReplicas = 0, updatedReplicas = 0, currentReplicas = 0 } = status;
  if (observedGeneration === 0 || (metadata.generation ?? 0) > observedGeneration)
    return waiting('Waiting for statefulset spec update to be observed...');
  const wanted = spec.replicas ?? 1;
  if (readyReplicas < wanted) return waiting(`Waiting for ${wanted - readyReplicas} pods to be ready...`);
  const rolling = spec.updateStrategy?.rollingUpdate;
  if (rolling !== undefined && rolling !== null) {
    const part = wanted - (rolling.partition ?? 0);
    if (updatedReplicas < part)
      return waiting(
        `Waiting for partitioned roll out to finish: ${updatedReplicas} out of ${part} new pods have been updated...`,
      );
    return done(`partitioned roll out complete: ${updatedReplicas} new pods have been updated...`);
  }
  if (status.updateRevision !== status.currentRevision)
    return waiting(
      `waiting for statefulset rolling update to complete ${updatedReplicas} pods at revision ${status.updateRevision}...`,
    );
  return done(`statefulset rolling update complete ${currentReplicas} pods at revision ${status.currentRevision}...`);
}

function progressOf(object: KubeObject, revision: number): Progress {
  const typed = object as unknown;
  if (object.kind === 'Deployment') return deploymentProgress(typed as Deployment, revision);
  return object.kind === 'DaemonSet'
    ? daemonSetProgress(typed as DaemonSet)
    : statefulSetProgress(typed as StatefulSet);
}

async function run(call: Call): Promise<undefined> {
  const { flags, server, terminal } = call;
  const revision = flags.int('revision', 0);
  if (revision < 0) throw new Failure(`error: revision must be a positive integer: ${revision}`);
  await forEachRollout(
    call,
    async (found) => {
      if (!['Deployment', 'DaemonSet', 'StatefulSet'].includes(found.kind.kind))
        throw new Failure(
          `error: no status viewer has been implemented for ${[found.kind.kind, found.kind.group].filter((part) => part !== '').join('.')}`,
        );
      const late = new Failure('error: timed out waiting for the condition');
      const deadline = startDeadline(call.signal, terminal.clock, flags.ms('timeout', 0), late);
      try {
        for await (const object of followObject(
          server,
          { ...found, name: objectName(found.object) },
          deadline.signal,
        )) {
          if (object === undefined) throw new Failure('error: object has been deleted');
          const { text: line, isDone } = progressOf(object, revision);
          terminal.out(line);
          if (isDone || !flags.on('watch', true)) break;
        }
      } finally {
        deadline.end();
      }
    },
    true,
  );
  return undefined;
}

export const status: Command = {
  summary: 'Show the status of the rollout',
  names: 'objects',
  usage: '(TYPE NAME | TYPE/NAME)',
  flags: { ...fileFlags, revision: int(), selector: text('l'), timeout: duration(), watch: on('w') },
  run,
};
