import { parseDurationMs } from '../../base/duration.ts';
import { waitFor } from '../connections/api.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import { localEndpoint, type ControlPlaneNode } from '../plan/control-plane-node.ts';
import { singleMember, type EtcdPlan } from '../control-plane/etcd-plan.ts';
import { writeManifest } from '../control-plane/manifests.ts';
import { components } from '../control-plane/static-pods.ts';
import { waitForComponent } from '../control-plane/wait-healthy.ts';
import { joinEtcd } from '../etcd/join-etcd.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { NodeFiles } from '../node/files.ts';
import { instanceConfiguration, kubeletFlags } from '../kubelet/kubelet-files.ts';
import { hasSystemd, runKubelet } from '../node/service-manager.ts';
import { flagWords, startKubelet } from '../kubelet/start-kubelet.ts';
import type { Phase } from '../phases/phase.ts';
import { downloadCertificates } from '../cluster/certificate-copies.ts';
import {
  authorities,
  ensureCertificates,
  leafCertificates,
  neededRows,
  type CertificateContext,
} from '../pki/certificates.ts';
import { contextInUse, withCurrentContext } from '../pki/kubeconfig-file.ts';
import { ensureKubeconfig, kubeconfigRows } from '../pki/kubeconfigs.ts';
import { controlPlaneLabel, kubeadmPaths } from '../config/constants.ts';
import { kubeletClientBinding } from '../cluster/cluster-objects.ts';
import { isPrivilegedUser, joinChecks, joinControlPlaneChecks } from '../preflight/checks.ts';
import { runChecks } from '../preflight/run-checks.ts';
import type { JoinContext } from './join-context.ts';

export type JoinPhase = Phase<JoinContext>;

/** Undefined when the machine joins as a worker. */
async function controlPlaneNode({ join, discovery }: JoinContext): Promise<ControlPlaneNode | undefined> {
  if (join.controlPlane === undefined) return undefined;
  const { cluster } = await discovery.find();
  return {
    cluster,
    nodeName: join.nodeRegistration.name,
    endpoint: join.controlPlane.localAPIEndpoint,
    startTimeout: join.timeouts.controlPlaneComponentHealthCheck,
  };
}

/** A phase of machines that join the control plane; on a worker it does nothing. */
function forControlPlane(
  name: string,
  prose: string,
  run: (node: ControlPlaneNode, context: JoinContext) => Promise<void>,
): JoinPhase {
  return {
    name,
    prose,
    run: async (context) => {
      const node = await controlPlaneNode(context);
      if (node !== undefined) await run(node, context);
    },
  };
}

/** An authority has its key here, or has signed all that the machine needs elsewhere. */
function missingFiles(cluster: ClusterConfiguration, files: NodeFiles): readonly string[] {
  const isMissing = (name: string): boolean => !files.exists(`${cluster.certificatesDir}/${name}`);
  const signers = neededRows(authorities, cluster).flatMap(({ name, base }) => {
    const signed = leafCertificates.filter((row) => row.authority === name).map((row) => `${row.base}.crt`);
    return [`${base}.crt`, ...(signed.some(isMissing) ? [`${base}.key`] : [])];
  });
  return [...signers, 'sa.key', 'sa.pub'].filter(isMissing);
}

/** Why the cluster cannot have another control-plane machine. */
export function hostingFaults(cluster: ClusterConfiguration, hasKey: boolean, files: NodeFiles): readonly string[] {
  const missing = hasKey ? [] : missingFiles(cluster, files);
  return [
    ...(cluster.controlPlaneEndpoint === undefined
      ? [
          "unable to add a new control plane instance to a cluster that doesn't have a stable controlPlaneEndpoint address; it was made without --control-plane-endpoint, and all members of its etcd are on its first machine",
        ]
      : []),
    ...(missing.length > 0
      ? [
          `these shared certificates are missing in ${cluster.certificatesDir}: ${missing.join(', ')}; give --certificate-key ("kubeadm init phase upload-certs --upload-certs" on a control-plane machine prints it), or copy them from there`,
        ]
      : []),
  ];
}

const preflight: JoinPhase = {
  name: 'preflight',
  prose: 'Look whether this machine is fit, and find the cluster',
  run: async (context) => {
    const { join, resumed, ignoredChecks, files, discovery } = context;
    context.say('[preflight] Running pre-flight checks');
    await runChecks([isPrivilegedUser], context, ignoredChecks);
    await runChecks(joinChecks(join, resumed), context, ignoredChecks);
    const { cluster } = await discovery.find();
    if (join.controlPlane !== undefined) {
      const faults = hostingFaults(cluster, (join.controlPlane.certificateKey ?? '') !== '', files);
      if (faults.length > 0)
        throw new KubeadmError(
          'preflight',
          `One or more conditions for hosting a new control plane instance is not satisfied.\n\n${faults.join('\n')}`,
        );
      context.say('[preflight] Running pre-flight checks before initializing the new control plane instance');
      const options = { registration: join.nodeRegistration, resumed };
      await runChecks(
        joinControlPlaneChecks(cluster, join.controlPlane.localAPIEndpoint, options),
        context,
        ignoredChecks,
      );
    }
    if (!resumed) await discovery.refuseTakenName();
    await context.begin();
  },
};

function certificateContext({ files, clock, say }: JoinContext): CertificateContext {
  return { files, nowMs: clock.nowMs(), say };
}

function ownEtcd(node: ControlPlaneNode): EtcdPlan | undefined {
  return node.cluster.etcd.external === undefined
    ? { members: [singleMember(node)], initialCluster: '', state: 'existing' }
    : undefined;
}

const controlPlanePrepare: JoinPhase = {
  name: 'control-plane-prepare',
  prose: 'Prepare the machine for serving a control plane',
  phases: [
    forControlPlane(
      'download-certs',
      'Fetch the certificates that all control-plane machines share',
      async (node, { join, discovery, files, say }) => {
        const key = join.controlPlane?.certificateKey ?? '';
        if (key === '') return;
        say('[download-certs] Downloading the certificates in Secret "kubeadm-certs" in the "kube-system" Namespace');
        await downloadCertificates(discovery, node.cluster, key, files);
      },
    ),
    forControlPlane('certs', 'Make the certificates of this machine', (node, context) =>
      ensureCertificates(node, certificateContext(context)),
    ),
    forControlPlane('kubeconfig', 'Write the kubeconfigs of the control plane', async (node, context) => {
      for (const row of kubeconfigRows)
        if (row.name !== 'kubelet' && row.name !== 'super-admin')
          await ensureKubeconfig(row, node, certificateContext(context));
    }),
    forControlPlane('control-plane', 'Write the static pods of the control plane', async (node, context) => {
      for (const component of components)
        if (component !== 'etcd') await writeManifest(component, node, ownEtcd(node), context);
    }),
  ],
};

const kubeletStart: JoinPhase = {
  name: 'kubelet-start',
  prose: 'Write the settings and credentials of the kubelet and start it',
  run: async (context) => {
    const { join, discovery, files, host } = context;
    const found = await discovery.find();
    const { hostname, port } = new URL(found.server);
    const ip =
      context.nodeIp ??
      join.controlPlane?.localAPIEndpoint.advertiseAddress ??
      (await host.addressTowards(hostname, Number(port || 443)));
    if (!files.exists(join.caCertPath)) await files.write(join.caCertPath, found.caPem, 0o644);
    if (!files.exists(kubeadmPaths.kubeletConf))
      await files.write(kubeadmPaths.bootstrapKubeletConf, found.bootstrapKubeconfig);
    const registration = join.nodeRegistration;
    await startKubelet(context, {
      configuration: instanceConfiguration(found.kubelet, registration, files),
      flags: kubeletFlags({ registration, ip, controlPlane: join.controlPlane !== undefined }),
    });
  },
};

const kubeletWaitBootstrap: JoinPhase = {
  name: 'kubelet-wait-bootstrap',
  prose: 'Wait until the kubelet has a certificate of its own',
  run: async (context) => {
    const { files, join, clock, say, dryRun } = context;
    if (dryRun) {
      say('[dryrun] Would wait for the kubelet to bootstrap itself');
      return;
    }
    say('[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap');
    const log = hasSystemd(context) ? '"journalctl -xeu kubelet" names' : '/var/log/kubelet.log names';
    await waitFor(
      `the kubelet to get its certificate; ${log} what failed`,
      () => Promise.resolve(files.exists(kubeadmPaths.kubeletConf) ? true : undefined),
      {
        timeoutMs: parseDurationMs(join.timeouts.tlsBootstrap),
        intervalMs: 30,
        clock,
        tell: (line) => say(`[kubelet-check] ${line}`),
      },
    );
    // It holds the token, which is of no more use here.
    await files.remove(kubeadmPaths.bootstrapKubeletConf);
  },
};

/** The kubelet of a control-plane machine asks the API server beside it, so that it depends on no other machine. */
async function useLocalServer(node: ControlPlaneNode, context: JoinContext): Promise<void> {
  const { files, say, discovery } = context;
  const server = `https://${localEndpoint(node.endpoint)}`;
  const text = await files.read(kubeadmPaths.kubeletConf);
  // Another server, such as a load balancer, was chosen by the user and stays.
  if (contextInUse(text, kubeadmPaths.kubeletConf).cluster['server'] !== (await discovery.find()).server) return;
  say(`[kubelet-finalize] Pointing the kubelet to the API server of this machine, ${server}`);
  await files.write(
    kubeadmPaths.kubeletConf,
    withCurrentContext(text, kubeadmPaths.kubeletConf, { cluster: { server } }),
  );
  const flags = flagWords(await files.read(kubeadmPaths.kubeletFlags));
  await runKubelet(context, flags, { changed: true });
}

/** Everything of `kubeadm join`, in upstream's order and under upstream's names. */
export const joinPhases: readonly JoinPhase[] = [
  preflight,
  controlPlanePrepare,
  kubeletStart,
  forControlPlane('etcd-join', "Make this machine's etcd a member of the cluster's", async (node, context) => {
    if (node.cluster.etcd.external !== undefined) {
      context.say('[etcd-join] Using external etcd - no local stacked instance added');
      return;
    }
    if (context.dryRun)
      context.say('[dryrun] Would add a new etcd member, and wait until it has the data of the others');
    else await joinEtcd(node, context.session, context.join.timeouts, context);
  }),
  kubeletWaitBootstrap,
  {
    name: 'control-plane-join',
    prose: 'Make the machine part of the control plane',
    phases: [
      forControlPlane(
        'mark-control-plane',
        'Label and taint the node as part of the control plane',
        async (node, context) => {
          // A cluster of an earlier release lacks the binding that this node's API server needs.
          await context.session.apply([kubeletClientBinding]);
          await context.session.markControlPlane(
            node.nodeName,
            context.join.nodeRegistration.taints ?? [{ key: controlPlaneLabel, effect: 'NoSchedule' }],
            parseDurationMs(context.join.timeouts.kubeletHealthCheck),
          );
        },
      ),
    ],
  },
  forControlPlane(
    'wait-control-plane',
    'Wait for the control plane of this machine to start',
    async (node, context) => {
      if (context.dryRun) return;
      for (const component of components)
        if (component !== 'etcd') await waitForComponent(component, node.endpoint, context, context.join.timeouts);
      await useLocalServer(node, context);
    },
  ),
];
