import { parseDurationMs } from '../../base/duration.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { addOns } from '../cluster/add-ons.ts';
import { kubeProxyObjects } from '../cluster/node-daemons.ts';
import { connectToApi, createUnlessThere, waitFor } from '../connections/api.ts';
import {
  adminBinding,
  bootstrapRbac,
  clusterInfo,
  kubeadmConfigObjects,
  kubeletConfigObjects,
} from '../cluster/cluster-objects.ts';
import { dnsAddon, keepChanges } from '../cluster/preserve-changes.ts';
import type { ClusterSession } from '../cluster/session.ts';
import { tokenSecret } from '../cluster/tokens.ts';
import type { InitSettings } from '../config/load.ts';
import { presentEtcdPlan, writeManifest } from '../control-plane/manifests.ts';
import type { Component } from '../control-plane/static-pods.ts';
import { waitForComponent, waitForKubelet } from '../control-plane/wait-healthy.ts';
import { finalizeKubelet } from '../kubelet/finalize-kubelet.ts';
import { instanceConfiguration, kubeletConfiguration, kubeletFlags } from '../kubelet/kubelet-files.ts';
import { startKubelet } from '../kubelet/start-kubelet.ts';
import type { Phase } from '../phases/phase.ts';
import { uploadCertificates } from '../cluster/certificate-copies.ts';
import {
  authorities,
  ensureAuthority,
  ensureLeaf,
  ensureServiceAccountKeys,
  prepareServiceAccountKeys,
  leafCertificates,
  neededRows,
  type CertificateContext,
} from '../pki/certificates.ts';
import { ensureKubeconfig, kubeconfigRows } from '../pki/kubeconfigs.ts';
import { controlPlaneLabel, kubeadmPaths } from '../config/constants.ts';
import { initChecks, isPrivilegedUser } from '../preflight/checks.ts';
import { runChecks } from '../preflight/run-checks.ts';
import type { InitContext } from './init-context.ts';
import { showJoinCommand } from './show-join-command.ts';

export type InitPhase = Phase<InitContext>;

function certificateContext({ files, clock, say }: InitContext): CertificateContext {
  return { files, nowMs: clock.nowMs(), say };
}

const preflight: InitPhase = {
  name: 'preflight',
  prose: 'Look whether this machine is fit',
  run: async (context) => {
    const { settings, node, resumed, ignoredChecks } = context;
    context.say('[preflight] Running pre-flight checks');
    await runChecks([isPrivilegedUser], context, ignoredChecks);
    const options = { registration: settings.init.nodeRegistration, resumed };
    await runChecks(initChecks(node.cluster, node.endpoint, options), context, ignoredChecks);
    await context.begin();
  },
};

const certs: InitPhase = {
  name: 'certs',
  prose: 'Make the certificates',
  run: ({ node, files, say }) => {
    say(`[certs] Using certificateDir folder "${node.cluster.certificatesDir}"`);
    prepareServiceAccountKeys(node.cluster, files);
  },
  phases: [
    ...authorities.map(
      (row): InitPhase => ({
        name: row.name,
        prose: `Make the authority ${row.commonName}, unless there is one`,
        run: async (context) => {
          if (neededRows([row], context.node.cluster).length > 0)
            await ensureAuthority(row, context.node.cluster, certificateContext(context));
        },
      }),
    ),
    ...leafCertificates.map(
      (row): InitPhase => ({
        name: row.name,
        prose: `Make the ${row.longName}`,
        run: async (context) => {
          if (neededRows([row], context.node.cluster).length > 0)
            await ensureLeaf(row, context.node, certificateContext(context));
        },
      }),
    ),
    {
      name: 'sa',
      prose: 'Make the key pair that signs the tokens of service accounts',
      run: (context) => ensureServiceAccountKeys(context.node.cluster, certificateContext(context)),
    },
  ],
};

const kubeconfigs: InitPhase = {
  name: 'kubeconfig',
  prose: 'Write the kubeconfigs of the control plane and its administrators',
  run: ({ kubeconfigDirectory, say }) => say(`[kubeconfig] Using kubeconfig folder "${kubeconfigDirectory}"`),
  phases: kubeconfigRows.map((row) => ({
    name: row.name,
    prose: `Write ${row.file.slice(kubeadmPaths.kubernetes.length + 1)}`,
    run: async (context) => {
      await ensureKubeconfig(row, context.node, certificateContext(context), context.kubeconfigDirectory);
    },
  })),
};

function manifest(name: string, component: Component): InitPhase {
  return {
    name,
    prose: `Write the static pod of ${component}`,
    run: async (context) => {
      await writeManifest(component, context.node, await presentEtcdPlan(context.node, context), context);
    },
  };
}

const etcd: InitPhase = {
  name: 'etcd',
  prose: 'Write the static pod of etcd',
  phases: [
    {
      name: 'local',
      prose: 'Write the static pod of an etcd on this machine',
      run: async (context) => {
        if (context.node.cluster.etcd.external !== undefined) {
          context.say('[etcd] Using the external etcd of the configuration');
          return;
        }
        context.say(`[etcd] Creating static Pod manifest for local etcd in "${kubeadmPaths.manifests}"`);
        await writeManifest('etcd', context.node, await presentEtcdPlan(context.node, context), context);
      },
    },
  ],
};

const controlPlane: InitPhase = {
  name: 'control-plane',
  prose: 'Write the static pods of the control plane',
  run: ({ say }) => say(`[control-plane] Using manifest folder "${kubeadmPaths.manifests}"`),
  phases: [
    manifest('apiserver', 'kube-apiserver'),
    manifest('controller-manager', 'kube-controller-manager'),
    manifest('scheduler', 'kube-scheduler'),
  ],
};

/** What all nodes share, with the user's own fields. */
function sharedKubeletConfiguration({ cluster, kubelet }: InitSettings): ReturnType<typeof kubeletConfiguration> {
  return kubeletConfiguration(cluster, kubelet);
}

const kubeletStart: InitPhase = {
  name: 'kubelet-start',
  prose: 'Write the settings of the kubelet and start it',
  run: async (context) => {
    const { settings, node, files } = context;
    const registration = settings.init.nodeRegistration;
    const configuration = instanceConfiguration(sharedKubeletConfiguration(settings), registration, files);
    await startKubelet(context, {
      configuration,
      flags: kubeletFlags({ registration, ip: node.endpoint.advertiseAddress, controlPlane: true }),
    });
  },
};

const waitControlPlane: InitPhase = {
  name: 'wait-control-plane',
  prose: 'Wait for the control plane to start',
  run: async (context) => {
    const { settings, node, files, clock, say, dryRun } = context;
    if (dryRun) {
      say('[dryrun] Would wait for the kubelet to boot up the control plane as static Pods');
      return;
    }
    const { timeouts } = settings.init;
    say(
      `[wait-control-plane] Waiting for the kubelet to boot up the control plane as static Pods from directory "${kubeadmPaths.manifests}"`,
    );
    await waitForKubelet(context, timeouts);
    const timeoutMs = parseDurationMs(timeouts.kubernetesAPICall);
    // Nobody else may ask a server that has not read its rules yet.
    const superAdmin = (context.connect ?? connectToApi)(
      loadKubeconfig(files.resolve(kubeadmPaths.superAdminConf)),
      clock,
    );
    try {
      await waitForComponent('kube-apiserver', node.endpoint, context, timeouts, async () => {
        await superAdmin.raw('GET', '/readyz', undefined, { deadlineMs: 2000 });
        return true;
      });
      await waitFor(
        "the administrators' group",
        async () => (await createUnlessThere(superAdmin, adminBinding), true),
        {
          timeoutMs,
          clock,
        },
      );
    } finally {
      superAdmin.close();
    }
    // The binding reaches the authorizer by watch: the first request may still be refused.
    await waitFor(
      "the administrator's rights",
      async () => (
        await context.session.client.raw('GET', '/api/v1/namespaces/kube-system', undefined, { deadlineMs: 2000 }), true
      ),
      { timeoutMs, intervalMs: 20, clock },
    );
  },
};

const uploadConfig: InitPhase = {
  name: 'upload-config',
  prose: 'Keep the configuration in the cluster, for nodes that join and for upgrades',
  phases: [
    {
      name: 'kubeadm',
      prose: 'Write the ConfigMap kubeadm-config',
      run: async ({ settings, session, say }) => {
        say(
          '[upload-config] Storing the configuration used in ConfigMap "kubeadm-config" in the "kube-system" Namespace',
        );
        await session.apply(kubeadmConfigObjects(settings.cluster));
      },
    },
    {
      name: 'kubelet',
      prose: 'Write the ConfigMap kubelet-config',
      run: async ({ settings, session, say }) => {
        say(
          '[kubelet] Creating a ConfigMap "kubelet-config" in namespace kube-system with the configuration for the kubelets in the cluster',
        );
        await session.apply(kubeletConfigObjects(sharedKubeletConfiguration(settings)));
      },
    },
  ],
};

const uploadCerts: InitPhase = {
  name: 'upload-certs',
  prose: 'Give the certificates to machines that will join the control plane, encrypted',
  run: async ({ node, session, certificateKey, files, random, clock, say, dryRun, ...context }) => {
    if (!context.uploadCerts) {
      say('[upload-certs] Skipping phase. Please see --upload-certs');
      return;
    }
    say('[upload-certs] Storing the certificates in Secret "kubeadm-certs" in the "kube-system" Namespace');
    await uploadCertificates(session, node.cluster, certificateKey, { files, random, nowMs: clock.nowMs(), dryRun });
    if (!context.hides.certificateKey) say(`[upload-certs] Using certificate key:\n${certificateKey}`);
  },
};

const markControlPlane: InitPhase = {
  name: 'mark-control-plane',
  prose: 'Label and taint the node as part of the control plane',
  run: async ({ settings, session }) => {
    const { name, taints } = settings.init.nodeRegistration;
    await session.markControlPlane(
      name,
      taints ?? [{ key: controlPlaneLabel, effect: 'NoSchedule' }],
      parseDurationMs(settings.init.timeouts.kubeletHealthCheck),
    );
  },
};

const bootstrapToken: InitPhase = {
  name: 'bootstrap-token',
  prose: 'Make the tokens with which nodes join, and the rights of those who have one',
  run: async ({ settings, node, session, files, clock, say, hides }) => {
    const tokens = settings.init.bootstrapTokens;
    if (!hides.token) say(`[bootstrap-token] Using token: ${tokens.map(({ token }) => token).join(', ')}`);
    say('[bootstrap-token] Configuring bootstrap tokens, cluster-info ConfigMap, RBAC Roles');
    const caPem = await files.read(`${node.cluster.certificatesDir}/ca.crt`);
    const description = "The default bootstrap token generated by 'kubeadm init'.";
    await session.apply([
      ...tokens.map((token) => tokenSecret({ description, ...token }, clock.nowMs())),
      clusterInfo(node, caPem),
      ...bootstrapRbac(),
    ]);
  },
};

const kubeletFinalize: InitPhase = {
  name: 'kubelet-finalize',
  prose: "Settle the kubelet's credentials",
  phases: [
    {
      name: 'enable-client-cert-rotation',
      prose: "Point the kubelet's kubeconfig to the certificate that it renews itself",
      run: (context) => finalizeKubelet(context, context.settings.init.nodeRegistration),
    },
  ],
};

/** A phase may be run on a living cluster; during a dry run there is none to ask. */
function presentIn({ session }: InitContext): Pick<ClusterSession, 'find'> {
  return session.isDryRun ? { find: () => Promise.resolve(undefined) } : session;
}

const addon: InitPhase = {
  name: 'addon',
  prose: 'Install what every cluster needs',
  phases: [
    {
      name: 'coredns',
      prose: 'Install cluster DNS',
      run: async (context) => {
        const { node, session, patches, say } = context;
        if (node.cluster.dns.disabled === true) return;
        await session.apply(await dnsAddon(presentIn(context), node.cluster, patches, say));
        say('[addons] Applied essential addon: CoreDNS');
      },
    },
    {
      name: 'kube-proxy',
      prose: 'Install kube-proxy',
      run: async ({ settings, node, session, say }) => {
        if (node.cluster.proxy.disabled === true) return;
        await session.apply(kubeProxyObjects(node, settings.proxy));
        say('[addons] Applied essential addon: kube-proxy');
      },
    },
    ...addOns.map(({ name, prose, objects }) => ({
      name,
      prose: `Install ${name}: ${prose}`,
      run: async (context: InitContext) => {
        const { node, session, say } = context;
        await session.apply(await keepChanges(presentIn(context), objects(node)));
        say(`[addons] Applied addon: ${name}`);
      },
    })),
  ],
};

/** Everything of `kubeadm init`, in upstream's order and under upstream's names. */
export const initPhases: readonly InitPhase[] = [
  preflight,
  certs,
  kubeconfigs,
  etcd,
  controlPlane,
  kubeletStart,
  waitControlPlane,
  uploadConfig,
  uploadCerts,
  markControlPlane,
  bootstrapToken,
  kubeletFinalize,
  addon,
  {
    name: 'show-join-command',
    prose: 'Say how to use the cluster and how nodes join it',
    run: showJoinCommand,
  },
];

/** The files of a dry run that hold no secret. */
export async function showDryRun({ files, say }: Pick<InitContext, 'files' | 'say'>): Promise<void> {
  say(`[dryrun] Wrote certificates, kubeconfig files and control plane manifests to the "${files.overlay}" directory`);
  say('[dryrun] The certificates or kubeconfig files would not be printed due to their sensitive nature');
  for (const file of files.written.filter(
    (name) => name.startsWith(kubeadmPaths.manifests) || name.startsWith(kubeadmPaths.kubelet),
  )) {
    const text = (await files.read(file)).trimEnd().replaceAll('\n', '\n\t');
    say(`[dryrun] Would write file "${file}" with content:\n\t${text}`);
  }
  say('[dryrun] Finished dry-running successfully. Above are the resources that would be created');
}
