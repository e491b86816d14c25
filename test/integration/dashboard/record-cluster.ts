import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { mergePatchBetween } from '../../../pkg/api/patch/merge-patch.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import type { ApiObject } from '../../../pkg/client/resource.ts';
import { idOf } from '../../../pkg/tools/history/change.ts';
import { watchedResources } from '../../../pkg/tools/history/watched-resources.ts';
import { startBrokenCluster } from './broken-cluster.ts';

/**
 * Writes pkg/tools/dashboard/model/testdata/cluster.jsonl.gz, with one merge patch per change. Run `node
 * test/integration/dashboard/record-cluster.ts`, then `UPDATE=1 npx jest pkg/tools/dashboard/model`.
 */
const file = path.resolve(import.meta.dirname, '../../../pkg/tools/dashboard/model/testdata/cluster.jsonl.gz');
const problems = path.resolve(import.meta.dirname, 'problems');

/**
 * The embedded control plane's components share one field manager. This returns the one that a real cluster would use.
 */
function managerOf(manager: string, id: string, before: ApiObject | undefined, after: ApiObject): string {
  if (manager !== 'coxswain') return manager;
  const nodeName = (object: ApiObject | undefined) =>
    (object as { spec?: { nodeName?: string } } | undefined)?.spec?.nodeName;
  const placing = id.startsWith('pods/') && before !== undefined && nodeName(before) === undefined;
  return placing && after.metadata.deletionTimestamp === undefined ? 'kube-scheduler' : 'kube-controller-manager';
}

/** The rewritten managedFields entries, cached so that an entry keeps its manager in later revisions. */
const entries = new Map<string, object>();

/** Drops fieldsV1, which the dashboard does not use. */
function slim(id: string, before: ApiObject | undefined, after: ApiObject): ApiObject {
  const managedFields = (after.metadata.managedFields ?? []).map((entry) => {
    const key = `${id} ${JSON.stringify(entry)}`;
    const { manager = '', operation, time, subresource } = entry;
    const own = {
      manager: managerOf(manager, id, before, after),
      operation,
      time,
      ...(subresource && { subresource }),
    };
    const known = entries.get(key) ?? own;
    entries.set(key, known);
    return known;
  });
  const { spec } = after as { readonly spec?: object };
  const slimSpec = id.startsWith('pods/') && spec !== undefined ? { spec: withoutToken(spec) } : {};
  return { ...after, ...slimSpec, metadata: { ...after.metadata, managedFields } } as ApiObject;
}

/** Drops the ServiceAccount token volume, which is the same in every pod. */
const withoutToken = (spec: object): object =>
  JSON.parse(
    JSON.stringify(spec, (key: string, value: unknown) =>
      key === 'volumes' || key === 'volumeMounts'
        ? (value as { readonly name: string }[]).filter(({ name }) => !name.startsWith('kube-api-access'))
        : value,
    ),
  ) as object;

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

const commands: readonly (readonly string[])[] = [
  'create deployment web --image=nginx:1.27 --replicas=3',
  'expose deployment web --port=80',
  'scale deployment web --replicas=5',
  'set image deployment/web nginx=nginx:1.28',
  'set env deployment/web MODE=fast',
  'set resources deployment/web --requests=cpu=100m',
  'rollout undo deployment/web',
  'set image deployment/web nginx=nginx:1.3O',
  'create job once --image=busybox',
  'create cronjob nightly --image=busybox --schedule=30_3_*_*_*',
  `apply -f ${problems}`,
  'cordon node-3',
  'set selector service web app=shop',
  'delete job once',
].map((command) => command.split(' ').map((word) => word.replaceAll('_', ' ')));

/** Longer than the start of a simulated container. */
const quietMs = 2000;

async function main(): Promise<void> {
  const cluster = await startBrokenCluster();
  const stop = new AbortController();
  const latest = new Map<string, ApiObject>();
  const raw = new Map<string, ApiObject>();
  const lines: { readonly revision: number; readonly text: string }[] = [];
  const watches = watchedResources.map(async (resource) => {
    const { resourceVersion } = await cluster.client.list(resource);
    const events = cluster.client.watch(resource, { resourceVersion }, { signal: stop.signal });
    for await (const { type, object } of events) {
      if (type === 'BOOKMARK' || object.metadata.namespace === 'kube-system') continue;
      const id = idOf(resource.plural, resource.group, object);
      const revision = Number(object.metadata.resourceVersion);
      const at = Date.now();
      const before = latest.get(id);
      const after = type === 'DELETED' ? undefined : slim(id, raw.get(id), object);
      const patch = after && mergePatchBetween((before ?? {}) as unknown as JsonObject, after as unknown as JsonObject);
      lines.push({ revision, text: JSON.stringify({ revision, at, id, ...(patch && { patch }) }) });
      if (after === undefined) latest.delete(id);
      else latest.set(id, after);
      raw.set(id, object);
    }
  });
  await pause(quietMs);
  for (const command of commands) {
    await cluster.kubectl(...command);
    for (let known = -1; known !== lines.length; await pause(quietMs)) known = lines.length;
  }
  stop.abort();
  await Promise.allSettled(watches);
  await cluster.stop();
  const text = lines.sort((a, b) => a.revision - b.revision).map((line) => line.text);
  writeFileSync(file, gzipSync(`${text.join('\n')}\n`, { level: 9 }));
}

void main();
