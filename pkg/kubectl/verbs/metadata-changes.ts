import { mergePatchBetween } from '../../api/patch/merge-patch.ts';
import { withChangeCause } from '../changes/change-cause.ts';
import { dryRunOf, localServerDryRun } from '../changes/dry-run.ts';
import { lateResultPrinter, resultPrinter } from '../changes/result-printer.ts';
import { patchObject } from '../changes/write-requests.ts';
import type { Call, Command } from '../command.ts';
import { Failure, rejectIf, throwAll } from '../failure.ts';
import { choiceFlags, fileFlags, printFlags, recordFlags, writeFlags } from '../flags/flag-sets.ts';
import { on, text } from '../flags/flag.ts';
import { allWithSelector, chooseObjects } from '../objects/choose.ts';
import { splitPairs } from '../objects/pairs.ts';
import { type FoundObject, isSingleChoice, visitChoice } from '../objects/read-objects.ts';
import { asJson, type KubeObject, objectName } from '../server/object.ts';

type Values = Readonly<Record<string, string>>;

export interface MetadataChange {
  readonly added: Values;
  readonly removed: readonly string[];
}

/** The differences between `label` and `annotate`. */
export interface MetadataField {
  readonly field: 'labels' | 'annotations';
  readonly noun: 'label' | 'annotation';
  readonly manager: string;
  parse(pairs: readonly string[]): MetadataChange;
  /** Returns the error for existing values that would be overwritten. */
  overwriting(taken: readonly (readonly [key: string, value: string])[]): readonly string[];
  done(old: Values, change: MetadataChange): string;
}

function changed(
  object: KubeObject,
  { field, overwriting }: MetadataField,
  change: MetadataChange,
  overwrite: boolean,
): KubeObject {
  const old = object.metadata[field] ?? {};
  const taken = Object.entries(change.added)
    .filter(([key, value]) => old[key] !== undefined && old[key] !== value)
    .map(([key]) => [key, old[key] ?? ''] as const);
  if (!overwrite && taken.length > 0) {
    const messages = overwriting(taken);
    throwAll(messages.map((message) => new Failure(`error: ${message}`)));
  }
  const kept = Object.entries(old).filter(([key]) => !change.removed.includes(key));
  return { ...object, metadata: { ...object.metadata, [field]: { ...Object.fromEntries(kept), ...change.added } } };
}

function checkFlags(call: Call, resources: readonly string[], change: MetadataChange, { noun }: MetadataField): void {
  const { flags } = call;
  const [isLocal, example] = [flags.on('local'), noun === 'label' ? 'pod' : 'rsrc'];
  const files = `-f ${example}.yaml or --filename=${example}.json`;
  rejectIf(
    [noun === 'label' && flags.on('list') && flags.has('output'), '--list and --output may not be specified together'],
    ...allWithSelector(call),
    localServerDryRun(call),
    [isLocal && resources.length > 0, `can only use local files by ${files} when --local=true is set`],
    [isLocal && !flags.hasFiles, `one or more files must be specified as ${files}`],
    [
      resources.length === 0 && !flags.hasFiles,
      'one or more resources must be specified as <resource> <name> or <resource>/<name>',
    ],
    [
      Object.keys(change.added).length + change.removed.length === 0 && !flags.on('list'),
      `at least one ${noun} update is required`,
    ],
  );
  const both = change.removed.filter((key) => Object.hasOwn(change.added, key)).join(', ');
  rejectIf([both !== '', `can not both modify and remove the following annotation(s) in the same command: ${both}`]);
}

function listText(object: KubeObject, { field, noun }: MetadataField, isOnly: boolean): string {
  const group = object.apiVersion.includes('/') ? (object.apiVersion.split('/')[0] ?? '') : '';
  const heading = isOnly ? '' : `Listing ${noun}s for ${object.kind}.${group}/${objectName(object)}:\n`;
  const rows = Object.entries(object.metadata[field] ?? {}).map(
    ([key, value]) => `${isOnly ? '' : ' '}${key}=${value}\n`,
  );
  return heading + rows.join('');
}

async function run(call: Call, kind: MetadataField): Promise<undefined> {
  const { flags, terminal } = call;
  const { resources, pairs } = splitPairs(flags.args, kind.noun);
  const isLabel = kind.noun === 'label';
  const print = await (isLabel ? lateResultPrinter(call) : resultPrinter(call));
  const change = kind.parse(pairs);
  checkFlags(call, resources, change, kind);
  const resourceVersion = flags.text('resource-version');
  const options = { args: resources, allNamespaces: flags.on('all-namespaces'), selects: !flags.on('local') };
  const choice = await chooseObjects(call, options);
  const isOnly = isSingleChoice(choice);
  rejectIf([resourceVersion !== undefined && !isOnly, '--resource-version may only be used with a single resource']);
  const use = async (found: FoundObject): Promise<void> => {
    const { object } = found;
    const old = object.metadata[kind.field] ?? {};
    const writes = !flags.on('list') && !flags.on('local') && dryRunOf(call) !== 'client';
    if (isLabel && writes)
      for (const key of change.removed) if (old[key] === undefined) terminal.out(`label "${key}" not found.\n`);
    const edited = changed(object, kind, change, flags.on('overwrite'));
    const guarded =
      resourceVersion === undefined ? edited : { ...edited, metadata: { ...edited.metadata, resourceVersion } };
    const next = writes ? withChangeCause(call, guarded) : guarded;
    if (flags.on('list')) return terminal.out(listText(next, kind, isOnly));
    const done = kind.done(old, change);
    if (!writes || done === 'not labeled') return print(next, done);
    const before =
      resourceVersion === undefined ? object : { ...object, metadata: { ...object.metadata, resourceVersion: '' } };
    const body = mergePatchBetween(asJson(before), asJson(next));
    const reply = await patchObject(call, found, { type: 'merge', body, manager: kind.manager });
    // Upstream's `label` prints its own copy, with the old resourceVersion.
    print(isLabel ? next : reply, done);
  };
  throwAll(await visitChoice(call, choice, use, options));
  return undefined;
}

export function metadataCommand(summary: string, kind: MetadataField): Command {
  return {
    summary,
    usage: '[--overwrite] (-f FILENAME | TYPE NAME) KEY_1=VAL_1 ... KEY_N=VAL_N',
    writes: true,
    flags: {
      ...fileFlags,
      ...printFlags,
      ...writeFlags,
      ...choiceFlags,
      ...recordFlags,
      'all-namespaces': on('A'),
      'field-selector': text(),
      list: on(),
      local: on(),
      overwrite: on(),
      'resource-version': text(),
    },
    run: (call) => run(call, kind),
  };
}
