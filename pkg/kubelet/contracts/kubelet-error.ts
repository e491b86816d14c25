import { CodedError } from '../../base/errors.ts';

/**
 *   badConfig     a setting is invalid or not supported by this kubelet
 *   badManifest   a static pod manifest is invalid
 *   volume        a volume cannot be set up
 *   configError   a container cannot be configured (a missing ConfigMap, Secret or key)
 *   unsupported   the pod needs a feature that this kubelet does not support
 *   timeout       an operation timed out
 *   command       a command on the node failed
 */
export type KubeletErrorCode =
  'badConfig' | 'badManifest' | 'volume' | 'configError' | 'unsupported' | 'timeout' | 'command';

export class KubeletError extends CodedError<KubeletErrorCode> {
  override readonly name = 'KubeletError';
}

/** The error for a setting that is invalid or not supported. */
export function invalidField(field: string, problem: string): KubeletError {
  return new KubeletError('badConfig', `invalid kubelet configuration: ${field}: ${problem}`);
}
