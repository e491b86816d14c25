import { kubeconfigOf } from '../model/state/layout.ts';
import type { Environment } from '../host/host-user.ts';

/** With these, Helm, Helmfile, Skaffold, Terraform and the client libraries bypass the kubeconfig or its context. */
const otherClusterPattern =
  /^(HELM_KUBE.*|HELM_NAMESPACE|HELMFILE_KUBE_CONTEXT|SKAFFOLD_(KUBE.*|NAMESPACE)|KUBE_.*|KUBERNETES_(MASTER|SERVICE_.*))$/i;
/** These of kubectl and client-go select no cluster. */
const unrelatedPattern = /^KUBE_(EDITOR|FEATURE_.*)$/i;

/** Returns the environment in which a program on the host reaches this cluster, and none that the user has selected. */
export function toolEnvironment(stateDirectory: string, env: Environment): Record<string, string | undefined> {
  const kubeconfig = kubeconfigOf(stateDirectory);
  const inherited = Object.entries(env).filter(
    ([name]) => !otherClusterPattern.test(name) || unrelatedPattern.test(name),
  );
  return {
    ...Object.fromEntries(inherited),
    KUBECONFIG: kubeconfig,
    KUBE_CONFIG_PATH: kubeconfig,
    COXSWAIN_CLUSTER: stateDirectory,
  };
}
