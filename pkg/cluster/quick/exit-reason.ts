interface Line {
  readonly msg?: string;
  readonly cause?: string;
  readonly err?: { readonly message?: string };
}

/**
 * Returns the reason why a process exited. Its log has JSON lines, or plain text if it failed before logging started.
 */
export function exitReasonFromLog(log: string): string {
  const lines = log.trim().split('\n');
  const last = lines.findLast((line) => !line.startsWith('supervise: ')) ?? '';
  try {
    const { msg = '', cause, err } = JSON.parse(last) as Line;
    return [msg, err?.message ?? cause].filter((part) => part !== undefined).join(': ');
  } catch {
    return last;
  }
}
