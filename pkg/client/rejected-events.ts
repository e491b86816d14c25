/**
 * Observes Events that the API server rejects. The test runner sets it, so that a rejection fails the test. This module
 * has no imports, because every test file loads it.
 */
export const rejectedEvents: { onRejected: ((event: string, err: unknown) => void) | undefined } = {
  onRejected: undefined,
};
