import type { FieldError } from '../../api/behavior.ts';
import { DecodeError } from '../../api/decode/errors.ts';
import { readTime } from '../../api/decode/scalars.ts';
import { forbidden, invalid } from '../../api/field-errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { Streams } from '../../transport/streaming/remote-streams.ts';
import { portSyntaxError } from '../../transport/streaming/stream-query.ts';
import { queryBool } from '../contracts/request-info.ts';
import { badRequest, invalidObject } from '../contracts/api-error.ts';
import { queryInt64 } from '../objects/request-options.ts';

/** Returns the container that a request selects: the named one, or the only one. Throws 400 with upstream's message. */
export function chooseContainer(pod: Pod, wanted: string): string {
  const name = pod.metadata.name ?? '';
  const names = [
    ...(pod.spec.initContainers ?? []),
    ...pod.spec.containers,
    ...(pod.spec.ephemeralContainers ?? []),
  ].map((container) => container.name);
  if (wanted !== '') {
    if (!names.includes(wanted)) throw badRequest(`container ${wanted} is not valid for pod ${name}`);
    return wanted;
  }
  const [only] = pod.spec.containers;
  if (pod.spec.containers.length === 1 && only !== undefined) return only.name;
  throw badRequest(`a container name must be specified for pod ${name}, choose one of: [${names.join(' ')}]`);
}

export function assignedNode(pod: Pod): string {
  if ((pod.spec.nodeName ?? '') === '')
    throw badRequest(`pod ${pod.metadata.name ?? ''} does not have a host assigned`);
  return pod.spec.nodeName as string;
}

export interface ExecOptions extends Streams {
  readonly command: readonly string[];
}

export function commandOptions(query: URLSearchParams): ExecOptions {
  return {
    stdin: queryBool(query, 'stdin'),
    stdout: queryBool(query, 'stdout'),
    stderr: queryBool(query, 'stderr'),
    tty: queryBool(query, 'tty'),
    command: query.getAll('command'),
  };
}

/** Returns the kubelet's query for exec and attach. */
export function commandQuery(options: ExecOptions): string {
  const query = new URLSearchParams();
  if (options.stdin) query.append('input', '1');
  if (options.stdout) query.append('output', '1');
  if (options.stderr) query.append('error', '1');
  if (options.tty) query.append('tty', '1');
  for (const word of options.command) query.append('command', word);
  return query.toString();
}

/** Returns the ports of a port-forward request. Throws 400 for an invalid number. */
export function forwardedPorts(query: URLSearchParams): readonly number[] {
  const texts = query.getAll('ports').flatMap((list) => list.split(','));
  const error = texts.map(portSyntaxError).find((message) => message !== undefined);
  if (error !== undefined) throw badRequest(`cannot convert to []int32: ${error}`);
  return texts.map(Number);
}

function timeOption(query: URLSearchParams, name: string): string | undefined {
  const text = query.get(name) ?? '';
  if (text === '' || text === 'null') return undefined;
  try {
    return readTime(text, false);
  } catch (err) {
    throw err instanceof DecodeError ? badRequest(err.message) : err;
  }
}

/**
 * Validates the options of a log request and returns the kubelet's query. Throws 422, or 400 for an invalid number or
 * time.
 */
export function logQuery(query: URLSearchParams, podName: string): string {
  const errors: FieldError[] = [];
  const out = new URLSearchParams();
  for (const name of ['follow', 'previous', 'timestamps']) {
    if (queryBool(query, name)) out.set(name, 'true');
  }
  const check = (name: string, least: number, text: string): void => {
    const value = queryInt64(query, name);
    if (value === undefined) return;
    if (value < least) errors.push(invalid(name, value, text));
    out.set(name, String(value));
  };
  check('tailLines', 0, 'must be greater than or equal to 0');
  check('limitBytes', 1, 'must be greater than 0');
  const sinceTime = timeOption(query, 'sinceTime');
  if (sinceTime !== undefined && query.get('sinceSeconds') !== null) {
    errors.push(forbidden('[]', 'at most one of `sinceTime` or `sinceSeconds` may be specified'));
  } else {
    check('sinceSeconds', 1, 'must be greater than 0');
    if (sinceTime !== undefined) out.set('sinceTime', sinceTime);
  }
  if (query.has('stream')) errors.push(forbidden('stream', 'may not be specified'));
  if (errors.length > 0) throw invalidObject('', 'PodLogOptions', podName, errors);
  return out.toString();
}
