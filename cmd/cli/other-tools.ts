/** Recognizes the commands and flags of k3d and minikube, for which the manual has a table. */
import { otherToolsAdvice } from '../../pkg/cluster/model/settings/other-tools-advice.ts';

const k3dCommands = 'cluster node registry config edit';
const minikubeCommands = `addons ip service mount profile podman-env pause unpause cache cp ssh ssh-key ssh-host
  update-context`;
const k3dFlags = `--agents -a --servers -s --agents-memory --servers-memory --k3s-arg --k3s-node-label --image -i
  --volume --no-lb --registry-create --registry-use --registry-config --gpus --wait --timeout --subnet --env -e
  --host-alias --kubeconfig-update-default --kubeconfig-switch-context --cluster -c`;
const minikubeFlags = `--cpus --memory --disk-size --nodes --ha --profile -p --addons --vm-driver --container-runtime --cni
  --network-plugin --extra-config --insecure-registry --registry-mirror --mount-string --ports --apiserver-port
  --apiserver-names --apiserver-ips --service-cluster-ip-range --embed-certs --cleanup --bind-address`;

const words = new Set([k3dCommands, minikubeCommands, k3dFlags, minikubeFlags].flatMap((list) => list.split(/\s+/)));

/** Returns the text to append to the error about an unknown command or flag. It is empty for any other word. */
export function otherToolsHint(word: string): string {
  return words.has(word) ? `; ${otherToolsAdvice}` : '';
}
