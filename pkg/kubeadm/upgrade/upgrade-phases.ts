import { readYaml } from '../../api/yaml/read-yaml.ts';
import { emulatedVersionIn } from '../../base/flags/emulated-version-flag.ts';
import type { JsonObject } from '../../base/json.ts';
import { configMaps, daemonSets, nodes, pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { addOns, upgradedObjects } from '../cluster/add-ons.ts';
import { bootstrapRbac, kubeadmConfigObjects, kubeletConfigObjects } from '../cluster/cluster-objects.ts';
import { addedProxyFlags } from '../cluster/node-daemons.ts';
import { dnsAddon, isDnsReplaced, kubeProxyAddon } from '../cluster/preserve-changes.ts';
import { versionOf } from '../config/cluster-version.ts';
import { controlPlaneLabel, kubeadmPaths } from '../config/constants.ts';
import { kubeletConfiguration } from '../kubelet/kubelet-files.ts';
import { startKubelet } from '../kubelet/start-kubelet.ts';
import type { Phase } from '../phases/phase.ts';
import { renewableOf, renewCertificate } from '../pki/renew.ts';
import { isPrivilegedUser } from '../preflight/checks.ts';
import { runChecks, type Check } from '../preflight/run-checks.ts';
import { backupDirectory } from './backups.ts';
import { upgradedKubeletConfiguration } from './kubelet-edits.ts';
import { migratePhase } from './migrations/migrations.ts';
import type { UpgradeContext } from './upgrade-context.ts';
import { upgradeStaticPods } from './upgrade-static-pods.ts';

export type UpgradePhase = Phase<UpgradeContext>;

/** Upgrading a degraded control plane could take it down. */
function controlPlaneHealthy({ session }: UpgradeContext): Check {
  return {
    name: 'ControlPlaneNodesReady',
    sendRequest: async () => {
      const { items } = await session.read('the nodes', (client) =>
        client.list(nodes, { labelSelector: controlPlaneLabel }),
      );
      const late = items.filter(
        ({ status }) => !status?.conditions?.some((row) => row.type === 'Ready' && row.status === 'True'),
      );
      return late.length === 0
        ? {}
        : {
            errors: [
              `there are NotReady control-planes in the cluster: [${late.map(({ metadata }) => metadata.name).join(' ')}]`,
            ],
          };
    },
  };
}

const preflight: UpgradePhase = {
  name: 'preflight',
  description: 'Run upgrade pre-flight checks',
  run: async (context) => {
    context.printLine('[upgrade/preflight] Running pre-flight checks');
    await runChecks([isPrivilegedUser], context, context.ignoredChecks);
    if (context.isControlPlane) await runChecks([controlPlaneHealthy(context)], context, context.ignoredChecks);
    await context.confirm();
  },
};

const controlPlane: UpgradePhase = {
  name: 'control-plane',
  description: 'Upgrade the control plane static Pods on this node',
  run: async (context) => {
    if (!context.isControlPlane) {
      context.printLine('[upgrade/control-plane] Skipping phase. Not a control plane node');
      return;
    }
    context.printLine(
      `[upgrade/control-plane] Upgrading the control plane on this node to ${context.node.cluster.kubernetesVersion}`,
    );
    await upgradeStaticPods(context);
  },
};

const uploadConfig: UpgradePhase = {
  name: 'upload-config',
  description: 'Upload the new configuration to the cluster',
  phases: [
    {
      name: 'kubeadm',
      description: 'Write the ConfigMap kubeadm-config',
      run: ({ session, node }) => session.apply(kubeadmConfigObjects(node.cluster)),
    },
    {
      name: 'kubelet',
      description: 'Write the ConfigMap kubelet-config',
      run: ({ session, node, kubelet }) =>
        session.apply(kubeletConfigObjects(kubeletConfiguration(node.cluster, kubelet))),
    },
  ],
};

const kubeletConfig: UpgradePhase = {
  name: 'kubelet-config',
  description: "Upgrade this node's kubelet configuration",
  run: async (context) => {
    const { files, node } = context;
    await startKubelet(context, {
      backup: `${backupDirectory('kubeadm-kubelet-config', context)}/config.yaml`,
      ...(await upgradedKubeletConfiguration(context)),
      flags: await files.read(kubeadmPaths.kubeletFlags),
      version: versionOf(node.cluster),
    });
  },
};

const bootstrapToken: UpgradePhase = {
  name: 'bootstrap-token',
  description: 'Update the RBAC rules for bootstrap tokens',
  // Do not update cluster-info, which may point to a load balancer that was added later.
  run: ({ session }) => session.apply(bootstrapRbac()),
};

/**
 * Add-ons must not be newer than any API server, so they are upgraded with the last control plane node. Returns whether
 * this is that node.
 */
async function mayUpgradeAddOns({ isControlPlane, session, node, printLine }: UpgradeContext): Promise<boolean> {
  if (!isControlPlane) return false;
  const { items } = await session.read('the API servers', (client) =>
    client.list(pods, { namespace: 'kube-system', labelSelector: 'component=kube-apiserver' }),
  );
  const releaseOf = ({ spec }: Pod): string =>
    `${spec?.containers[0]?.image} ${emulatedVersionIn(spec?.containers[0]?.command?.join(' ') ?? '')}`;
  const own = items.find(({ spec }) => spec?.nodeName === node.nodeName);
  const late = items.filter((pod) => own !== undefined && releaseOf(pod) !== releaseOf(own));
  if (late.length === 0) return true;
  printLine(
    `[upgrade/addon] Skipping upgrade of addons because control plane instances [${late.map(({ spec }) => spec?.nodeName).join(' ')}] have not been upgraded`,
  );
  return false;
}

/** An add-on without its ConfigMap was skipped or removed, whatever the ClusterConfiguration says. */
async function isInstalled(name: string, { session, printLine }: UpgradeContext): Promise<boolean> {
  if ((await session.find(configMaps, { namespace: 'kube-system', name })) !== undefined) return true;
  printLine(`[upgrade/addon] Skipping ${name}: its ConfigMap in kube-system does not exist, so it is not installed`);
  return false;
}

const addon: UpgradePhase = {
  name: 'addon',
  description: 'Upgrade add-ons',
  phases: [
    {
      name: 'coredns',
      description: 'Upgrade cluster DNS',
      run: async (context) => {
        if (context.node.cluster.dns.disabled === true || !(await mayUpgradeAddOns(context))) return;
        if (!(await isInstalled('coredns', context))) return;
        const { session, node, patches, printLine } = context;
        if (await isDnsReplaced(session)) {
          printLine(
            '[upgrade/addon] Skipping coredns: its Deployment has another selector, so kubeadm did not create it',
          );
          return;
        }
        await session.apply(await dnsAddon(session, node.cluster, patches, printLine));
        context.printLine('[addons] Applied essential addon: CoreDNS');
      },
    },
    {
      name: 'kube-proxy',
      description: 'Upgrade kube-proxy',
      run: async (context) => {
        const { session, node, patches, printLine } = context;
        if (node.cluster.proxy.disabled === true || !(await mayUpgradeAddOns(context))) return;
        if (!(await isInstalled('kube-proxy', context))) return;
        const present = readYaml(await session.configMap('kube-proxy', 'config.conf')) as JsonObject;
        const running = await session.find(daemonSets, { namespace: 'kube-system', name: 'kube-proxy' });
        // A patch adds its flags again.
        const flags = patches.has('kubeproxydaemonset') ? [] : addedProxyFlags(running);
        await session.apply(kubeProxyAddon(node, present, patches, printLine, flags));
        printLine('[addons] Applied essential addon: kube-proxy');
      },
    },
    ...addOns.map((addOn) => ({
      name: addOn.name,
      description: `Upgrade ${addOn.name} if it is installed`,
      run: async (context: UpgradeContext) => {
        const { session, node, printLine } = context;
        if (!(await mayUpgradeAddOns(context))) return;
        const objects = await upgradedObjects(addOn, session, node);
        if (objects.length === 0) return;
        await session.apply(objects);
        printLine(`[addons] Applied addon: ${addOn.name}`);
      },
    })),
  ],
};

const postUpgrade: UpgradePhase = {
  name: 'post-upgrade',
  description: "Renew the administrators' certificates",
  run: async ({ node, files, clock, printLine, isControlPlane, renewsCertificates, dryRun }) => {
    if (!isControlPlane || !renewsCertificates || dryRun) return;
    for (const row of renewableOf(node.cluster).filter(({ name }) => /^(super-)?admin\.conf$/.test(name)))
      if ((await renewCertificate(row, node.cluster, { files, nowMs: clock.nowMs() })) === 'renewed')
        printLine(`[upgrade/post-upgrade] Renewed ${row.name}`);
  },
};

/** The phases of `kubeadm upgrade apply`, which runs on the first control plane node. */
export const upgradeApplyPhases: readonly UpgradePhase[] = [
  preflight,
  migratePhase,
  controlPlane,
  uploadConfig,
  kubeletConfig,
  bootstrapToken,
  addon,
  postUpgrade,
];

/** The phases of `kubeadm upgrade node`, which runs on every other node. */
export const upgradeNodePhases: readonly UpgradePhase[] = [
  preflight,
  migratePhase,
  controlPlane,
  kubeletConfig,
  addon,
  postUpgrade,
];
