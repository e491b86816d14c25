import type { BackoffOptions } from '../../base/backoff.ts';

/** Upstream's back-off for an operation on one volume. */
export const unmountBackoff: BackoffOptions = { baseMs: 500, factor: 2, maxMs: 122_000, jitter: 0 };
