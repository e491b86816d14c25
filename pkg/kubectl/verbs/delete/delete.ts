import { type DryRun, dryRunNote, dryRunOf } from '../../changes/dry-run.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, rejectIf, throwAll, withOperation } from '../../failure.ts';
import { choiceFlags, deleteFlags, fileFlags } from '../../flags/flag-sets.ts';
import { on, text } from '../../flags/flag.ts';
import { goBoolean } from '../../../base/flags/scan-flags.ts';
import { allWithSelector, chooseObjects } from '../../objects/choose.ts';
import { errorsOfEach, isNotFoundStatus, visitChoice } from '../../objects/read-objects.ts';
import { labelOf } from '../../server/kind.ts';
import type { KubeObject } from '../../server/object.ts';
import { type ObjectLocation, pathOf } from '../../server/server.ts';
import { sendRaw } from '../../streams/copy-response.ts';
import { isConfirmed } from './confirm.ts';
import { type DeletedObject, waitForDeletion } from './wait-for-deletion.ts';

export interface DeletePlan {
  readonly propagationPolicy: string;
  /** Undefined uses the object's own grace period. */
  readonly graceSeconds: number | undefined;
  readonly ignoresMissing: boolean;
  readonly waits: boolean;
}

const policies: Readonly<Record<string, string>> = {
  background: 'Background',
  foreground: 'Foreground',
  orphan: 'Orphan',
};

export function propagationOf({ flags, terminal }: Call): string {
  const cascade = flags.text('cascade', 'background');
  const policy = policies[cascade];
  if (policy !== undefined) return policy;
  const meaning = goBoolean(cascade);
  if (meaning === undefined)
    throw new Failure(`error: invalid cascade value (${cascade}). Must be "background", "foreground", or "orphan"`);
  const instead = meaning ? 'background' : 'orphan';
  terminal.err(
    `warning: --cascade=${cascade} is deprecated (boolean value) and can be replaced with --cascade=${instead}.\n`,
  );
  return policies[instead] ?? '';
}

/** Returns the body of a DELETE for commands that delete as a side effect. */
export function deleteOptionsOf(call: Call): object {
  const grace = call.flags.int('grace-period', -1);
  const propagationPolicy = propagationOf(call);
  return {
    kind: 'DeleteOptions',
    apiVersion: 'v1',
    ...(grace >= 0 && { gracePeriodSeconds: grace }),
    propagationPolicy,
  };
}

function planOf(call: Call): DeletePlan {
  const { flags } = call;
  const propagationPolicy = propagationOf(call);
  const isForced = flags.on('force');
  const given = flags.int('grace-period', -1);
  if (flags.on('now') && given !== -1)
    throw new Failure('error: --now and --grace-period cannot be specified together');
  const wanted = flags.on('now') ? 1 : given;
  const grace = isForced ? Math.max(0, wanted) : wanted === 0 ? 1 : wanted;
  const selects = flags.on('all') || flags.has('selector') || flags.has('field-selector');
  return {
    propagationPolicy,
    graceSeconds: grace < 0 ? undefined : grace,
    ignoresMissing: flags.on('ignore-not-found', selects),
    waits: flags.on('wait', true),
  };
}

async function run(call: Call): Promise<undefined> {
  const { flags, terminal } = call;
  const output = flags.text('output', '');
  const plan = planOf(call);
  dryRunOf(call);
  const raw = flags.text('raw');
  const options = {
    allNamespaces: flags.on('all-namespaces'),
    asWritten: true,
    byNameOnly: true,
    ignoresMissing: plan.ignoresMissing,
  };
  rejectIf([
    raw === undefined && flags.on('all') && (flags.has('selector') || flags.has('field-selector')),
    "setting 'all' parameter but found a non empty selector. ",
  ]);
  const choice = raw === undefined ? await chooseObjects(call, options) : undefined;
  rejectIf(
    [output !== '' && output !== 'name', `unexpected -o output mode: ${output}. We only support '-o name'`],
    ...allWithSelector(call),
    [
      flags.on('force') && plan.graceSeconds !== 0,
      '--force and --grace-period greater than 0 cannot be specified together',
    ],
    [raw !== undefined && flags.on('interactive'), '--interactive can not be used with --raw'],
  );
  if (flags.on('force'))
    terminal.err(
      'Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.\n',
    );
  if (choice === undefined) await sendRaw(call, 'DELETE', raw ?? '');
  else if (flags.on('interactive')) {
    const locations: DeletedLocation[] = [];
    throwAll(await visitChoice(call, choice, (found) => void locations.push(found), options));
    if (locations.length > 0 && !(await isConfirmed(call, locations))) terminal.out('deletion is cancelled\n');
    else await deleteObjects(call, plan, async (use) => throwAll(await errorsOfEach(locations, use)));
  } else await deleteObjects(call, plan, async (use) => throwAll(await visitChoice(call, choice, use, options)));
  return undefined;
}

type DeletedLocation = ObjectLocation & { readonly file?: string };

/** Deletes each object that `visit` passes on, and waits until they are gone. */
export async function deleteObjects(
  call: Call,
  plan: DeletePlan,
  visit: (use: (location: DeletedLocation) => Promise<void>) => Promise<void>,
): Promise<void> {
  const { flags, terminal } = call;
  const dryRun = dryRunOf(call);
  const gone: DeletedObject[] = [];
  let count = 0;
  let warns = flags.isSet('namespace') && !flags.on('all-namespaces');
  await visit(async (location) => {
    count++;
    if (warns && !location.kind.namespaced) {
      terminal.err('Warning: deleting cluster-scoped resources, not scoped to the provided namespace\n');
      warns = false;
    }
    try {
      const uid =
        dryRun === 'client'
          ? undefined
          : await deleteOne(call, location, plan, dryRun).catch(withOperation('deleting', location.file));
      if (!flags.on('quiet')) terminal.out(doneText(call, location, plan, dryRun));
      gone.push({ location, uid });
    } catch (err) {
      if (!(plan.ignoresMissing && isNotFoundStatus(err))) throw err;
    }
  });
  if (count === 0) terminal.out('No resources found\n');
  else if (plan.waits && dryRun === 'none') await waitForDeletion(call, gone);
}

async function deleteOne(
  { server }: Call,
  location: ObjectLocation,
  { propagationPolicy, graceSeconds }: DeletePlan,
  dryRun: DryRun,
): Promise<string | undefined> {
  const reply = await server.json<KubeObject & { readonly details?: { readonly uid?: string } }>(
    'DELETE',
    pathOf(location),
    {
      body: {
        kind: 'DeleteOptions',
        apiVersion: 'v1',
        ...(graceSeconds !== undefined && { gracePeriodSeconds: graceSeconds }),
        propagationPolicy,
        ...(dryRun === 'server' && { dryRun: ['All'] }),
      },
    },
  );
  return reply.kind === 'Status' ? reply.details?.uid : reply.metadata.uid;
}

function doneText(
  { flags }: Call,
  { kind, name, namespace }: ObjectLocation,
  plan: DeletePlan,
  dryRun: DryRun,
): string {
  if (flags.text('output') === 'name') return `${labelOf(kind)}/${name}\n`;
  const done = plan.graceSeconds === 0 ? 'force deleted' : 'deleted';
  const from = kind.namespaced ? ` from ${namespace} namespace` : '';
  return `${labelOf(kind)} "${name}" ${done}${from}${dryRunNote[dryRun]}\n`;
}

export const remove: Command = {
  summary: 'Delete resources by file names, stdin, resources and names, or by resources and label selector',
  names: 'objects',
  usage: '([-f FILENAME] | [-k DIRECTORY] | TYPE [(NAME | -l label | --all)])',
  writes: true,
  flags: {
    ...fileFlags,
    ...choiceFlags,
    ...deleteFlags,
    'all-namespaces': on('A'),
    'dry-run': text(undefined, 'unchanged'),
    'field-selector': text(),
    'ignore-not-found': on(),
    interactive: on('i'),
    now: on(),
    output: text('o'),
    raw: text(),
  },
  run,
};
