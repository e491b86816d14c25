import { sleep } from '../../base/clock.ts';
import { causeOf, changeCause } from '../changes/change-cause.ts';
import { dryRunOf } from '../changes/dry-run.ts';
import { resultPrinter } from '../changes/result-printer.ts';
import { patchObject } from '../changes/write-requests.ts';
import type { Call, Command } from '../command.ts';
import { startDeadline } from '../deadline.ts';
import { Failure, rejectIf, StatusError, throwAll } from '../failure.ts';
import { choiceFlags, fileFlags, printFlags, recordFlags } from '../flags/flag-sets.ts';
import { duration, int, text } from '../flags/flag.ts';
import { followObject } from '../objects/follow-object.ts';
import { collectObjects, type FoundObject } from '../objects/read-objects.ts';
import type { KubeObject } from '../server/object.ts';
import { pathOf } from '../server/server.ts';

interface Scale extends KubeObject {
  readonly spec?: { readonly replicas?: number };
  readonly status?: { readonly replicas?: number };
}

async function run(call: Call): Promise<undefined> {
  const { flags } = call;
  const replicas = flags.int('replicas', -1);
  const print = await resultPrinter(call);
  rejectIf(
    [replicas < 0, 'The --replicas=COUNT flag is required, and COUNT must be greater than or equal to 0'],
    [flags.int('current-replicas', -1) < -1, 'The --current-replicas must specify an integer of -1 or greater'],
  );
  const { objects, errors } = await collectObjects(call, { asWritten: true });
  rejectIf(
    [flags.has('resource-version') && objects.length > 1, 'cannot use --resource-version with multiple resources'],
    [objects.length + errors.length === 0, 'no objects passed to scale'],
  );
  for (const found of objects) {
    if (dryRunOf(call) !== 'client') await scaleOne(call, found, replicas);
    const { spec }: Scale = found.object;
    print(spec?.replicas === undefined ? found.object : { ...found.object, spec: { ...spec, replicas } }, 'scaled');
  }
  throwAll(errors);
  return undefined;
}

/** Scales only if the preconditions hold. The update carries the resourceVersion that was checked. */
async function scaleIfUnchanged(call: Call, found: FoundObject, replicas: number): Promise<void> {
  const { flags, server, terminal, signal } = call;
  const [expected, resourceVersion] = [flags.int('current-replicas', -1), flags.text('resource-version')];
  for (;;) {
    const scale = await server.json<Scale>('GET', pathOf(found, 'scale'));
    const [size, version] = [scale.spec?.replicas ?? 0, scale.metadata.resourceVersion];
    rejectIf(
      [expected !== -1 && size !== expected, `Expected replicas to be ${expected}, was ${size}`],
      [
        resourceVersion !== undefined && version !== resourceVersion,
        `Expected resource version to be ${resourceVersion}, was ${version}`,
      ],
    );
    try {
      const query = { dryRun: dryRunOf(call) === 'server' ? 'All' : undefined };
      await server.text('PUT', pathOf(found, 'scale'), { body: { ...scale, spec: { replicas } }, query });
      return;
    } catch (err) {
      if (!(err instanceof StatusError && err.is('Conflict'))) throw err;
      await sleep(terminal.clock, 1000, { signal });
    }
  }
}

async function scaleOne(call: Call, found: FoundObject, replicas: number): Promise<void> {
  const { flags } = call;
  if (flags.int('current-replicas', -1) !== -1 || flags.has('resource-version'))
    await scaleIfUnchanged(call, found, replicas);
  else
    await patchObject(call, found, {
      type: 'merge',
      body: { spec: { replicas } },
      manager: undefined,
      subresource: 'scale',
    });
  const cause = causeOf(call);
  if (cause !== undefined) {
    const reason = { metadata: { annotations: { [changeCause]: cause } } };
    await patchObject(call, found, { type: 'merge', body: reason, manager: undefined });
  }
  if (flags.ms('timeout', 0) > 0 && dryRunOf(call) === 'none') await waitForSize(call, found, replicas);
}

async function waitForSize(call: Call, found: FoundObject, replicas: number): Promise<void> {
  const late = new Failure('error: timed out waiting for the condition');
  const deadline = startDeadline(call.signal, call.terminal.clock, call.flags.ms('timeout', 0), late);
  try {
    for await (const object of followObject(call.server, found, deadline.signal)) {
      const { status } = (object ?? {}) as Partial<Scale>;
      if ((status?.replicas ?? 0) === replicas) return;
    }
  } finally {
    deadline.end();
  }
}

export const scale: Command = {
  summary: 'Set a new size for a deployment, replica set, or replication controller',
  names: 'objects',
  usage: '--replicas=COUNT (-f FILENAME | TYPE NAME)',
  writes: true,
  required: ['replicas'],
  flags: {
    ...fileFlags,
    ...printFlags,
    'dry-run': text(undefined, 'unchanged'),
    ...recordFlags,
    ...choiceFlags,
    'current-replicas': int(),
    replicas: int(),
    'resource-version': text(),
    timeout: duration(),
  },
  run,
};
