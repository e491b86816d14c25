import { withChangeCause } from '../../changes/change-cause.ts';
import { dryRunOf } from '../../changes/dry-run.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import { twoWayPatch } from '../../changes/three-way-patch.ts';
import { patchObject } from '../../changes/write-requests.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf } from '../../failure.ts';
import { text } from '../../flags/flag.ts';
import { selectorOf } from '../../objects/label-selector.ts';
import { forEachObject, type FoundObject } from '../../objects/read-objects.ts';
import { setFlags } from './change-objects.ts';

async function run(call: Call): Promise<undefined> {
  const { flags } = call;
  const last = flags.args.at(-1);
  if (last === undefined) throw new Failure('error: one selector is required');
  const { matchLabels = {}, matchExpressions = [] } = selectorOf(last);
  const print = await resultPrinter(call, { typed: true });
  const shown = matchExpressions.map(({ key, operator, values = [] }) => `{${key} ${operator} [${values.join(' ')}]}`);
  const resourceVersion = flags.text('resource-version');
  const changeOne = async (found: FoundObject): Promise<void> => {
    const { object } = found;
    rejectIf(
      [object.kind !== 'Service', 'setting a selector is only supported for Services'],
      [shown.length > 0, `match expression [${shown.join(' ')}] not supported on this object`],
    );
    const guard = resourceVersion !== undefined && { resourceVersion };
    const spec = { ...(object['spec'] as object), selector: matchLabels };
    const wanted = withChangeCause(call, { ...object, metadata: { ...object.metadata, ...guard }, spec });
    if (flags.on('local') || dryRunOf(call) === 'client') return print(wanted, 'selector updated');
    const before = guard === false ? object : { ...object, metadata: { ...object.metadata, resourceVersion: '' } };
    print(
      await patchObject(call, found, { ...twoWayPatch(before, wanted, found.kind), manager: 'kubectl-set' }),
      'selector updated',
    );
  };
  await forEachObject(call, changeOne, { args: flags.args.slice(0, -1), typed: true });
  return undefined;
}

export const setSelector: Command = {
  summary: 'Set the selector on a resource',
  usage: '(-f FILENAME | TYPE NAME) EXPRESSIONS',
  writes: true,
  flags: {
    ...Object.fromEntries(Object.entries(setFlags).filter(([name]) => name !== 'selector' && name !== 'kustomize')),
    'resource-version': text(),
  },
  run,
};
