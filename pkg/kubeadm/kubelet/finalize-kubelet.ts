import { contextInUse, withCurrentContext } from '../pki/kubeconfig-file.ts';
import type { NodeRegistration } from '../config/kinds.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { RunContext } from '../node/run-context.ts';

/** Points the kubelet's kubeconfig to the rotated certificate file, instead of embedding a certificate that expires. */
export async function finalizeKubelet(
  { files, printLine }: Pick<RunContext, 'files' | 'printLine'>,
  { kubeletExtraArgs = [] }: Pick<NodeRegistration, 'kubeletExtraArgs'> = {},
): Promise<void> {
  const directory =
    kubeletExtraArgs.findLast(({ name }) => name === 'cert-dir')?.value ?? `${kubeadmPaths.kubelet}/pki`;
  const pair = `${directory}/kubelet-client-current.pem`;
  if (!files.exists(pair) || !files.exists(kubeadmPaths.kubeletConf)) return;
  const text = await files.read(kubeadmPaths.kubeletConf);
  if (contextInUse(text, kubeadmPaths.kubeletConf).user['client-certificate'] === pair) return;
  printLine(
    `[kubelet-finalize] Updating "${kubeadmPaths.kubeletConf}" to point to a rotatable kubelet client certificate and key`,
  );
  const user = {
    'client-certificate': pair,
    'client-key': pair,
    'client-certificate-data': undefined,
    'client-key-data': undefined,
  };
  await files.write(kubeadmPaths.kubeletConf, withCurrentContext(text, kubeadmPaths.kubeletConf, { user }));
}
