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

/** Returns the last lines that the operator itself printed in a step. */
export function stepOutput(log: string, name: string, count: number): readonly string[] {
  const [, rest = ''] = log.split(`${marker} ${stepMark(name)}\n`);
  return linesOf(rest.split(`${marker} ${stepMark('')}`)[0] ?? '').slice(-count);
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
