interface Line {
  readonly msg?: string;
  readonly cause?: string;
  readonly err?: { readonly message?: string };
}

/** Returns why a process exited: the first failure of its last run, or else its last line, in JSON or plain text. */
export function exitReasonFromLog(log: string): string {
  const lastRun = log.split(/^supervise: .*/m).findLast((run) => run.trim() !== '') ?? '';
  const lines = lastRun.trim().split('\n');
  const last = lines.find((line) => line.includes('"msg":"failed"')) ?? lines.at(-1) ?? '';
  try {
    const { msg = '', cause, err } = JSON.parse(last) as Line;
    return [msg, err?.message ?? cause].filter((part) => part !== undefined).join(': ');
  } catch {
    return last;
  }
}
