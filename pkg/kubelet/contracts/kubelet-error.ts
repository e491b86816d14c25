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

export class KubeletError extends Error {
  override readonly name = 'KubeletError';
  readonly code: KubeletErrorCode;
  constructor(code: KubeletErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** The error for a setting that is invalid or not supported. */
export function invalidField(field: string, problem: string): KubeletError {
  return new KubeletError('badConfig', `invalid kubelet configuration: ${field}: ${problem}`);
}
