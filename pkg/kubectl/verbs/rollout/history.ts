import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { alignColumns, describeLayout } from '../../output/align-columns.ts';
import { changeCause } from '../../changes/change-cause.ts';
import { podTemplateLines } from '../../describe/pod-template.ts';
import { linesFor } from '../../describe/lines-for.ts';
import { Failure } from '../../failure.ts';
import { fileFlags, printFlags } from '../../flags/flag-sets.ts';
import { int, text } from '../../flags/flag.ts';
import { labelOf } from '../../server/kind.ts';
import { forEachRollout } from './rollout-objects.ts';
import { type Revision, revisionsOf } from './revisions.ts';

async function templateText({ server }: Call, { template, cause }: Revision): Promise<string> {
  const annotations = { ...template.metadata?.annotations, ...(cause !== undefined && { [changeCause]: cause }) };
  const lines = await linesFor(server, template);
  podTemplateLines(lines, { ...template, metadata: { ...template.metadata, annotations } });
  return lines.rawText;
}

function listText(revisions: readonly Revision[]): string {
  if (revisions.length === 0) return 'No rollout history found.';
  const rows = revisions.map(
    ({ number, cause }) => `${number}\t${cause === undefined || cause === '' ? '<none>' : cause}\n`,
  );
  return alignColumns(['REVISION\tCHANGE-CAUSE\n', ...rows].join(''), describeLayout);
}

async function run(call: Call): Promise<undefined> {
  const { flags, terminal } = call;
  const number = flags.int('revision', 0);
  if (number < 0) throw new Failure(`error: revision must be a positive integer: ${number}`);
  const print = flags.has('output') ? await resultPrinter(call, { typed: true }) : undefined;
  await forEachRollout(call, async (found) => {
    const revisions = await revisionsOf(call, found);
    const wanted = revisions.find((revision) => revision.number === number);
    const reportsEmpty = print === undefined && revisions.length === 0;
    if (number > 0 && wanted === undefined && !reportsEmpty)
      throw new Failure('error: unable to find the specified revision');
    if (print !== undefined) {
      for (const { source } of wanted === undefined ? revisions : [wanted]) print(source, '');
      return;
    }
    const heading = number === 0 ? '' : `with revision #${number}`;
    const body = wanted === undefined ? listText(revisions) : await templateText(call, wanted);
    terminal.out(`${labelOf(found.kind)}/${found.name} ${heading}\n${body}\n`);
  });
  return undefined;
}

export const history: Command = {
  summary: 'View rollout history',
  names: 'objects',
  usage: '(TYPE NAME | TYPE/NAME)',
  flags: { ...fileFlags, ...printFlags, revision: int(), selector: text('l') },
  run,
};
