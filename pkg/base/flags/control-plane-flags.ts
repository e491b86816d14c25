import type { OptionRow, Options } from '../options.ts';
import { acceptedRows } from './accepted-flags.ts';
import { loggingRows } from './logging-flags.ts';

const allMetrics = 'the set of metrics is fixed';
const noProfiling = "Go profiling is not available; use Node.js's --inspect";

/** The flags without effect that the API server, the controller manager and the scheduler share. */
export const controlPlaneRows: readonly OptionRow[] = [
  ...loggingRows,
  ...acceptedRows({
    harmless: [
      ['permit-address-sharing', 'bool', 'false', 'addresses are always reused'],
      ['show-hidden-metrics-for-version', 'string', '', 'no metric is hidden'],
    ],
    warned: [
      ['permit-port-sharing', 'bool', 'false', 'the port is not shared with other processes'],
      ['profiling', 'bool', 'false', noProfiling],
      ['contention-profiling', 'bool', 'false', noProfiling],
      ['allow-metric-labels', 'list', '', allMetrics],
      ['allow-metric-labels-manifest', 'string', '', allMetrics],
      ['disabled-metrics', 'list', '', allMetrics],
    ],
    refused: [['tls-curve-preferences', 'list', '', 'Node.js selects the curves']],
  }),
];

/** Reads the flags that tell which authenticating proxies are trusted, and in which headers they name the user. */
export const requestHeaderNames = (options: Options) => ({
  allowedNames: options.list('requestheader-allowed-names'),
  usernameHeaders: options.list('requestheader-username-headers'),
  uidHeaders: options.list('requestheader-uid-headers'),
  groupHeaders: options.list('requestheader-group-headers'),
  extraHeaderPrefixes: options.list('requestheader-extra-headers-prefix'),
});
