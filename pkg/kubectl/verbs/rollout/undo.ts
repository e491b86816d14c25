import type { PodTemplateSpec } from '../../../generated/types/core-v1.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { lastApplied } from '../../changes/last-applied.ts';
import { lateResultPrinter } from '../../changes/result-printer.ts';
import { type Patch, patchObject } from '../../changes/write-requests.ts';
import type { Call, Command } from '../../command.ts';
import { linesFor } from '../../describe/lines-for.ts';
import { podTemplateLines } from '../../describe/pod-template.ts';
import { Failure, StatusError } from '../../failure.ts';
import { fileFlags, printFlags } from '../../flags/flag-sets.ts';
import { int, text } from '../../flags/flag.ts';
import { samePodTemplate, withoutHash } from '../../objects/pod-template.ts';
import type { FoundObject } from '../../objects/read-objects.ts';
import { forEachRollout } from './rollout-objects.ts';
import { type Revision, revisionsOf } from './revisions.ts';
import { revisionAnnotation } from './status.ts';

/** Deployment annotations that are not copied from a ReplicaSet. */
const ownAnnotations = [
  lastApplied,
  revisionAnnotation,
  'deployment.kubernetes.io/revision-history',
  'deployment.kubernetes.io/desired-replicas',
  'deployment.kubernetes.io/max-replicas',
  'deprecated.deployment.rollback.to',
];

function chosen(revisions: readonly Revision[], number: number, { kind, name }: FoundObject): Revision {
  const found = number === 0 ? revisions.at(-2) : revisions.find((revision) => revision.number === number);
  if (found !== undefined) return found;
  if (number !== 0) throw new Failure(`error: unable to find specified revision ${number} in history`);
  throw new Failure(
    kind.kind === 'Deployment'
      ? `error: no rollout history found for deployment ${JSON.stringify(name)}`
      : 'error: no last revision to roll back to',
  );
}

function patchTo({ source, template }: Revision, { object }: FoundObject): Patch {
  const manager = undefined;
  if (object.kind !== 'Deployment') return { type: 'strategic', body: source['data'], manager };
  const entries = (
    annotations: Readonly<Record<string, string>> = {},
    own: boolean,
  ): readonly (readonly [string, string])[] =>
    Object.entries(annotations).filter(([key]) => ownAnnotations.includes(key) === own);
  const annotations = Object.fromEntries([
    ...entries(object.metadata.annotations, true),
    ...entries(source.metadata.annotations, false),
  ]);
  const body = [
    { op: 'replace', path: '/spec/template', value: withoutHash(template) },
    { op: 'replace', path: '/metadata/annotations', value: annotations },
  ];
  return { type: 'json', body, manager };
}

async function undoOne(call: Call, found: FoundObject): Promise<string> {
  const number = call.flags.int('to-revision', 0);
  const { kind, group } = found.kind;
  const name = group === '' ? kind : `${kind}.${group}`;
  if (['Job.batch', 'CronJob.batch', 'Pod', 'ReplicaSet.apps', 'ReplicationController'].includes(name))
    throw new Failure(`error: no rollbacker has been implemented for "${name}"`);
  if (!['Deployment.apps', 'DaemonSet.apps', 'StatefulSet.apps'].includes(name))
    throw new Failure(
      `error: error retrieving rollbacker for "${name}", no visitor method exists for {${group} ${kind}}`,
    );
  const { template: present, paused } = found.object['spec'] as {
    readonly template: PodTemplateSpec;
    readonly paused?: boolean;
  };
  const revision = chosen(await revisionsOf(call, found), number, found);
  if (dryRunOf(call) === 'client') {
    const lines = await linesFor(call.server, revision.template);
    podTemplateLines(lines, revision.template);
    return kind === 'Deployment' ? lines.rawText : `will roll back to ${lines.rawText}`;
  }
  if (paused === true)
    throw new Failure(
      "error: you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try again",
    );
  if (samePodTemplate(revision.template, present))
    return `skipped rollback (current template already matches revision ${number})`;
  await patchObject(call, found, patchTo(revision, found)).catch((err: unknown) => {
    if (err instanceof StatusError) throw new Failure(`error: failed restoring revision ${number}: ${err.message}`);
    throw err;
  });
  return 'rolled back';
}

async function run(call: Call): Promise<undefined> {
  const print = await lateResultPrinter(call, true);
  await forEachRollout(call, async (found) => {
    if (found.object.metadata.annotations?.[lastApplied] !== undefined)
      call.terminal.err(
        `Warning: resource ${found.kind.plural}/${found.name} was previously managed with 'kubectl apply'. Rolling back will not update the ${lastApplied} annotation, which may cause unexpected behavior on future 'kubectl apply' operations. Consider using 'kubectl apply' with your previous configuration file instead.\n`,
      );
    print(found.object, await undoOne(call, found));
  });
  return undefined;
}

export const undo: Command = {
  summary: 'Undo a previous rollout',
  names: 'objects',
  usage: '(TYPE NAME | TYPE/NAME)',
  writes: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    'dry-run': text(undefined, 'unchanged'),
    selector: text('l'),
    'to-revision': int(),
  },
  run,
};
