import { parseDurationMs } from '../../base/duration.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { addOns } from '../cluster/add-ons.ts';
import { startingOnDemand } from '../cluster/on-demand.ts';
import { versionOf } from '../config/cluster-version.ts';
import { connectToApi, createIfMissing } from '../connections/api.ts';
import {
  adminBinding,
  bootstrapRbac,
  clusterInfo,
  kubeadmConfigObjects,
  kubeletConfigObjects,
} from '../cluster/cluster-objects.ts';
import { dnsAddon, keepChanges, kubeProxyAddon } from '../cluster/preserve-changes.ts';
import type { ClusterSession } from '../cluster/session.ts';
import { tokenSecret } from '../cluster/tokens.ts';
import type { InitSettings } from '../config/load.ts';
import { currentEtcdPlan, writeManifest } from '../control-plane/manifests.ts';
import type { Component } from '../control-plane/static-pods.ts';
import { waitForComponent, waitForKubelet } from '../control-plane/wait-healthy.ts';
import { finalizeKubelet } from '../kubelet/finalize-kubelet.ts';
import { instanceConfiguration, kubeletConfiguration, kubeletFlags } from '../kubelet/kubelet-files.ts';
import { startKubelet } from '../kubelet/start-kubelet.ts';
import type { Phase } from '../phases/phase.ts';
import { uploadCertificates } from '../cluster/certificate-copies.ts';
import {
  caSpecs,
  ensureCa,
  ensureLeaf,
  ensureServiceAccountKeys,
  missingKeyCount,
  leafCertificates,
  neededRows,
  type CertificateContext,
} from '../pki/certificates.ts';
import { beginKubeconfig, kubeconfigRows } from '../pki/kubeconfigs.ts';
import { controlPlaneLabel, kubeadmPaths } from '../config/constants.ts';
import { initChecks, isPrivilegedUser } from '../preflight/checks.ts';
import { runChecks } from '../preflight/run-checks.ts';
import { claimEarlyKeys, prepareKeys } from '../pki/prepared-keys.ts';
import type { InitContext } from './init-context.ts';
import { showJoinCommand } from './show-join-command.ts';

export type InitPhase = Phase<InitContext>;

function certificateContext({ files, clock, printLine }: InitContext): CertificateContext {
  return { files, nowMs: clock.nowMs(), printLine };
}

/** Starts generating the keys without which the control plane cannot start. */
export async function prepareControlPlaneKeys({ node, files, dryRun }: InitContext): Promise<void> {
  const earlyKeys = dryRun ? [] : await claimEarlyKeys(node.cluster, files);
  const missingKubeconfigs = kubeconfigRows.filter((row) => row.isForUser !== true && !files.exists(row.file));
  prepareKeys(node.cluster, missingKeyCount(node.cluster, files) + missingKubeconfigs.length, earlyKeys);
}

const preflight: InitPhase = {
  name: 'preflight',
  description: 'Run pre-flight checks',
  run: async (context) => {
    const { settings, node, resumed, ignoredChecks } = context;
    context.printLine('[preflight] Running pre-flight checks');
    await runChecks([isPrivilegedUser], context, ignoredChecks);
    const options = { registration: settings.init.nodeRegistration, resumed };
    await runChecks(initChecks(node.cluster, node.endpoint, options), context, ignoredChecks);
    await context.begin();
  },
};

/** All CAs exist when this phase starts. */
const firstLeaf = `certs/${leafCertificates[0]?.name}`;

const certs: InitPhase = {
  name: 'certs',
  description: 'Generate certificates',
  run: ({ node, files, printLine }) => {
    printLine(`[certs] Using certificateDir folder "${node.cluster.certificatesDir}"`);
    prepareKeys(node.cluster, missingKeyCount(node.cluster, files));
  },
  phases: [
    ...caSpecs.map(
      (row): InitPhase => ({
        name: row.name,
        description: `Generate the CA ${row.commonName}, unless it exists`,
        startsWith: 'certs',
        run: async (context) => {
          if (neededRows([row], context.node.cluster).length > 0)
            await ensureCa(row, context.node.cluster, certificateContext(context));
        },
      }),
    ),
    ...leafCertificates.map(
      (row, index): InitPhase => ({
        name: row.name,
        description: `Generate the ${row.longName}`,
        ...(index > 0 && { startsWith: firstLeaf }),
        run: async (context) => {
          if (neededRows([row], context.node.cluster).length > 0)
            await ensureLeaf(row, context.node, certificateContext(context));
        },
      }),
    ),
    {
      name: 'sa',
      description: 'Generate the key pair that signs service account tokens',
      run: (context) => ensureServiceAccountKeys(context.node.cluster, certificateContext(context)),
    },
  ],
};

const kubeconfigs: InitPhase = {
  name: 'kubeconfig',
  description: 'Generate kubeconfig files for the control plane and its administrators',
  run: ({ kubeconfigDirectory, printLine }) =>
    printLine(`[kubeconfig] Using kubeconfig folder "${kubeconfigDirectory}"`),
  phases: kubeconfigRows.map((row) => ({
    name: row.name,
    description: `Write ${row.file.slice(kubeadmPaths.kubernetes.length + 1)}`,
    startsWith: 'certs/sa',
    run: async (context) => {
      const { node, kubeconfigDirectory } = context;
      const { written } = await beginKubeconfig(row, node, certificateContext(context), kubeconfigDirectory);
      // The administrators' RSA keys are generated while the control plane starts.
      return row.isForUser === true ? { done: written, before: 'wait-control-plane' } : written;
    },
  })),
};

function manifest(name: string, component: Component): InitPhase {
  return {
    name,
    description: `Generate the static Pod manifest for ${component}`,
    run: async (context) => {
      await writeManifest(component, context.node, await currentEtcdPlan(context.node, context), context);
    },
  };
}

const etcd: InitPhase = {
  name: 'etcd',
  description: 'Generate the static Pod manifest for etcd',
  phases: [
    {
      name: 'local',
      description: 'Generate the static Pod manifest for local etcd',
      run: async (context) => {
        if (context.node.cluster.etcd.external !== undefined) {
          context.printLine('[etcd] Using external etcd');
          return;
        }
        context.printLine(`[etcd] Creating static Pod manifest for local etcd in "${kubeadmPaths.manifests}"`);
        await writeManifest('etcd', context.node, await currentEtcdPlan(context.node, context), context);
      },
    },
  ],
};

const controlPlane: InitPhase = {
  name: 'control-plane',
  description: 'Generate the static Pod manifests for the control plane',
  run: ({ printLine }) => printLine(`[control-plane] Using manifest folder "${kubeadmPaths.manifests}"`),
  phases: [
    manifest('apiserver', 'kube-apiserver'),
    manifest('controller-manager', 'kube-controller-manager'),
    manifest('scheduler', 'kube-scheduler'),
  ],
};

/** Returns the cluster-wide kubelet configuration with the user's overrides. */
function sharedKubeletConfiguration({ cluster, kubelet }: InitSettings): ReturnType<typeof kubeletConfiguration> {
  return kubeletConfiguration(cluster, kubelet);
}

const kubeletStart: InitPhase = {
  name: 'kubelet-start',
  description: 'Write the kubelet settings and start the kubelet',
  run: async (context) => {
    const { settings, node, files } = context;
    const registration = settings.init.nodeRegistration;
    const configuration = instanceConfiguration(sharedKubeletConfiguration(settings), registration, files);
    await startKubelet(context, {
      configuration,
      flags: kubeletFlags({ registration, ip: node.endpoint.advertiseAddress, controlPlane: true }),
      version: versionOf(node.cluster),
    });
  },
};

/** Longer than a starting API server holds a request. */
const deadlineMs = 15_000;

const waitControlPlane: InitPhase = {
  name: 'wait-control-plane',
  description: 'Wait for the control plane to start',
  run: async (context) => {
    const { settings, node, files, clock, printLine, dryRun } = context;
    if (dryRun) {
      printLine('[dryrun] Would wait for the kubelet to boot up the control plane as static Pods');
      return;
    }
    const { timeouts } = settings.init;
    printLine(
      `[wait-control-plane] Waiting for the kubelet to boot up the control plane as static Pods from directory "${kubeadmPaths.manifests}"`,
    );
    await waitForKubelet(context, timeouts);
    // Only the super-admin is authorized before the API server has loaded its RBAC rules.
    const superAdmin = (context.connect ?? connectToApi)(
      loadKubeconfig(files.resolve(kubeadmPaths.superAdminConf)),
      clock,
    );
    try {
      await waitForComponent('kube-apiserver', node.endpoint, context, timeouts, async () => {
        await createIfMissing(superAdmin, adminBinding, deadlineMs);
        // The API server holds this request until it has loaded its RBAC rules, which saves polling while it starts.
        await context.session.client.raw('GET', '/api/v1/namespaces/kube-system', undefined, { deadlineMs });
        return true;
      });
      await waitForComponent('kube-apiserver', node.endpoint, context, timeouts, async () => {
        await superAdmin.raw('GET', '/readyz', undefined, { deadlineMs });
        return true;
      });
    } finally {
      superAdmin.close();
    }
  },
};

const uploadConfig: InitPhase = {
  name: 'upload-config',
  description: 'Upload the configuration to the cluster, for joining nodes and upgrades',
  phases: [
    {
      name: 'kubeadm',
      description: 'Write the ConfigMap kubeadm-config',
      run: async ({ settings, session, printLine }) => {
        printLine(
          '[upload-config] Storing the configuration used in ConfigMap "kubeadm-config" in the "kube-system" Namespace',
        );
        await session.apply(kubeadmConfigObjects(settings.cluster));
      },
    },
    {
      name: 'kubelet',
      description: 'Write the ConfigMap kubelet-config',
      startsWith: 'upload-config',
      run: async ({ settings, session, printLine }) => {
        printLine(
          '[kubelet] Creating a ConfigMap "kubelet-config" in namespace kube-system with the configuration for the kubelets in the cluster',
        );
        await session.apply(kubeletConfigObjects(sharedKubeletConfiguration(settings)));
      },
    },
  ],
};

const uploadCerts: InitPhase = {
  name: 'upload-certs',
  description: 'Upload the encrypted certificates for joining control plane nodes',
  run: async ({ node, session, certificateKey, files, random, clock, printLine, dryRun, ...context }) => {
    if (!context.uploadCerts) {
      printLine('[upload-certs] Skipping phase. Please see --upload-certs');
      return;
    }
    printLine('[upload-certs] Storing the certificates in Secret "kubeadm-certs" in the "kube-system" Namespace');
    await uploadCertificates(session, node.cluster, certificateKey, { files, random, nowMs: clock.nowMs(), dryRun });
    if (!context.hides.certificateKey) printLine(`[upload-certs] Using certificate key:\n${certificateKey}`);
  },
};

const markControlPlane: InitPhase = {
  name: 'mark-control-plane',
  description: 'Label and taint the node as part of the control plane',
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
  description: 'Create bootstrap tokens and their RBAC rules',
  // A node that joins with a token expects the uploaded configuration and certificates.
  startsWith: 'mark-control-plane',
  run: async ({ settings, node, session, files, clock, printLine, hides }) => {
    const tokens = settings.init.bootstrapTokens;
    if (!hides.token) printLine(`[bootstrap-token] Using token: ${tokens.map(({ token }) => token).join(', ')}`);
    printLine('[bootstrap-token] Configuring bootstrap tokens, cluster-info ConfigMap, RBAC Roles');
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
  description: "Update the kubelet's credentials after TLS bootstrap",
  phases: [
    {
      name: 'enable-client-cert-rotation',
      description: "Enable rotation of the kubelet's client certificate",
      run: (context) => finalizeKubelet(context, context.settings.init.nodeRegistration),
    },
  ],
};

/** A phase may run against a live cluster. A dry run has no cluster to query. */
function liveSession({ session }: InitContext): Pick<ClusterSession, 'find'> {
  return session.isDryRun ? { find: () => Promise.resolve(undefined) } : session;
}

const addon: InitPhase = {
  name: 'addon',
  description: 'Install add-ons',
  phases: [
    {
      name: 'coredns',
      description: 'Install cluster DNS',
      run: async (context) => {
        const { node, session, patches, printLine } = context;
        if (node.cluster.dns.disabled === true) return;
        const hosts = await context.files.readIfExists('/etc/hosts');
        await session.apply(await dnsAddon(liveSession(context), node.cluster, patches, printLine, hosts));
        printLine('[addons] Applied essential addon: CoreDNS');
      },
    },
    {
      name: 'kube-proxy',
      description: 'Install kube-proxy',
      startsWith: 'upload-config',
      run: async ({ settings, node, session, patches, printLine }) => {
        if (node.cluster.proxy.disabled === true) return;
        await session.apply(kubeProxyAddon(node, settings.proxy, patches, printLine));
        printLine('[addons] Applied essential addon: kube-proxy');
      },
    },
    ...addOns.map(({ name, description, objects, isNeeded, onDemand }) => ({
      name,
      description,
      // The node is ready only when this add-on runs.
      ...(name === 'node-network' && { startsWith: 'upload-config' }),
      run: async (context: InitContext) => {
        const { node, session, printLine } = context;
        if ((await isNeeded?.(session, node)) === false) return;
        const live = liveSession(context);
        const kept = await keepChanges(live, objects(node));
        const isEager = onDemand === undefined || context.isSinglePhase === true;
        await session.apply(isEager ? kept : await startingOnDemand(live, kept, onDemand));
        printLine(`[addons] Applied addon: ${name}`);
      },
    })),
  ],
};

/** The phases of `kubeadm init`, with upstream's names and order. */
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
    description: 'Show how to use the cluster and how to join nodes',
    run: showJoinCommand,
  },
];

/** Prints the files that a dry run wrote, except those with secrets. */
export async function showDryRun({ files, printLine }: Pick<InitContext, 'files' | 'printLine'>): Promise<void> {
  printLine(
    `[dryrun] Wrote certificates, kubeconfig files and control plane manifests to the "${files.overlay}" directory`,
  );
  printLine('[dryrun] The certificates or kubeconfig files would not be printed due to their sensitive nature');
  for (const file of files.written.filter(
    (name) => name.startsWith(kubeadmPaths.manifests) || name.startsWith(kubeadmPaths.kubelet),
  )) {
    const text = (await files.read(file)).trimEnd().replaceAll('\n', '\n\t');
    printLine(`[dryrun] Would write file "${file}" with content:\n\t${text}`);
  }
  printLine('[dryrun] Finished dry-running successfully. Above are the resources that would be created');
}
