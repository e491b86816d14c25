import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { SystemClock } from '../base/clock.ts';
import { CredentialFiles } from '../client/credentials.ts';
import { TlsTransport } from '../client/http2-transport.ts';
import { parseKubeconfig } from '../client/kubeconfig.ts';
import type { Transport } from '../client/transport.ts';
import { History } from './history/history.ts';
import { recordingText } from './history/recording.ts';
import { Steps } from './history/steps.ts';
import { compressRecording } from './compression.ts';
import { latestRevision, readHistory } from './read-history.ts';

/** A cluster that tests use. */
export interface Recordable {
  readonly kubeconfig: string;
}

export interface RecordOptions {
  /** What the page calls it; default: the names of its machines. */
  readonly title?: string;
  /** Where it begins; default: at the oldest revision that the server knows. */
  readonly since?: number;
}

async function withTransport<T>({ kubeconfig }: Recordable, use: (transport: Transport) => Promise<T>): Promise<T> {
  const clock = new SystemClock();
  const config = parseKubeconfig(kubeconfig, { file: 'of the test' });
  const transport = new TlsTransport(config, new CredentialFiles(config, clock), clock);
  try {
    return await use(transport);
  } finally {
    transport.close();
  }
}

/** Writes what a cluster did to a file, which `coxswain page FILE` opens. */
export async function recordCluster(cluster: Recordable, file: string, options: RecordOptions = {}): Promise<void> {
  const history = new History();
  await withTransport(cluster, (transport) => readHistory(transport, history, options.since));
  // By the cluster's own clock, which may be a virtual one.
  const savedAt = (history.changes.at(-1)?.at ?? Date.now()) + 1000;
  const text = recordingText(history, new Steps(), { title: options.title ?? '', savedAt });
  await mkdir(path.dirname(path.resolve(file)), { recursive: true });
  await writeFile(file, await compressRecording(text));
}

/** Clusters that run. */
const running = new Set<Recordable>();

interface Begun {
  readonly title: string;
  readonly folder: string;
  readonly since: ReadonlyMap<Recordable, number>;
}

/** Tests that have begun and not ended: one that a runner has given up never does. */
const begun = new Set<Begun>();

const fileNameMax = 80;

function fileOf({ title, folder }: Begun, number: number): string {
  const name = title.replaceAll(/[^\p{L}\p{N}]+/gu, '-').replaceAll(/^-|-$/g, '');
  return path.join(folder, `${name.slice(0, fileNameMax) || 'test'}${number === 0 ? '' : `-${number + 1}`}.json.gz`);
}

/** Returns how to open what was recorded. */
async function recordTest(test: Begun): Promise<string> {
  const lines: string[] = [];
  for (const [cluster, since] of test.since) {
    if (!running.has(cluster)) continue;
    const file = fileOf(test, lines.length);
    const line = await recordCluster(cluster, file, { title: test.title, since }).then(
      () => `See what the cluster did: npx coxswain page '${file}'`,
      (err: unknown) => `What the cluster did could not be recorded: ${String(err)}`,
    );
    lines.push(line);
  }
  return lines.join('\n');
}

/** To be called when a cluster has started. Returns what is to be called before it loses its state. */
export function noteCluster(cluster: Recordable): { readonly beforeLoss: (isEnd: boolean) => Promise<void> } {
  running.add(cluster);
  return {
    beforeLoss: async (isEnd) => {
      for (const test of [...begun]) {
        if (!test.since.has(cluster)) continue;
        begun.delete(test);
        process.stderr.write(`${test.title} did not end. ${await recordTest(test)}\n`);
      }
      if (isEnd) running.delete(cluster);
    },
  };
}

/** The message, and the text that runners print, which begins with it. */
function append(err: unknown, text: string): void {
  // No instanceof: a runner has an Error of its own for each test file.
  if (typeof err !== 'object' || err === null || !('message' in err) || text === '') return;
  const error = err as { message: string; stack?: string };
  const longer = `${error.message}\n\n${text}\n`;
  const stack = error.stack?.replace(error.message, () => longer);
  error.message = longer;
  if (stack !== undefined) error.stack = stack;
}

export interface FailureOptions {
  /** Where files are written; default: `recordings`. */
  readonly folder?: string;
  /** Default: the name of the test, where its runner tells it. */
  readonly title?: string | (() => string | undefined);
}

/**
 * Wraps a test: when it fails, or does not end, what the clusters of this process did since its beginning is written to a file,
 * and the error says how to open that. A test that passes costs one request.
 */
export function recordOnFailure<A extends readonly unknown[]>(
  test: (...given: A) => unknown,
  { folder = 'recordings', title }: FailureOptions = {},
): (...given: A) => Promise<void> {
  return async (...given) => {
    // Vitest hands a test its context.
    const [context] = given as readonly ({ readonly task?: { readonly name?: string } } | undefined)[];
    const named = typeof title === 'function' ? title() : title;
    const since = await Promise.all(
      [...running].map(async (cluster) => {
        const signal = AbortSignal.timeout(10_000);
        const revision = await withTransport(cluster, (transport) => latestRevision(transport, signal));
        return [cluster, revision] as const;
      }),
    );
    const own: Begun = { title: named ?? context?.task?.name ?? 'test', folder, since: new Map(since) };
    begun.add(own);
    try {
      await test(...given);
    } catch (err) {
      if (begun.has(own)) append(err, await recordTest(own));
      throw err;
    } finally {
      begun.delete(own);
    }
  };
}
