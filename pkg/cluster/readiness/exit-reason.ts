import { parseJsonObject, type JsonObject } from '../../base/json.ts';

/** The messages with which `runMain` logs the error that ends a process. */
const failureMessage = /"msg":"(failed|uncaught exception|unhandled rejection)"/;
/** Invalid flags and files are reported in plain text. */
const plainFailure = /^(?:[Ee]rror|kube[a-z-]*|etcd|containerd): (.+)/;

interface LogRecord extends JsonObject {
  readonly msg?: string;
  readonly cause?: string;
  readonly err?: { readonly message?: string };
}

/** Returns the message of a line in JSON or plain text. */
export function messageOfLine(line: string): string {
  const record: LogRecord | undefined = parseJsonObject(line);
  if (record === undefined) return line;
  const { msg = '', cause, err } = record;
  return [msg, err?.message ?? cause].filter((part) => part !== undefined).join(': ');
}

/** Returns the error that ended a run of a component, or undefined if its output has none. */
export function failureOfRun(lines: readonly string[]): string | undefined {
  for (const line of lines) {
    if (failureMessage.test(line)) return messageOfLine(line).replace(/^failed: /, '');
    const plain = plainFailure.exec(line)?.[1];
    if (plain !== undefined) return plain;
  }
  return undefined;
}

/** Splits the log of a node's service into the lines of each run. The last run may still be going on. */
export function runsOfService(log: string): readonly (readonly string[])[] {
  const runs = log.split(/^supervise: .*/m).map((run) => run.trim());
  return runs.filter((run) => run !== '').map((run) => run.split('\n'));
}

/** Returns why a service exited: the first failure of its last run, or else its last line. */
export function exitReasonFromLog(log: string): string {
  const lines = runsOfService(log).at(-1) ?? [];
  return messageOfLine(lines.find((line) => failureMessage.test(line)) ?? lines.at(-1) ?? '');
}
