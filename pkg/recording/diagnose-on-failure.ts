import { diagnoseCluster } from '../diagnosis/client/diagnose-cluster.ts';
import { formatDiagnosis, type RatedDiagnosis } from '../diagnosis/client/findings.ts';
import { appendToError, withTransport } from './record-on-failure.ts';

/** A cluster, control plane or started container, or any object with the content of a kubeconfig. */
type Target = { readonly kubeconfig: string } | { readonly kubeConfig: string };

export interface DiagnoseOptions {
  /** The namespace to check. Defaults to all namespaces. */
  readonly namespace?: string;
  /**
   * How long a pod may take to start or terminate before it is reported. Defaults to one minute for `diagnose`, and to
   * 0 for `diagnoseOnFailure`.
   */
  readonly graceMs?: number;
}

/** Returns the findings that `coxswain diagnose` prints for a cluster. */
export function diagnose(cluster: Target, options: DiagnoseOptions = {}): Promise<RatedDiagnosis> {
  const kubeconfig = 'kubeconfig' in cluster ? cluster.kubeconfig : cluster.kubeConfig;
  return withTransport({ kubeconfig }, (transport) => diagnoseCluster(transport, options));
}

/**
 * Wraps a test function. If it throws, the findings for the cluster are appended to its error. The cluster is passed as
 * a function, because it usually starts after the tests are defined. A passing test sends no request.
 */
export function diagnoseOnFailure<A extends readonly unknown[]>(
  cluster: () => Target,
  test: (...given: A) => unknown,
  options: DiagnoseOptions = {},
): (...given: A) => Promise<void> {
  const report = async (): Promise<string> => formatDiagnosis(await diagnose(cluster(), { graceMs: 0, ...options }));
  return async (...given) => {
    try {
      await test(...given);
    } catch (err) {
      appendToError(err, await report().catch((cause: unknown) => `Could not diagnose the cluster: ${String(cause)}`));
      throw err;
    }
  };
}
