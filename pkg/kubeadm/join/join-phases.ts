import { parseDurationMs } from '../../base/duration.ts';
import { versionOf } from '../config/cluster-version.ts';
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
import { hasSystemd, isKubeletRestartRequested, requestKubeletRestart, runKubelet } from '../node/service-manager.ts';
import { parseKubeletFlags, startKubelet } from '../kubelet/start-kubelet.ts';
import type { Phase } from '../phases/phase.ts';
import { downloadCertificates } from '../cluster/certificate-copies.ts';
import {
  caSpecs,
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

/** Returns undefined if the node joins as a worker. */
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

/** Wraps a phase so that it is skipped on worker nodes. */
function forControlPlane(
  name: string,
  description: string,
  run: (node: ControlPlaneNode, context: JoinContext) => Promise<void>,
): JoinPhase {
  return {
    name,
    description,
    run: async (context) => {
      const node = await controlPlaneNode(context);
      if (node !== undefined) await run(node, context);
    },
  };
}

/** Each CA needs either its key on this node, or all certificates already signed externally. */
function missingFiles(cluster: ClusterConfiguration, files: NodeFiles): readonly string[] {
  const isMissing = (name: string): boolean => !files.exists(`${cluster.certificatesDir}/${name}`);
  const signers = neededRows(caSpecs, cluster).flatMap(({ name, base }) => {
    const signed = leafCertificates.filter((row) => row.authority === name).map((row) => `${row.base}.crt`);
    return [`${base}.crt`, ...(signed.some(isMissing) ? [`${base}.key`] : [])];
  });
  return [...signers, 'sa.key', 'sa.pub'].filter(isMissing);
}

/** Returns the reasons why the cluster cannot accept another control plane node. */
export function controlPlaneJoinErrors(
  cluster: ClusterConfiguration,
  hasKey: boolean,
  files: NodeFiles,
): readonly string[] {
  const missing = hasKey ? [] : missingFiles(cluster, files);
  return [
    ...(cluster.controlPlaneEndpoint === undefined
      ? [
          "unable to add a new control plane instance to a cluster that doesn't have a stable controlPlaneEndpoint address; it was created without --control-plane-endpoint, so all its etcd members are on the first node",
        ]
      : []),
    ...(missing.length > 0
      ? [
          `these shared certificates are missing in ${cluster.certificatesDir}: ${missing.join(', ')}; copy them from a control plane node, or run "kubeadm init phase upload-certs --upload-certs" there and pass --certificate-key`,
        ]
      : []),
  ];
}

const preflight: JoinPhase = {
  name: 'preflight',
  description: 'Run pre-flight checks and discover the cluster',
  run: async (context) => {
    const { join, resumed, ignoredChecks, files, discovery } = context;
    context.printLine('[preflight] Running pre-flight checks');
    await runChecks([isPrivilegedUser], context, ignoredChecks);
    await runChecks(joinChecks(join, resumed), context, ignoredChecks);
    const { cluster } = await discovery.find();
    if (join.controlPlane !== undefined) {
      const problems = controlPlaneJoinErrors(cluster, (join.controlPlane.certificateKey ?? '') !== '', files);
      if (problems.length > 0)
        throw new KubeadmError(
          'preflight',
          `One or more conditions for hosting a new control plane instance is not satisfied.\n\n${problems.join('\n')}`,
        );
      context.printLine('[preflight] Running pre-flight checks before initializing the new control plane instance');
      const options = { registration: join.nodeRegistration, resumed };
      await runChecks(
        joinControlPlaneChecks(cluster, join.controlPlane.localAPIEndpoint, options),
        context,
        ignoredChecks,
      );
    }
    if (!resumed) await discovery.rejectDuplicateName();
    await context.begin();
  },
};

function certificateContext({ files, clock, printLine }: JoinContext): CertificateContext {
  return { files, nowMs: clock.nowMs(), printLine };
}

function ownEtcd(node: ControlPlaneNode): EtcdPlan | undefined {
  return node.cluster.etcd.external === undefined
    ? { members: [singleMember(node)], initialCluster: '', state: 'existing' }
    : undefined;
}

const controlPlanePrepare: JoinPhase = {
  name: 'control-plane-prepare',
  description: 'Prepare the node to serve a control plane',
  phases: [
    forControlPlane(
      'download-certs',
      'Download the certificates that control plane nodes share',
      async (node, { join, discovery, files, printLine }) => {
        const key = join.controlPlane?.certificateKey ?? '';
        if (key === '') return;
        printLine(
          '[download-certs] Downloading the certificates in Secret "kubeadm-certs" in the "kube-system" Namespace',
        );
        await downloadCertificates(discovery, node.cluster, key, files);
      },
    ),
    forControlPlane('certs', 'Generate the certificates for this node', (node, context) =>
      ensureCertificates(node, certificateContext(context)),
    ),
    forControlPlane('kubeconfig', 'Generate kubeconfig files for the control plane', async (node, context) => {
      for (const row of kubeconfigRows)
        if (row.name !== 'kubelet' && row.name !== 'super-admin')
          await ensureKubeconfig(row, node, certificateContext(context));
    }),
    forControlPlane(
      'control-plane',
      'Generate the static Pod manifests for the control plane',
      async (node, context) => {
        for (const component of components)
          if (component !== 'etcd') await writeManifest(component, node, ownEtcd(node), context);
      },
    ),
  ],
};

const kubeletStart: JoinPhase = {
  name: 'kubelet-start',
  description: "Write the kubelet's settings and credentials, and start the kubelet",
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
      version: versionOf(found.cluster),
    });
  },
};

const kubeletWaitBootstrap: JoinPhase = {
  name: 'kubelet-wait-bootstrap',
  description: 'Wait for the kubelet to complete TLS bootstrap',
  run: async (context) => {
    const { files, join, clock, printLine, dryRun } = context;
    if (dryRun) {
      printLine('[dryrun] Would wait for the kubelet to bootstrap itself');
      return;
    }
    printLine('[kubelet-start] Waiting for the kubelet to perform the TLS Bootstrap');
    const log = hasSystemd(context) ? '"journalctl -xeu kubelet"' : '/var/log/kubelet.log';
    await waitFor(
      `the kubelet to get its certificate (see ${log})`,
      () => Promise.resolve(files.exists(kubeadmPaths.kubeletConf) ? true : undefined),
      {
        timeoutMs: parseDurationMs(join.timeouts.tlsBootstrap),
        intervalMs: 30,
        clock,
        onProgress: (line) => printLine(`[kubelet-check] ${line}`),
      },
    );
    // The file contains the bootstrap token, which is no longer needed.
    await files.remove(kubeadmPaths.bootstrapKubeletConf);
  },
};

/** Points the kubelet of a control plane node to the local API server, so that it does not depend on another node. */
async function useLocalServer(node: ControlPlaneNode, context: JoinContext): Promise<void> {
  const { files, printLine, discovery } = context;
  const server = `https://${localEndpoint(node.endpoint)}`;
  const text = await files.read(kubeadmPaths.kubeletConf);
  // Keep a server that the user has chosen, such as a load balancer.
  if (contextInUse(text, kubeadmPaths.kubeletConf).cluster['server'] === (await discovery.find()).server) {
    printLine(`[kubelet-finalize] Pointing the kubelet to the local API server at ${server}`);
    await requestKubeletRestart(context);
    await files.write(
      kubeadmPaths.kubeletConf,
      withCurrentContext(text, kubeadmPaths.kubeletConf, { cluster: { server } }),
    );
  }
  if (!isKubeletRestartRequested(context)) return;
  await runKubelet(context, parseKubeletFlags(await files.read(kubeadmPaths.kubeletFlags)));
}

/** The phases of `kubeadm join`, with upstream's names and order. */
export const joinPhases: readonly JoinPhase[] = [
  preflight,
  controlPlanePrepare,
  kubeletStart,
  forControlPlane('etcd-join', "Add this node's etcd member to the etcd cluster", async (node, context) => {
    if (node.cluster.etcd.external !== undefined) {
      context.printLine('[etcd-join] Using external etcd - no local stacked instance added');
      return;
    }
    if (context.dryRun) context.printLine('[dryrun] Would add a new etcd member and wait for it to catch up');
    else await joinEtcd(node, context.session, context.join.timeouts, context);
  }),
  kubeletWaitBootstrap,
  {
    name: 'control-plane-join',
    description: 'Join the node to the control plane',
    phases: [
      forControlPlane(
        'mark-control-plane',
        'Label and taint the node as part of the control plane',
        async (node, context) => {
          // This node's API server needs the binding to reach the kubelets.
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
  forControlPlane('wait-control-plane', 'Wait for the control plane on this node to start', async (node, context) => {
    if (context.dryRun) return;
    for (const component of components)
      if (component !== 'etcd') await waitForComponent(component, node.endpoint, context, context.join.timeouts);
    await useLocalServer(node, context);
  }),
];
