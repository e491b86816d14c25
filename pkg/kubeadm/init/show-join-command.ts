import { commonEndpoint } from '../plan/control-plane-node.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { InitContext } from './init-context.ts';
import { joinCommandLines, type JoinCommand } from './join-command.ts';

const hidden = '<value withheld>';

/** The last words of init: what to do with the new cluster. */
export async function showJoinCommand(context: InitContext): Promise<void> {
  const { node, settings, files, say, hides, dryRun, certificateKey } = context;
  if (dryRun) return;
  const command: JoinCommand = {
    endpoint: commonEndpoint(node),
    token: hides.token ? hidden : (settings.init.bootstrapTokens[0]?.token ?? hidden),
    caPem: await files.read(`${node.cluster.certificatesDir}/ca.crt`),
  };
  say('\nYour Kubernetes control-plane has initialized successfully!\n');
  say('To start using your cluster, you need to run the following as a regular user:\n');
  say('  mkdir -p $HOME/.kube');
  say(`  sudo cp -i ${kubeadmPaths.adminConf} $HOME/.kube/config`);
  say('  sudo chown $(id -u):$(id -g) $HOME/.kube/config\n');
  say(`Alternatively, if you are the root user, you can run:\n\n  export KUBECONFIG=${kubeadmPaths.adminConf}\n`);
  const canGrow = node.cluster.controlPlaneEndpoint !== undefined;
  if (canGrow && context.uploadCerts) {
    const key = hides.certificateKey ? hidden : certificateKey;
    say('You can now join any number of control-plane nodes running the following command on each as root:\n');
    say(`  ${joinCommandLines({ ...command, certificateKey: key })}\n`);
    say(
      'The certificate key gives access to the authorities of this cluster: keep it secret. It is of use for two hours;',
    );
    say('"kubeadm init phase upload-certs --upload-certs" makes a new one.\n');
  } else if (canGrow) {
    say(
      'You can now join control-plane nodes. "kubeadm init phase upload-certs --upload-certs" prints the certificate',
    );
    say('key that completes this command:\n');
    say(`  ${joinCommandLines({ ...command, certificateKey: 'KEY' })}\n`);
  }
  say('Then you can join any number of worker nodes by running the following on each as root:\n');
  say(joinCommandLines(command));
}
