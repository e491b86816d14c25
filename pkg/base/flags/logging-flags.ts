import type { AcceptedFlag } from './accepted-flags.ts';
import type { OptionRow } from '../options.ts';

const jsonLines = 'logs are JSON lines on stderr, or human-readable on a terminal';

/** The logging flags that every upstream component has, apart from --v. */
export const loggingFlags: readonly AcceptedFlag[] = [
  ['log-flush-frequency', 'duration', '5s', 'logs are not buffered'],
  ['log-json-info-buffer-size', 'string', '', jsonLines],
  ['log-json-split-stream', 'bool', 'false', jsonLines],
  ['log-text-info-buffer-size', 'string', '', jsonLines],
  ['log-text-split-stream', 'bool', 'false', jsonLines],
  ['logging-format', 'string', 'text', jsonLines],
  ['vmodule', 'list', '', '--v applies to all modules'],
];

/** The same flags, for a component without a table of accepted flags. */
export const loggingRows: readonly OptionRow[] = loggingFlags.map(([name, type, fallback, why]) => ({
  name,
  type,
  default: fallback,
  ignored: true,
  description: `${why.replace(/^l/, 'L')}.`,
}));
