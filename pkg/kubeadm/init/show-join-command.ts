import { commonEndpoint } from '../plan/control-plane-node.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { InitContext } from './init-context.ts';
import { joinCommandLines, type JoinCommand } from './join-command.ts';

const hidden = '<value withheld>';

/** Prints the final message of init: how to use the cluster and how to join nodes. */
export async function showJoinCommand(context: InitContext): Promise<void> {
  const { node, settings, files, printLine, hides, dryRun, certificateKey } = context;
  if (dryRun) return;
  const command: JoinCommand = {
    endpoint: commonEndpoint(node),
    token: hides.token ? hidden : (settings.init.bootstrapTokens[0]?.token ?? hidden),
    caPem: await files.read(`${node.cluster.certificatesDir}/ca.crt`),
  };
  printLine('\nYour Kubernetes control-plane has initialized successfully!\n');
  printLine('To start using your cluster, you need to run the following as a regular user:\n');
  printLine('  mkdir -p $HOME/.kube');
  printLine(`  sudo cp -i ${kubeadmPaths.adminConf} $HOME/.kube/config`);
  printLine('  sudo chown $(id -u):$(id -g) $HOME/.kube/config\n');
  printLine(`Alternatively, if you are the root user, you can run:\n\n  export KUBECONFIG=${kubeadmPaths.adminConf}\n`);
  const canGrow = node.cluster.controlPlaneEndpoint !== undefined;
  if (canGrow && context.uploadCerts) {
    const key = hides.certificateKey ? hidden : certificateKey;
    printLine('You can now join any number of control-plane nodes running the following command on each as root:\n');
    printLine(`  ${joinCommandLines({ ...command, certificateKey: key })}\n`);
    printLine(
      "The certificate key gives access to the cluster's CA keys, so keep it secret. It expires after two hours;",
    );
    printLine('run "kubeadm init phase upload-certs --upload-certs" to get a new one.\n');
  } else if (canGrow) {
    printLine(
      'You can now join control-plane nodes. "kubeadm init phase upload-certs --upload-certs" prints the certificate',
    );
    printLine('key that completes this command:\n');
    printLine(`  ${joinCommandLines({ ...command, certificateKey: 'KEY' })}\n`);
  }
  printLine('Then you can join any number of worker nodes by running the following on each as root:\n');
  printLine(joinCommandLines(command));
}
