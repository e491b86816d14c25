/**
 * Ordered from the most severe. An `error` does not work. A `warning` is probably a mistake, but the cluster does not
 * confirm that it causes a failure. A `note` is a state that is usually intended.
 */
export const severities = ['error', 'warning', 'note'] as const;

export type Severity = (typeof severities)[number];

export const reachesSeverity = (severity: Severity, threshold: Severity): boolean =>
  severities.indexOf(severity) <= severities.indexOf(threshold);
