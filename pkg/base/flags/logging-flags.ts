import type { OptionRow } from '../options.ts';
import { acceptedRows } from './accepted-flags.ts';

const jsonLines = 'logs are JSON lines on stderr, or human-readable on a terminal';

/** The logging flags that every upstream component has, apart from --v. */
export const loggingRows: readonly OptionRow[] = acceptedRows({
  warned: [
    ['log-flush-frequency', 'duration', '5s', 'logs are not buffered'],
    ['logging-format', 'string', 'text', jsonLines, { choices: ['text', 'json'] }],
    ['log-json-info-buffer-size', 'string', '0', jsonLines],
    ['log-json-split-stream', 'bool', 'false', jsonLines],
    ['log-text-info-buffer-size', 'string', '0', jsonLines],
    ['log-text-split-stream', 'bool', 'false', jsonLines],
    ['vmodule', 'list', '', '--v applies to all modules'],
  ],
});
