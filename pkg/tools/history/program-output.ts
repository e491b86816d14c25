import type { JsonObject } from '../../base/json.ts';

const probeResult = /^\w+ probe (?:failed|warning|errored[\w ]*): /;
/** What the kubelet writes itself when a probe fails. */
const kubeletResult = /^(Get "|dial tcp |HTTP probe failed with statuscode: \d+$|command timed out|strconv\.)/;
/** The runtime writes the message of a container that has not started, and the kubelet that of one that is gone. */
const reasonsWithoutOutput = new Set<unknown>(['StartError', 'ContainerCannotRun', 'ContainerStatusUnknown']);
const hookReason = /^(FailedP(ostStart|reStop)Hook|PostStartHookError)$/;

/**
 * Returns the index at which a program's own output starts in the `message` of an event or a container's state.
 * Returns undefined if it has none.
 */
export function outputStart(message: string, { reason, exitCode }: JsonObject): number | undefined {
  if (exitCode !== undefined) return reasonsWithoutOutput.has(reason) ? undefined : 0;
  if (typeof reason === 'string' && hookReason.test(reason)) return 0;
  const prefix = probeResult.exec(message)?.[0];
  if (prefix === undefined || kubeletResult.test(message.slice(prefix.length))) return undefined;
  return prefix.length;
}
