import { type ChildProcessByStdio, execFile, spawn } from 'node:child_process';
import { createReadStream } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { PassThrough, type Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { BadRequest } from './log-request.ts';
import { findNodeLog, sendNodeLog } from './node-logs.ts';

const execute = promisify(execFile);
const servicesMax = 4;
const serviceLengthMax = 256;
const tailLinesMax = 100_000;
const answerMs = 30_000;

/** Either services with journalctl filter flags, or a single file without any. */
export type NodeLogQuery =
  | { readonly kind: 'services'; readonly services: readonly string[]; readonly choice: readonly string[] }
  | { readonly kind: 'file'; readonly path: string };

function wholeNumber(query: URLSearchParams, name: string, least: number, most: number): string | undefined {
  const text = query.get(name);
  if (text === null || text === '') return undefined;
  if (!/^-?\d+$/.test(text) || Number(text) < least || Number(text) > most)
    throw new BadRequest(`${name}: ${JSON.stringify(text)} must be an integer from ${least} to ${most}`);
  return text;
}

function seconds(query: URLSearchParams, name: string): number | undefined {
  const text = query.get(name);
  if (text === null || text === '') return undefined;
  const ms = Date.parse(text);
  if (Number.isNaN(ms))
    throw new BadRequest(`${name}: ${JSON.stringify(text)} must be an RFC 3339 time, such as 2026-01-31T12:00:00Z`);
  return Math.floor(ms / 1000);
}

function choiceOf(query: URLSearchParams): readonly string[] {
  const [since, until] = [seconds(query, 'sinceTime'), seconds(query, 'untilTime')];
  if (since !== undefined && until !== undefined && until < since)
    throw new BadRequest('untilTime: must not be before sinceTime');
  const boot = wholeNumber(query, 'boot', -tailLinesMax, 0);
  const lines = wholeNumber(query, 'tailLines', 0, tailLinesMax);
  const pattern = query.get('pattern') ?? '';
  if (pattern.includes('\0')) throw new BadRequest('pattern: must not contain a NUL character');
  return [
    ...(since === undefined ? [] : [`--since=@${since}`]),
    ...(until === undefined ? [] : [`--until=@${until}`]),
    ...(boot === undefined ? [] : [`--boot=${boot}`]),
    ...(lines === undefined ? [] : [`--lines=${lines}`]),
    ...(pattern === '' ? [] : [`--grep=${pattern}`, '--case-sensitive=false']),
  ];
}

/** Parses the query of /logs. Returns undefined if it is empty, and throws BadRequest if it is invalid. */
export function parseLogQuery(query: URLSearchParams): NodeLogQuery | undefined {
  const names = query
    .getAll('query')
    .map((name) => name.trim())
    .filter((name) => name !== '');
  const choice = choiceOf(query);
  if (names.length === 0) {
    if (query.has('query') || choice.length > 0) throw new BadRequest('query: must name a service or a file');
    return undefined;
  }
  const file = names.find((name) => /[/\\]/.test(name));
  if (file !== undefined) {
    if (names.length > 1 || choice.length > 0)
      throw new BadRequest('query: a file cannot be combined with other queries or options');
    return { kind: 'file', path: file.replaceAll('\\', '/') };
  }
  if (names.length > servicesMax) throw new BadRequest(`query: must not name more than ${servicesMax} services`);
  const strange = names.find((name) => name.length > serviceLengthMax || !/^[\w.:@-]+$/.test(name));
  if (strange !== undefined) throw new BadRequest(`query: ${JSON.stringify(strange)} is not a valid service name`);
  return { kind: 'services', services: names, choice };
}

/** Returns the services that log to the journal; none on a node without one. */
async function journaled(services: readonly string[], journalctl: string): Promise<readonly string[]> {
  const { stdout } = await execute(journalctl, ['--field=_SYSTEMD_UNIT'], {
    timeout: answerMs,
    maxBuffer: 16 * 1024 * 1024,
  }).catch(() => ({ stdout: '' }));
  const units = new Set(stdout.split('\n'));
  return services.filter((service) => units.has(`${service}.service`) || units.has(service));
}

/** Errors, such as an invalid pattern, are appended after the entries. */
async function* outputOf({ stdout, stderr }: ChildProcessByStdio<null, Readable, Readable>): AsyncGenerator<Buffer> {
  // Node.js discards what has no reader when the process exits.
  const errors = stderr.pipe(new PassThrough());
  yield* stdout as AsyncIterable<Buffer>;
  yield* errors as AsyncIterable<Buffer>;
}

async function* filesOf(services: readonly string[], directory: string): AsyncGenerator<Buffer | string> {
  for (const service of services) {
    const paths = [[service], [`${service}.log`], [service, `${service}.log`]];
    const all = await Promise.all(paths.map(async (parts) => findNodeLog(directory, parts)));
    const found = all.find((place) => place?.stats.isFile() === true);
    if (found === undefined) yield `\nlog not found for ${service}\n`;
    else if (found.stats.size > 0)
      yield* createReadStream(found.file, { end: found.stats.size - 1 }) as AsyncIterable<Buffer>;
  }
}

/**
 * Serves GET /logs?query=NAME from the node's journal, or from the service's files in the log directory. NAME can also
 * be a file path there. Returns false if the request has no query. Throws BadRequest.
 */
export async function serveLogQuery(
  query: URLSearchParams,
  directory: string,
  response: ServerResponse,
  journalctl = 'journalctl',
): Promise<boolean> {
  const wanted = parseLogQuery(query);
  if (wanted === undefined) return false;
  if (wanted.kind === 'file') {
    if (!(await sendNodeLog(directory, wanted.path.split('/'), response)))
      throw new BadRequest(`query: ${JSON.stringify(wanted.path)} not found in the node's logs`);
    return true;
  }
  const { services, choice } = wanted;
  const inJournal = await journaled(services, journalctl);
  const others = services.filter((service) => !inJournal.includes(service));
  response.setHeader('content-type', 'text/plain; charset=utf-8');
  if (others.length > 0) {
    // The same message and status as upstream.
    if (choice.length > 0)
      response.end(
        `\noptions present and query resolved to log files for [${others.join(' ')}]\ntry without specifying options\n`,
      );
    else await pipeline(filesOf(others, directory), response);
    return true;
  }
  const flags = ['--utc', '--no-pager', '--output=short-precise', ...choice];
  const child = spawn(journalctl, [...flags, ...services.map((service) => `--unit=${service}`)], {
    stdio: ['ignore', 'pipe', 'pipe'],
    timeout: answerMs,
  });
  child.on('error', (err) => child.stdout.destroy(err));
  await pipeline(outputOf(child), response).finally(() => child.kill());
  return true;
}
