// Records a set of cases on a real cluster, which must be disposable. README.md has the commands.
import { writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { configMaps, secrets } from '../../../pkg/client/resources.ts';
import { ClusterReader, inBatches } from '../../../pkg/tools/diagnosis/client/read-cluster.ts';
import { objectsOf } from '../../../pkg/tools/diagnosis/model/model.ts';
import { relatedResources } from '../../../pkg/tools/diagnosis/model/related.ts';
import type { Pod } from '../../../pkg/generated/types/core-v1.ts';
import { connectionFlags } from '../../../pkg/kubectl/flags/flag-sets.ts';
import { parseFlags } from '../../../pkg/kubectl/flags/flags.ts';
import { chooseContext, LazyTransport } from '../../../pkg/kubectl/host/connection.ts';
import { KubeconfigFiles } from '../../../pkg/kubectl/host/kubeconfig-files.ts';
import { applyCases, applySet } from './apply-cases.ts';
import { applyStaged } from './apply-staged.ts';
import { logKey, recordingFile, type Recording } from './recorded-server.ts';

/** The cluster's own credentials and roles stay out of a recording. Pods mount kube-root-ca.crt, so that stays in. */
const isPrivate = (id: string): boolean => /^(secrets|configmaps)\/kube-|\/system:[^/]*$/.test(id);

async function record(reader: ClusterReader): Promise<Recording> {
  const { cluster, now } = await reader.snapshot(undefined);
  const runs = objectsOf<Pod>(cluster, 'pods').flatMap(([, { metadata, status }]) =>
    [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].flatMap(({ name, restartCount }) =>
      (restartCount > 0 ? [false, true] : [false]).map(
        (previous) => [metadata.namespace ?? '', metadata.name ?? '', name, previous] as const,
      ),
    ),
  );
  const logs = await inBatches(runs, async (run) => [logKey(...run), await reader.logTail(...run)] as const);
  const related = await inBatches([configMaps, secrets, ...Object.values(relatedResources)], (resource) =>
    reader.list(resource, undefined).catch(() => []),
  );
  return {
    now,
    objects: Object.fromEntries([...related.flat().filter(([id]) => !isPrivate(id)), ...cluster]),
    logs: Object.fromEntries(logs.flatMap(([key, lines]) => (lines === undefined ? [] : [[key, lines]]))),
  };
}

async function save(set: string): Promise<void> {
  const context = chooseContext(new KubeconfigFiles(''), parseFlags([], connectionFlags, ''));
  const transport = new LazyTransport(() => context, new SystemClock());
  try {
    writeFileSync(recordingFile(set), gzipSync(JSON.stringify(await record(new ClusterReader(transport)))));
  } finally {
    transport.close();
  }
}

const [action, set] = process.argv.slice(2);
if (action === 'apply' && set === 'cases') applyCases();
else if (action === 'apply' && set === 'public-3') applyStaged();
else if (action === 'apply' && set !== undefined) applySet(set);
else if (action === 'save' && set !== undefined) void save(set);
else throw new Error('usage: record.ts apply|save SET');
