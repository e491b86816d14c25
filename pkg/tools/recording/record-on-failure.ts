import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { errorCode } from '../../base/errors.ts';
import { entryPattern, ignoreInGit } from '../../base/files/git-ignore.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { shellQuote } from '../../base/shell/quote.ts';
import { untilAborted } from '../../base/signals.ts';
import { CredentialFiles } from '../../client/credentials.ts';
import { TlsTransport } from '../../client/http2-transport.ts';
import { parseKubeconfig } from '../../client/kubeconfig.ts';
import type { Transport } from '../../client/transport.ts';
import { History } from '../history/history.ts';
import { recordingText } from '../history/recording.ts';
import type { KnownSecrets, SecretValues } from '../history/secret-values.ts';
import { Steps } from '../history/steps.ts';
import { compressRecording } from './compression.ts';
import { latestRevision, readHistory, readSecrets } from './read-history.ts';
import {
  runWithEvidence,
  sharedClusters,
  testTitle,
  type Evidence,
  type Recordable,
  type TestTitle,
} from './running-tests.ts';

export { noteCluster } from './running-tests.ts';

export interface RecordOptions {
  /** The title shown in the dashboard. Defaults to the node names. */
  readonly title?: string;
  /** The revision to start from. Defaults to the oldest one that is not compacted. */
  readonly since?: number;
}

export async function withTransport<T>(
  { kubeconfig }: Recordable,
  use: (transport: Transport) => Promise<T>,
): Promise<T> {
  const clock = new SystemClock();
  const config = parseKubeconfig(kubeconfig, { file: 'test cluster' });
  const transport = new TlsTransport(config, new CredentialFiles(config, clock), clock);
  try {
    return await use(transport);
  } finally {
    transport.close();
  }
}

async function readRecordingText(cluster: Recordable, options: RecordOptions, signal?: AbortSignal): Promise<string> {
  const history = new History();
  const read = async (transport: Transport): Promise<KnownSecrets | undefined> => {
    await readHistory(transport, history, options.since);
    // In this order, every Secret whose value is in the history has already been created.
    return readSecrets(transport);
  };
  const secrets = await withTransport(cluster, (transport) => untilAborted(read(transport), signal));
  // Use the cluster's clock, which may be virtual.
  const savedAt = (history.changes.at(-1)?.at ?? Date.now()) + 1000;
  return recordingText(history, new Steps(), { title: options.title ?? '', savedAt }, secrets);
}

/** Returns the values to hide in a cluster's logs, or undefined if it has no kubeconfig or does not respond. */
export async function readClusterSecrets(kubeconfig: () => string): Promise<SecretValues | undefined> {
  try {
    return (await withTransport({ kubeconfig: kubeconfig() }, readSecrets))?.values;
  } catch {
    return undefined;
  }
}

/** Writes the recent changes of a cluster to a file. Open it with `coxswain dashboard FILE`. */
export async function recordCluster(cluster: Recordable, file: string, options: RecordOptions = {}): Promise<void> {
  const recording = await compressRecording(
    await readRecordingText(cluster, options, AbortSignal.timeout(recordingMsMax)),
  );
  await mkdir(path.dirname(path.resolve(file)), { recursive: true });
  await replaceFile(file, recording, { mode: 0o600 });
}

const fileNameMax = 80;
/** A cluster that hangs must not keep `stop` waiting for its recording. */
const recordingMsMax = 60_000;

/** `index` counts the earlier tests with the same title. */
export function fileNameOfTest(title: string, index: number): string {
  const name = title.replaceAll(/[^\p{L}\p{N}]+/gu, '-').replaceAll(/^-|-$/g, '');
  return `${name.slice(0, fileNameMax) || 'test'}${index === 0 ? '' : `-${index + 1}`}`;
}

/**
 * Writes a recording under the first free name, and returns its path. It replaces no file, because tests in other blocks,
 * files and processes can have the same title.
 */
async function addRecording(folder: string, title: string, firstIndex: number, text: string): Promise<string> {
  const recording = await compressRecording(text);
  await mkdir(path.resolve(folder), { recursive: true });
  for (let index = firstIndex; ; index++) {
    const file = path.join(folder, `${fileNameOfTest(title, index)}.json.gz`);
    try {
      await writeFile(file, recording, { flag: 'wx', mode: 0o600 });
      ignoreInGit(folder, [entryPattern(path.basename(file))]);
      return file;
    } catch (err) {
      if (errorCode(err) !== 'EEXIST') throw err;
    }
  }
}

/** Returns undefined if the cluster does not respond. The test may be about just that, or use another cluster. */
function currentRevision(cluster: Recordable): Promise<number | undefined> {
  const signal = AbortSignal.timeout(10_000);
  return withTransport(cluster, (transport) => latestRevision(transport, signal)).catch(() => undefined);
}

/** `startRevisions` has the clusters of the test. Without a revision, the recording has all that the cluster still has. */
function recordingEvidence(
  title: string,
  folder: string,
  startRevisions: Map<Recordable, number | undefined>,
): Evidence {
  const preserved = new Map<Recordable, Promise<string>>();
  const read = (cluster: Recordable): Promise<string> => {
    const since = startRevisions.get(cluster);
    const options = { title, ...(since !== undefined && { since }) };
    return preserved.get(cluster) ?? readRecordingText(cluster, options, AbortSignal.timeout(recordingMsMax));
  };
  const record = async (cluster: Recordable, index: number): Promise<string> => {
    try {
      const file = await addRecording(folder, title, index, await read(cluster));
      return `To inspect the cluster, run: npx coxswain dashboard ${shellQuote(file)}`;
    } catch (err) {
      return `Could not record the cluster: ${String(err)}`;
    }
  };
  return {
    concerns: (cluster) => startRevisions.has(cluster),
    add: (cluster) => void startRevisions.set(cluster, undefined),
    preserve: async (cluster) => {
      const text = read(cluster);
      preserved.set(cluster, text);
      await text.catch(() => undefined);
    },
    report: async () => {
      if (startRevisions.size === 0) return 'Nothing was recorded, because this process has no running cluster.';
      return (await Promise.all([...startRevisions.keys()].map(record))).join('\n');
    },
  };
}

export interface FailureOptions {
  /** The directory for recordings. Defaults to `recordings`. */
  readonly folder?: string;
  /** The title of the recording. Defaults to the test name, if the runner passes it. */
  readonly title?: TestTitle;
}

/**
 * Wraps a test function. If the test fails or times out, the changes in all clusters of this process since its start
 * are written to a file, and the error says how to open it. A passing test costs one request, unless it stops a cluster.
 */
export function recordOnFailure<A extends readonly unknown[]>(
  test: (...given: A) => unknown,
  { folder = 'recordings', title }: FailureOptions = {},
): (...given: A) => Promise<void> {
  return async (...args) => {
    const name = testTitle(title, args);
    const clusters = sharedClusters();
    const startRevisions = new Map<Recordable, number | undefined>(clusters.map((cluster) => [cluster, undefined]));
    // The runner's timeout can expire during these requests too.
    const markStartAndRun = async (): Promise<void> => {
      await Promise.all(clusters.map(async (cluster) => startRevisions.set(cluster, await currentRevision(cluster))));
      await test(...args);
    };
    await runWithEvidence<readonly unknown[]>(
      name,
      recordingEvidence(name, folder, startRevisions),
      markStartAndRun,
      args,
    );
  };
}
