import { dryRunOf } from '../../changes/dry-run.ts';
import { resultPrinter } from '../../changes/result-printer.ts';
import type { Call, Command } from '../../command.ts';
import { Failure, plainMessage, StatusError } from '../../failure.ts';
import { fileFlags, printFlags } from '../../flags/flag-sets.ts';
import { on, text } from '../../flags/flag.ts';
import { forEachObject, type FoundObject } from '../../objects/read-objects.ts';
import { asJson, type KubeObject } from '../../server/object.ts';
import { type ObjectLocation, pathOf } from '../../server/server.ts';
import { creation, isBinding, type RbacObject, type Reconciliation, reconciliation } from './reconciliation.ts';

const group = 'rbac.authorization.k8s.io';
const attemptsMax = 4;

/** Returns undefined if the object or its namespace does not exist. */
async function readCurrent({ server }: Call, location: ObjectLocation): Promise<RbacObject | undefined> {
  return server.json<RbacObject>('GET', pathOf(location)).catch((err: unknown) => {
    if (err instanceof StatusError && err.is('NotFound')) return undefined;
    throw err;
  });
}

async function ensureNamespace({ server }: Call, name: string): Promise<void> {
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name } };
  try {
    await server.text('GET', `/api/v1/namespaces/${encodeURIComponent(name)}`);
  } catch (err) {
    // A user who cannot read namespaces may still be allowed to write in this one.
    if (!(err instanceof StatusError) || !err.is('NotFound')) return;
    await server.json('POST', '/api/v1/namespaces', { body: namespace }).catch((statusError: unknown) => {
      if (!(statusError instanceof StatusError) || !statusError.is('AlreadyExists')) throw statusError;
    });
  }
}

async function write(call: Call, location: ObjectLocation, { object, operation }: Reconciliation): Promise<KubeObject> {
  const { server } = call;
  if (operation === 'none') return object;
  if (operation === 'update') return server.json('PUT', pathOf(location), { body: asJson(object) });
  if (operation === 'recreate') await server.text('DELETE', pathOf(location));
  if (location.namespace !== undefined) await ensureNamespace(call, location.namespace);
  const { kind, namespace } = location;
  return server.json('POST', pathOf({ kind, namespace }), { body: asJson(object) });
}

/** Retries if another client changes the object concurrently. */
async function reconcileObject(call: Call, manifest: FoundObject): Promise<Reconciliation> {
  const wanted = manifest.object as RbacObject;
  const location = { kind: manifest.kind, namespace: manifest.namespace, name: wanted.metadata.name };
  const removesExtra = call.flags.on(isBinding(wanted) ? 'remove-extra-subjects' : 'remove-extra-permissions');
  for (let attempt = 1; ; attempt++) {
    const current = await readCurrent(call, location);
    const found = current === undefined ? creation(wanted) : reconciliation(current, wanted, removesExtra);
    if (found.isProtected || dryRunOf(call) !== 'none') return found;
    try {
      return { ...found, object: await write(call, location, found) };
    } catch (err) {
      const isRace = err instanceof StatusError && ['Conflict', 'AlreadyExists'].some((reason) => err.is(reason));
      if (!isRace || attempt === attemptsMax) throw err;
    }
  }
}

function report({ terminal }: Call, { operation, isProtected, added, removed }: Reconciliation, parts: string): void {
  if (operation === 'none') return;
  const caveat = isProtected ? `, but object opted out (rbac.authorization.kubernetes.io/autoupdate: false)` : '';
  terminal.err(`\treconciliation required ${operation}${caveat}\n`);
  for (const [what, texts] of [
    [`missing ${parts} added`, added],
    [`extra ${parts} removed`, removed],
  ] as const)
    if (texts.length > 0) terminal.err(`\t${what}:\n${texts.map((text) => `\t\t${text}\n`).join('')}`);
}

function checkDryRun(call: Call): void {
  try {
    if (dryRunOf(call) !== 'server') return;
  } catch (cause) {
    throw new Failure(`error: error accessing --dry-run flag for command reconcile: ${plainMessage(cause)}`, 1, {
      cause,
    });
  }
  throw new Failure('error: --dry-run=server for command reconcile is not supported yet');
}

async function run(call: Call): Promise<undefined> {
  const { flags } = call;
  if (!flags.hasFiles) throw new Failure('error: must specify one of -f and -k');
  if (flags.args.length > 0) throw new Failure('error: no arguments are allowed');
  checkDryRun(call);
  const print = await resultPrinter(call, { typed: true });
  const reconcileOne = async (manifest: FoundObject): Promise<void> => {
    const { apiVersion, kind } = manifest.object;
    if (!apiVersion.startsWith(`${group}/`)) return;
    if (apiVersion !== `${group}/v1`)
      throw new Failure(`error: only ${group}/v1 is supported: not *${apiVersion.slice(group.length + 1)}.${kind}`);
    const result = await reconcileObject(call, manifest);
    print({ ...result.object, apiVersion, kind }, 'reconciled');
    report(call, result, isBinding(manifest.object) ? 'subjects' : 'rules');
  };
  await forEachObject(call, reconcileOne, { asWritten: true, typed: true });
  return undefined;
}

export const reconcile: Command = {
  summary: 'Reconciles rules for RBAC role, role binding, cluster role, and cluster role binding objects',
  usage: '-f FILENAME',
  writes: true,
  flags: {
    ...fileFlags,
    ...printFlags,
    'dry-run': text(undefined, 'unchanged'),
    'remove-extra-permissions': on(),
    'remove-extra-subjects': on(),
  },
  run,
};
