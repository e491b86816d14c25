import { attempt } from '../../base/errors.ts';
import { withClusterErrors } from '../../base/library-errors.ts';
import { diagnoseCluster } from '../diagnosis/client/diagnose-cluster.ts';
import { formatDiagnosis, type Diagnosis } from '../diagnosis/client/findings.ts';
import { redactDiagnosis } from '../diagnosis/client/redact-diagnosis.ts';
import { readClusterSecrets, withTransport, type FailureOptions } from './record-on-failure.ts';
import { runWithEvidence, testTitle, type Evidence } from './running-tests.ts';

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

function kubeconfigText(cluster: Target): string {
  return 'kubeconfig' in cluster ? cluster.kubeconfig : cluster.kubeConfig;
}

/** Returns the findings that `coxswain diagnose` prints for a cluster. */
export function diagnose(cluster: Target, options: DiagnoseOptions = {}): Promise<Diagnosis> {
  const run = async (): Promise<Diagnosis> =>
    withTransport({ kubeconfig: kubeconfigText(cluster) }, (transport) => diagnoseCluster(transport, options));
  return withClusterErrors(run)();
}

function diagnosisEvidence(cluster: () => Target, options: DiagnoseOptions): Evidence {
  const preserved = new Map<string | undefined, string>();
  // The cluster may not have started yet.
  const currentKubeconfig = (): string | undefined => attempt(() => kubeconfigText(cluster()));
  const describe = async (): Promise<string> => {
    try {
      const diagnosis = await diagnose(cluster(), { graceMs: 0, ...options });
      const secrets = await readClusterSecrets(() => kubeconfigText(cluster()));
      return formatDiagnosis(secrets === undefined ? diagnosis : redactDiagnosis(diagnosis, secrets));
    } catch (err) {
      return `Could not diagnose the cluster: ${String(err)}`;
    }
  };
  return {
    concerns: ({ kubeconfig }) => kubeconfig === currentKubeconfig(),
    preserve: async ({ kubeconfig }) => void preserved.set(kubeconfig, await describe()),
    report: async () => preserved.get(currentKubeconfig()) ?? describe(),
  };
}

/**
 * Wraps a test function. If it throws, the findings for the cluster are appended to its error. If it times out, they are
 * printed before the cluster is reset or stopped. The cluster is passed as a function, because it usually starts after
 * the tests are defined. A passing test sends no request, unless it stops the cluster.
 */
export function diagnoseOnFailure<A extends readonly unknown[]>(
  cluster: () => Target,
  test: (...given: A) => unknown,
  { title, ...options }: DiagnoseOptions & Pick<FailureOptions, 'title'> = {},
): (...given: A) => Promise<void> {
  return (...args) => runWithEvidence(testTitle(title, args), diagnosisEvidence(cluster, options), test, args);
}
