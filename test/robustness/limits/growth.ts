import { errorMessage } from '../../../pkg/base/errors.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { type InflatedField, inflatedFields } from './inflated-objects.ts';
import { LimitedServer } from './limited-server.ts';
import type { Request } from './worst-inputs.ts';

/**
 * Gives each list and map of each built-in kind COUNT items, and prints the longest stall of the event loop for each
 * request. ONLY is a regular expression for `Kind path`.
 */

const only = new RegExp(process.env['ONLY'] ?? '');
const count = Number(process.env['COUNT'] ?? 10_000);
const cpuSeconds = 1_200;
/** Stored objects of these groups would make the server call their addresses, or delay the next request. */
const dryRunGroups = /^(admissionregistration|apiregistration|apiextensions)\./;

function requestsFor({ kind, path, object }: InflatedField): Readonly<Record<string, Request>> {
  const { group, version, namespaced, plural } = kind;
  const collection = `/${group === '' ? 'api' : `apis/${group}`}/${version}/${namespaced ? 'namespaces/default/' : ''}${plural}`;
  const own = `${collection}/${(object(0)['metadata'] as { name: string }).name}`;
  const send = (method: string, target: string, body: JsonObject, type = 'application/json'): Request => ({
    method,
    path: target,
    body: JSON.stringify({ apiVersion: group === '' ? version : `${group}/${version}`, kind: kind.kind, ...body }),
    headers: { 'content-type': type },
  });
  if (dryRunGroups.test(group)) return { create: send('POST', `${collection}?dryRun=All`, object(count)) };
  const part = path.startsWith('status.') ? `${own}/status` : own;
  const changed = object(count, 'x');
  return {
    create: send('POST', collection, object(count)),
    // An invalid object can still be the update of a valid one.
    base: send('POST', collection, object(0)),
    merge: send('PATCH', part, object(count), 'application/merge-patch+json'),
    strategic: send('PATCH', `${part}?dryRun=All`, changed, 'application/strategic-merge-patch+json'),
    apply: send('PATCH', `${part}?fieldManager=a&force=true`, changed, 'application/apply-patch+yaml'),
    table: { method: 'GET', path: collection, headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' } },
    release: send('PATCH', own, { metadata: { finalizers: null } }, 'application/merge-patch+json'),
    delete: { method: 'DELETE', path: `${own}?gracePeriodSeconds=0` },
  };
}

async function measure(server: LimitedServer, field: InflatedField): Promise<string> {
  const cells: string[] = [];
  for (const [name, request] of Object.entries(requestsFor(field))) {
    await server.usage();
    const { status } = await server.send(request);
    const { stallMs } = await server.usage();
    cells.push(`${name} ${status} ${stallMs.toFixed(0)} ms`);
  }
  return cells.join(', ');
}

async function main(): Promise<void> {
  const server = await LimitedServer.inMemory(cpuSeconds);
  try {
    for (const field of inflatedFields()) {
      const title = `${field.kind.kind} ${field.path}`;
      if (only.test(title)) process.stdout.write(`${title}: ${await measure(server, field)}\n`);
    }
  } finally {
    await server.stop();
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${errorMessage(err)}\n`);
  process.exitCode = 1;
});
