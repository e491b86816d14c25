// Every test file loads this module, so it imports only types.
import type { Logger } from '../base/log.ts';
import type { ClientError } from './client-error.ts';

/** Tests look for this message in the logs of other processes. */
export const invalidWriteMessage = 'the API server rejected a write as invalid';

/** The test runner sets this, so that an invalid write fails the test. */
export const invalidWrites: { onRejected: ((description: string) => void) | undefined } = { onRejected: undefined };

const componentAgents =
  /^(kubelet|kube-scheduler|(kube|cloud)-controller-manager|ingress-controller|local-path-provisioner)(\/|$)/;
/** Components create these from the templates and manifests of users, who can make them invalid. */
const templateCollections = /\/(pods|jobs|persistentvolumeclaims|resourceclaims)$/;

interface FailedRequest {
  readonly userAgent: string | undefined;
  readonly method: string;
  readonly path: string;
}

/**
 * Reports a write of the kubelet or a controller that has failed validation. That is a bug in the component, which
 * would otherwise retry the write forever while the object stays outdated.
 */
export function reportInvalidWrite(
  { userAgent = '', method, path }: FailedRequest,
  error: ClientError,
  logger: Logger | undefined,
): void {
  // Admission policies and failed tests of JSON patches have the same status code, but name no field.
  const hasInvalidField =
    error.status === 422 && error.details?.causes?.some(({ field = '' }) => field !== '') === true;
  if (!hasInvalidField || !componentAgents.test(userAgent)) return;
  if (method === 'POST' && templateCollections.test(path)) return;
  logger?.warn({ request: `${method} ${path}`, cause: error.message }, invalidWriteMessage);
  invalidWrites.onRejected?.(`${method} ${path} of ${userAgent}: ${error.message}`);
}
