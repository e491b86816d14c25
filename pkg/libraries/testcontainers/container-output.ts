import { ClusterError } from '../../base/cluster-error.ts';

/**
 * Returns the error for a container that failed to start, with the cause and fix that it printed, or its last lines.
 */
export function startFailure(output: string, cause: unknown): ClusterError {
  const own = /^failed: (.*)\nfix: (.*)/m.exec(output);
  const lines = output.trimEnd().split('\n');
  // An error can list many objects, each on an indented line.
  const errorAt = lines.findLastIndex(
    (line, index) => line.startsWith('error: ') && lines[index + 1]?.startsWith('  '),
  );
  const last = lines.slice(errorAt < 0 ? -8 : errorAt).join('\n');
  const message = own === null ? (last === '' ? String(cause) : last) : `${own[1] ?? ''}; ${own[2] ?? ''}`;
  const fix = own?.[2] ?? "read the container's log, for example with withLogConsumer()";
  return new ClusterError('boot-failed', `the cluster did not start: ${message}`, fix, { cause });
}

/** Returns the warnings about the host that the container has printed. */
export function warningsIn(output: string): readonly string[] {
  return [...output.matchAll(/^warning: (.+)/gm)].map(([, text = '']) => text);
}
