import { until as poll } from '../../../pkg/base/testing/until.ts';

/** Polls for two minutes, and ignores the errors of a container that is still starting. */
export const until = <T>(probe: () => Promise<T | undefined>): Promise<T> =>
  poll(probe, { timeoutMs: 120_000, intervalMs: 50, retriesErrors: true });
