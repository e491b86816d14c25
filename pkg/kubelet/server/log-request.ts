import { existsSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { drained } from '../../base/drained.ts';
import { errorMessage, isNotFound } from '../../base/errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { LogSource } from '../logs/log-changes.ts';
import { readLog, type LogOptions } from '../logs/log-reader.ts';
import { podUid } from '../contracts/labels.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { containerStatusOf, missingLogMessage } from '../pod/missing-log.ts';
import { isRunning } from '../pod/runtime-state.ts';
import { podLogDirectory } from '../pod/sandbox-config.ts';

export class BadRequest extends Error {
  readonly code = 400;
}

function wholeNumber(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null || text === '') return undefined;
  if (!/^\d+$/.test(text))
    throw new BadRequest(`invalid ${name}: ${JSON.stringify(text)} is not a non-negative integer`);
  return Number(text);
}

/** Parses the query of /containerLogs as sent by kubectl and the API server. */
export function logOptions(query: URLSearchParams, nowMs: number): LogOptions {
  const sinceSeconds = wholeNumber(query, 'sinceSeconds');
  const sinceTime = query.get('sinceTime');
  const sinceMs =
    sinceTime !== null && sinceTime !== ''
      ? Date.parse(sinceTime)
      : sinceSeconds === undefined
        ? undefined
        : nowMs - sinceSeconds * 1000;
  if (Number.isNaN(sinceMs)) throw new BadRequest(`invalid sinceTime: ${JSON.stringify(sinceTime)}`);
  const stream = query.get('stream');
  const on = (name: string): boolean => query.get(name) === 'true' || query.get(name) === '1';
  return {
    follow: on('follow'),
    timestamps: on('timestamps'),
    tailLines: wholeNumber(query, 'tailLines'),
    limitBytes: wholeNumber(query, 'limitBytes'),
    sinceMs,
    stream: stream === 'Stdout' ? 'stdout' : stream === 'Stderr' ? 'stderr' : undefined,
  };
}

export interface ChosenLog {
  readonly file: string;
  readonly running: () => boolean;
  readonly watchRunning?: LogSource['watchRunning'];
  /** The text that upstream sends in the place of the log if the file does not exist. */
  readonly missingText: string;
}

/** Returns the log of a container's last or previous instance. Throws BadRequest if there is none. */
export function chooseLog(
  pod: Pod,
  name: string,
  previous: boolean,
  { cache, logsDir }: { readonly cache: RuntimeCache; readonly logsDir: string },
): ChosenLog {
  const status = containerStatusOf(pod, name);
  const instances = cache.get(podUid(pod)).containers.filter((container) => container.name === name);
  const lastId = status?.lastState?.terminated?.containerID;
  // While a crashed container waits for a restart, its previous instance is the one that crashed.
  const chosen = previous ? instances.find(({ reference }) => reference === lastId) : instances[0];
  if (chosen !== undefined) {
    const { id, logPath: file } = chosen;
    return {
      file,
      running: () => cache.get(podUid(pod)).containers.some((container) => container.id === id && isRunning(container)),
      watchRunning: (listener) => cache.watch(podUid(pod), listener),
      missingText: `failed to try resolving symlinks in path "${file}": lstat ${file}: no such file or directory`,
    };
  }
  const terminated = status?.state?.terminated;
  const id = previous ? lastId : terminated?.containerID;
  if (status !== undefined && terminated !== undefined && id !== undefined) {
    // The log outlives the runtime's record, for example in a restored cluster.
    const file = path.join(logsDir, podLogDirectory(pod), name, `${status.restartCount - (previous ? 1 : 0)}.log`);
    if (!previous || existsSync(file)) {
      return { file, running: () => false, missingText: `unable to retrieve container logs for ${id}` };
    }
  }
  throw new BadRequest(missingLogMessage(pod, name, previous));
}

/** Streams the log into the response, with backpressure. */
export async function sendLog(
  response: ServerResponse,
  log: ChosenLog,
  options: LogOptions,
  clock: Clock,
): Promise<void> {
  const gone = new AbortController();
  response.on('close', () => gone.abort(new Error('the client disconnected')));
  response.setHeader('content-type', 'text/plain; charset=utf-8');
  if (options.follow) response.flushHeaders();
  try {
    for await (const { bytes } of readLog(log.file, options, { clock, ...log }, gone.signal)) {
      if (!response.write(bytes) && !gone.signal.aborted) await drained(response);
    }
  } catch (err) {
    if (gone.signal.aborted) return;
    if (!isNotFound(err)) response.write(`failed to read the log: ${errorMessage(err)}\n`);
    else if (!response.headersSent && !log.running()) response.write(log.missingText);
  }
  response.end();
}
