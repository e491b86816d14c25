import type { Call, Command } from '../../command.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { lateResultPrinter, resultPrinter } from '../../changes/result-printer.ts';
import { Failure, rejectIf, throwAll, usageFailure } from '../../failure.ts';
import { deleteFlags, fileFlags, printFlags, recordFlags, validateFlags, writeFlags } from '../../flags/flag-sets.ts';
import { many, on, text } from '../../flags/flag.ts';
import { collectObjects, errorsOfEach } from '../../objects/read-objects.ts';
import { asJson, type KubeObject } from '../../server/object.ts';
import { absent } from '../unsupported-commands.ts';
import { type AppliedObject, applyClientSide } from './apply-client-side.ts';
import { applyServerSide } from './apply-server-side.ts';
import { pruneOthers } from './prune.ts';
import { setLastApplied } from './set-last-applied.ts';
import { viewLastApplied } from './view-last-applied.ts';
import { withSortedKeys } from '../../../base/sort-keys.ts';

/** Throws Failure for mutually exclusive flags. */
function checkFlags(call: Call): void {
  const { flags } = call;
  const dryRun = dryRunOf(call);
  const isServerSide = flags.on('server-side');
  rejectIf(
    [!flags.hasFiles, 'must specify one of -f and -k'],
    [flags.on('force-conflicts') && !isServerSide, '--force-conflicts only works with --server-side'],
    [
      dryRun === 'client' && isServerSide,
      "--dry-run=client doesn't work with --server-side (did you mean --dry-run=server instead?)",
    ],
    [isServerSide && flags.on('force'), '--force cannot be used with --server-side'],
    [dryRun === 'server' && flags.on('force'), '--dry-run=server cannot be used with --force'],
    [flags.on('all') && flags.has('selector'), 'cannot set --all and --selector at the same time'],
    [flags.on('prune') && flags.on('force'), '--force cannot be used with --prune'],
    [
      flags.on('prune') && !flags.on('all') && !flags.has('selector'),
      'all resources selected for prune without explicitly passing --all. To prune all resources, pass the --all flag. If you did not mean to prune all resources, specify a label selector',
    ],
    [
      flags.on('prune') && isServerSide,
      "--prune is in alpha and doesn't currently work on objects created by server-side apply",
    ],
    [flags.has('subresource') && !isServerSide, '--subresource can only be specified for --server-side'],
  );
}

async function run(call: Call): Promise<undefined> {
  const { flags, terminal } = call;
  if (flags.args.length > 0) throw usageFailure('apply', `Unexpected args: [${flags.args.join(' ')}]`);
  checkFlags(call);
  const print = await lateResultPrinter(call);
  const printsAtEnd = !['', 'name'].includes(flags.text('output', ''));
  const { objects, errors } = await collectObjects(call, { asWritten: true, validates: true });
  if (objects.length + errors.length === 0) throw new Failure('error: no objects passed to apply');
  const applied: AppliedObject[] = [];
  const failed = await errorsOfEach(objects, async (found) => {
    const result = await (flags.on('server-side') ? applyServerSide(call, found) : applyClientSide(call, found));
    applied.push(result);
    if (result.object.metadata.deletionTimestamp !== undefined && result.done !== 'created')
      terminal.err(`Warning: Detected changes to resource ${found.name} which is currently being deleted.\n`);
    if (!printsAtEnd) print(result.object, result.done);
  });
  throwAll([...errors, ...failed]);
  if (printsAtEnd) {
    const printAll = await resultPrinter(call, { typed: applied.length > 1 });
    printAll(together(applied.map(({ object }) => object)), '');
  }
  if (flags.on('prune')) await pruneOthers(call, applied, print);
  return undefined;
}

/** Returns a single object as is, and several as a List. */
function together(objects: readonly KubeObject[]): KubeObject {
  const [first] = objects;
  if (first !== undefined && objects.length === 1) return first;
  return {
    kind: 'List',
    apiVersion: 'v1',
    metadata: {},
    items: objects.map((object) => withSortedKeys(asJson(object))),
  };
}

export const apply: Command = {
  summary: 'Apply a configuration to a resource by file name or stdin',
  usage: '(-f FILENAME | -k DIRECTORY)',
  writes: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    ...writeFlags,
    ...validateFlags,
    ...recordFlags,
    ...deleteFlags,
    all: on(),
    'force-conflicts': on(),
    'openapi-patch': on(),
    overwrite: on(),
    prune: on(),
    'prune-allowlist': many(),
    selector: text('l'),
    'server-side': on(),
    subresource: text(),
  },
  commands: {
    'edit-last-applied': absent(
      'Edit latest last-applied-configuration annotations of a resource/object',
      'use view-last-applied and set-last-applied',
    ),
    'set-last-applied': setLastApplied,
    'view-last-applied': viewLastApplied,
  },
  run,
};
