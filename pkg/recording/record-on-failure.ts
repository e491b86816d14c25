import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { SystemClock } from '../base/clock.ts';
import { CredentialFiles } from '../client/credentials.ts';
import { TlsTransport } from '../client/http2-transport.ts';
import { parseKubeconfig } from '../client/kubeconfig.ts';
import type { Transport } from '../client/transport.ts';
import { History } from '../history/history.ts';
import { recordingText } from '../history/recording.ts';
import { Steps } from '../history/steps.ts';
import { compressRecording } from './compression.ts';
import { latestRevision, readHistory } from './read-history.ts';

/** A cluster that can be recorded. */
export interface Recordable {
  readonly kubeconfig: string;
}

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

/** Writes the recent changes of a cluster to a file. Open it with `coxswain dashboard FILE`. */
export async function recordCluster(cluster: Recordable, file: string, options: RecordOptions = {}): Promise<void> {
  const history = new History();
  await withTransport(cluster, (transport) => readHistory(transport, history, options.since));
  // Use the cluster's clock, which may be virtual.
  const savedAt = (history.changes.at(-1)?.at ?? Date.now()) + 1000;
  const text = recordingText(history, new Steps(), { title: options.title ?? '', savedAt });
  await mkdir(path.dirname(path.resolve(file)), { recursive: true });
  await writeFile(file, await compressRecording(text));
}

/** The running clusters of this process. */
const running = new Set<Recordable>();

interface RunningTest {
  readonly title: string;
  readonly folder: string;
  readonly since: ReadonlyMap<Recordable, number>;
}

/** Tests that have started and not finished. A test that timed out stays here. */
const runningTests = new Set<RunningTest>();

const fileNameMax = 80;

function fileOf({ title, folder }: RunningTest, number: number): string {
  const name = title.replaceAll(/[^\p{L}\p{N}]+/gu, '-').replaceAll(/^-|-$/g, '');
  return path.join(folder, `${name.slice(0, fileNameMax) || 'test'}${number === 0 ? '' : `-${number + 1}`}.json.gz`);
}

/** Records all clusters of a test and returns a message that says how to open the files. */
async function recordTest(test: RunningTest): Promise<string> {
  const lines: string[] = [];
  for (const [cluster, since] of test.since) {
    if (!running.has(cluster)) continue;
    const file = fileOf(test, lines.length);
    const line = await recordCluster(cluster, file, { title: test.title, since }).then(
      () => `To inspect the cluster, run: npx coxswain dashboard '${file}'`,
      (err: unknown) => `Could not record the cluster: ${String(err)}`,
    );
    lines.push(line);
  }
  return lines.join('\n');
}

/** Registers a cluster that has started. Call `beforeLoss` before the cluster is reset or stopped. */
export function noteCluster(cluster: Recordable): { readonly beforeLoss: (isEnd: boolean) => Promise<void> } {
  running.add(cluster);
  return {
    beforeLoss: async (isEnd) => {
      for (const test of [...runningTests]) {
        if (!test.since.has(cluster)) continue;
        runningTests.delete(test);
        process.stderr.write(`${test.title} did not finish. ${await recordTest(test)}\n`);
      }
      if (isEnd) running.delete(cluster);
    },
  };
}

/** Appends text to an error's message and to its stack, which is what test runners print. */
export function appendToError(err: unknown, text: string): void {
  // Avoid instanceof: test runners give each test file its own Error class.
  if (typeof err !== 'object' || err === null || !('message' in err) || text === '') return;
  const error = err as { message: string; stack?: string };
  const longer = `${error.message}\n\n${text}\n`;
  const stack = error.stack?.replace(error.message, () => longer);
  error.message = longer;
  if (stack !== undefined) error.stack = stack;
}

export interface FailureOptions {
  /** The directory for recordings. Defaults to `recordings`. */
  readonly folder?: string;
  /** The title of the recording. Defaults to the test name, if the runner passes it. */
  readonly title?: string | (() => string | undefined);
}

/**
 * Wraps a test function. If the test fails or times out, the changes in all clusters of this process since its start
 * are written to a file, and the error says how to open it. A passing test costs one request.
 */
export function recordOnFailure<A extends readonly unknown[]>(
  test: (...given: A) => unknown,
  { folder = 'recordings', title }: FailureOptions = {},
): (...given: A) => Promise<void> {
  return async (...given) => {
    // Vitest passes the test context as the first argument.
    const [context] = given as readonly ({ readonly task?: { readonly name?: string } } | undefined)[];
    const named = typeof title === 'function' ? title() : title;
    const since = await Promise.all(
      [...running].map(async (cluster) => {
        const signal = AbortSignal.timeout(10_000);
        const revision = await withTransport(cluster, (transport) => latestRevision(transport, signal));
        return [cluster, revision] as const;
      }),
    );
    const own: RunningTest = { title: named ?? context?.task?.name ?? 'test', folder, since: new Map(since) };
    runningTests.add(own);
    try {
      await test(...given);
    } catch (err) {
      if (runningTests.has(own)) appendToError(err, await recordTest(own));
      throw err;
    } finally {
      runningTests.delete(own);
    }
  };
}
