import type { ServerResponse } from 'node:http';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { drained } from '../../base/drained.ts';
import { errorMessage, isNotFound } from '../../base/errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { readLog, type LogOptions } from '../logs/log-reader.ts';
import { podName, podUid } from '../contracts/labels.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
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

/** Returns the log file and whether its container still runs. Throws BadRequest if there is none. */
export function chooseLog(
  pod: Pod,
  name: string,
  previous: boolean,
  { cache, logsDir }: { readonly cache: RuntimeCache; readonly logsDir: string },
): { readonly file: string; readonly running: () => boolean } {
  const { containers } = cache.get(podUid(pod));
  const all = [...(pod.spec.initContainers ?? []), ...pod.spec.containers, ...(pod.spec.ephemeralContainers ?? [])];
  if (!all.some((container) => container.name === name))
    throw new BadRequest(`container "${name}" in pod "${podName(pod)}" is not available`);
  const own = containers.filter((container) => container.name === name);
  const status = [
    ...(pod.status?.containerStatuses ?? []),
    ...(pod.status?.initContainerStatuses ?? []),
    ...(pod.status?.ephemeralContainerStatuses ?? []),
  ].find((one) => one.name === name);
  // While a crashed container waits for a restart, its previous instance is the one that crashed.
  const chosen = previous
    ? own.find(({ reference }) => status?.lastState?.terminated?.containerID === reference)
    : own[0];
  if (chosen === undefined && status?.state?.terminated !== undefined) {
    // The log outlives the runtime's record, for example in a restored cluster.
    const instance = status.restartCount - (previous ? 1 : 0);
    const file = path.join(logsDir, podLogDirectory(pod), name, `${instance}.log`);
    if ((previous ? status.lastState : status.state)?.terminated?.containerID !== undefined)
      return { file, running: () => false };
    if (!previous) throw new BadRequest(`container "${name}" in pod "${podName(pod)}" is terminated`);
  }
  if (chosen === undefined && previous)
    throw new BadRequest(`previous terminated container "${name}" in pod "${podName(pod)}" not found`);
  if (chosen === undefined) {
    const waiting = status?.state?.waiting;
    const why =
      waiting?.reason === 'ErrImagePull' || waiting?.reason === 'ImagePullBackOff'
        ? `is waiting to start: trying and failing to pull image`
        : `is waiting to start: ${waiting?.reason ?? 'ContainerCreating'}`;
    throw new BadRequest(`container "${name}" in pod "${podName(pod)}" ${why}`);
  }
  const running = (): boolean =>
    cache.get(podUid(pod)).containers.some(({ id, state }) => id === chosen.id && state === 'CONTAINER_RUNNING');
  return { file: chosen.logPath, running };
}

/** Streams the log into the response, with backpressure. */
export async function sendLog(
  response: ServerResponse,
  log: ReturnType<typeof chooseLog>,
  options: LogOptions,
  clock: Clock,
): Promise<void> {
  const gone = new AbortController();
  response.on('close', () => gone.abort(new Error('the client disconnected')));
  response.setHeader('content-type', 'text/plain; charset=utf-8');
  if (options.follow) response.flushHeaders();
  try {
    for await (const { bytes } of readLog(log.file, options, { clock, running: log.running }, gone.signal)) {
      if (!response.write(bytes) && !gone.signal.aborted) await drained(response);
    }
  } catch (err) {
    if (gone.signal.aborted) return;
    if (!isNotFound(err)) response.write(`failed to read the log: ${errorMessage(err)}\n`);
    else if (!response.headersSent && !log.running())
      response.write(`unable to retrieve container logs: ${log.file} does not exist\n`);
  }
  response.end();
}
