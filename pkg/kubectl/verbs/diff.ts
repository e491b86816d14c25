import { unifiedDiff } from '../../api/line-diff.ts';
import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { lastApplied } from '../changes/last-applied.ts';
import { threeWayPatch } from '../changes/three-way-patch.ts';
import { patchTypes } from '../changes/write-requests.ts';
import type { Call, Command } from '../command.ts';
import { errorText } from '../error-text.ts';
import { Failure, StatusError, unsupported, usageFailure } from '../failure.ts';
import { fileFlags } from '../flags/flag-sets.ts';
import { int, on, text } from '../flags/flag.ts';
import { forEachObject, type FoundObject } from '../objects/read-objects.ts';
import { asJson, type KubeObject, objectName } from '../server/object.ts';
import { pathOf } from '../server/server.ts';

interface Pair {
  readonly live: KubeObject | undefined;
  readonly merged: KubeObject;
}

/** Returns the live object and the result of a server-side dry run. */
async function pairOf({ server, flags }: Call, { kind, namespace, object }: FoundObject): Promise<Pair> {
  const location = { kind, namespace, name: objectName(object) };
  const live = await server.json<KubeObject>('GET', pathOf(location)).catch((err: unknown) => {
    if (err instanceof StatusError && err.is('NotFound')) return undefined;
    throw err;
  });
  const manager = flags.text('field-manager', flags.on('server-side') ? 'kubectl' : 'kubectl-client-side-apply');
  const query = { dryRun: 'All', fieldManager: manager };
  if (flags.on('server-side')) {
    const force = flags.on('force-conflicts');
    const options = { body: object, contentType: patchTypes.apply, query: { ...query, force } };
    return { live, merged: await server.json('PATCH', pathOf(location), options) };
  }
  if (live === undefined)
    return {
      live,
      merged: await server.json('POST', pathOf({ kind, namespace }), {
        body: { ...object, metadata: { ...object.metadata, resourceVersion: undefined } },
        query,
      }),
    };
  // As in `apply`, omit empty annotations, so that annotations set by other clients are not removed.
  const { [lastApplied]: _, ...annotations } = object.metadata.annotations ?? {};
  const file = { ...object, metadata: { ...object.metadata, annotations } };
  const { type, body } = threeWayPatch(live, file, kind);
  if (Object.keys(body).length === 0) return { live, merged: live };
  const locked = {
    ...body,
    metadata: { ...(body['metadata'] as object), resourceVersion: live.metadata.resourceVersion },
  };
  return {
    live,
    merged: await server.json('PATCH', pathOf(location), { body: locked, contentType: patchTypes[type], query }),
  };
}

const attemptsMax = 4;

/** Retries if the object changes between the two requests. */
async function currentPair(call: Call, found: FoundObject, attempt = 1): Promise<Pair> {
  return pairOf(call, found).catch((err: unknown) => {
    if (!(err instanceof StatusError && err.is('Conflict')) || attempt === attemptsMax) throw err;
    return currentPair(call, found, attempt + 1);
  });
}

type Texts = Readonly<Record<string, string>>;

/** Masks the values of a Secret, showing only whether they change. */
function masked(object: KubeObject | undefined, other: KubeObject | undefined, word: string): KubeObject | undefined {
  if (object?.kind !== 'Secret' || object['data'] === undefined) return object;
  const [own, others] = [object['data'] as Texts, (other?.['data'] ?? {}) as Texts];
  const data = Object.keys(own).map((key) => [
    key,
    others[key] === undefined || others[key] === own[key] ? '***' : `*** (${word})`,
  ]);
  return { ...object, data: Object.fromEntries(data) };
}

function textOf(object: KubeObject | undefined, showsOwners: boolean): string {
  if (object === undefined) return '';
  const { managedFields: _, ...metadata } = object.metadata;
  return yamlText(asJson(showsOwners ? object : { ...object, metadata }) as JsonObject);
}

function diffText(name: string, before: string, after: string): string {
  const added = after.replace(/\n$/, '').split('\n');
  const hunks =
    before === ''
      ? `@@ -0,0 +1,${added.length} @@\n${added.map((line) => `+${line}\n`).join('')}`
      : unifiedDiff(before.replace(/\n$/, ''), added.join('\n'));
  const [live, merged] = [`LIVE/${name}`, `MERGED/${name}`];
  return hunks === '' ? '' : `diff -u -N ${live} ${merged}\n--- ${live}\n+++ ${merged}\n${hunks}`;
}

async function compare(call: Call): Promise<number | undefined> {
  const { flags, terminal, command } = call;
  if (flags.args.length > 0) throw usageFailure(command, `Unexpected args: [${flags.args.join(' ')}]`);
  if (!flags.hasFiles) throw new Failure('error: must specify one of -f and -k');
  if (flags.on('force-conflicts') && !flags.on('server-side'))
    throw new Failure('error: --force-conflicts only works with --server-side');
  if ((terminal.environment?.['KUBECTL_EXTERNAL_DIFF'] ?? '') !== '')
    throw unsupported('KUBECTL_EXTERNAL_DIFF', 'unset it');
  const texts = new Map<string, string>();
  const compareOne = async (known: FoundObject): Promise<void> => {
    const { live, merged } = await currentPair(call, known);
    const isOpen = flags.on('show-secrets');
    const [before, after] = isOpen ? [live, merged] : [masked(live, merged, 'before'), masked(merged, live, 'after')];
    const { group, version, kind } = known.kind;
    const name = [group, version, kind, known.namespace ?? '', objectName(known.object)];
    const showsOwners = flags.on('show-managed-fields');
    const file = name.filter((part, index) => index > 0 || part !== '').join('.');
    texts.set(file, diffText(file, textOf(before, showsOwners), textOf(after, showsOwners)));
  };
  await forEachObject(call, compareOne, { asWritten: true, stopsAtError: true });
  const changes = [...texts.keys()]
    .sort()
    .map((file) => texts.get(file))
    .join('');
  terminal.out(changes);
  return changes === '' ? undefined : 1;
}

/** Exit code 1 means that there are differences, so the exit code of an error is increased by one. */
async function run(call: Call): Promise<number | undefined> {
  try {
    return await compare(call);
  } catch (err) {
    const { text: message, exitCode } = errorText(err);
    throw new Failure(message, exitCode + 1, { cause: err });
  }
}

export const diff: Command = {
  summary: 'Diff the live version against a would-be applied version',
  usage: '-f FILENAME',
  flags: {
    ...fileFlags,
    concurrency: int(),
    'field-manager': text(),
    'force-conflicts': on(),
    selector: text('l'),
    'server-side': on(),
    'show-managed-fields': on(),
    'show-secrets': on(),
  },
  run,
};
