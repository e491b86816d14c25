interface Line {
  readonly msg?: string;
  readonly cause?: string;
  readonly err?: { readonly message?: string };
}

/** The reason why a program ended, from its log: lines of JSON, and of text where it never came to log. */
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
