/** Starts the lines that the check adds to the log. */
export const marker = '--- check-operator:';

export const stepMark = (name: string): string => `step ${name}`;

const linesOf = (log: string): readonly string[] =>
  log
    .split('\n')
    .filter((line) => line.trim() !== '' && !line.startsWith(marker))
    .map((line) => line.slice(0, 300));

/** The first line of a Go panic or a JavaScript or Java exception, or the last line of a Python traceback. */
const errorLine = /^(?:panic:|fatal error:|Exception in thread|[\w.]*(?:Error|Exception)\b)/;

/** The error of a structured log entry, in the formats of zap, klog and slog. */
const errorField = /\berr(?:or)?"?[:=] ?"((?:[^"\\\n]|\\.){1,300})/g;
/** A few conflicts are normal. An operator that cannot succeed retries more often within seconds. */
const repeatsMin = 8;

function stepLog(log: string, name: string): string {
  const [, rest = ''] = log.split(`${marker} ${stepMark(name)}\n`);
  return rest.split(`${marker} ${stepMark('')}`)[0] ?? '';
}

/** Returns the last lines that the operator itself printed in a step. */
export function stepOutput(log: string, name: string, count: number): readonly string[] {
  return linesOf(stepLog(log, name)).slice(-count);
}

/** Returns the last error that the operator logged in a step, if it logged it many times. */
export function repeatedError(log: string, name: string): string | undefined {
  const errors = [...stepLog(log, name).matchAll(errorField)].map(([, message]) => message);
  const last = errors.at(-1);
  return errors.filter((message) => message === last).length >= repeatsMin ? last : undefined;
}

/** Picks the lines that explain an exit. A stack trace may push the error message far from the end of the output. */
export function explainExit(output: string): { readonly message: string; readonly lines: readonly string[] } {
  const lines = linesOf(output);
  const index = lines.findLastIndex((line) => errorLine.test(line));
  const last = lines.slice(-6);
  if (index < 0) return { message: lines.at(-1) ?? '', lines: last };
  const isFar = index < lines.length - last.length;
  return {
    message: lines[index] ?? '',
    lines: isFar ? [...lines.slice(index, index + 3), '...', ...last.slice(-2)] : last,
  };
}

export function withLogTail(message: string, log: string): string {
  const lines = linesOf(log).slice(-15);
  return lines.length === 0 ? message : `${message}\nThe operator's last output:\n  ${lines.join('\n  ')}`;
}
