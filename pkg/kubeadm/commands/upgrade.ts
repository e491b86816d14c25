import { readYaml } from '../../api/yaml/read-yaml.ts';
import type { JsonObject } from '../../base/json.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { isAtLeast } from '../../base/kubernetes-version.ts';
import { checkDowngrade } from '../../client/check-downgrade.ts';
import { ClusterSession } from '../cluster/session.ts';
import { isVersionLabel, versionOf } from '../config/cluster-version.ts';
import { completeUpgrade } from '../config/defaults.ts';
import { type UpgradeConfiguration, type ClusterConfiguration } from '../config/kinds.ts';
import { upgradeSettings } from '../config/load.ts';
import { clusterText } from '../config/print.ts';
import { KubeadmError } from '../config/kubeadm-error.ts';
import type { RunContext } from '../node/run-context.ts';
import { runPhases, type Phase } from '../phases/phase.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { ignoredChecks } from '../preflight/run-checks.ts';
import { diffText, upgradePlan } from '../upgrade/plan.ts';
import { currentEndpoint, currentNodeName, type UpgradeContext, currentVersion } from '../upgrade/upgrade-context.ts';
import { upgradeTarget, checkGatesForTarget } from '../upgrade/version-policy.ts';
import { migrateConfiguration, migrateKubelet, migratePhase } from '../upgrade/migrations/migrations.ts';
import type { Invocation } from './invocation.ts';
import { GivenOptions, readConfigFile } from './config-source.ts';
import { phaseOf } from './phase-arguments.ts';
import { outputVersion, printOutput } from './print-output.ts';
import { clock, confirm, runContext, printLine } from './environment.ts';

type Action = 'apply' | 'node' | 'plan' | 'diff';

interface Opened {
  readonly context: UpgradeContext;
  readonly configuration: UpgradeConfiguration;
  /** The version before the upgrade. */
  readonly clusterVersion: string;
}

/** The section of an UpgradeConfiguration for any action. */
type Section = Partial<UpgradeConfiguration['apply'] & UpgradeConfiguration['diff']>;

/** Returns the cluster's configuration with the version to upgrade to. */
async function targetCluster(
  cluster: ClusterConfiguration,
  requested: string,
  action: Action,
  node: RunContext,
): Promise<ClusterConfiguration> {
  const running = await currentVersion(node);
  // An interrupted upgrade has replaced the API server, but has not stored the new version yet.
  const resumes = action !== 'node' && isVersionLabel(requested) && !isAtLeast(versionOf(cluster), running);
  const target = {
    ...cluster,
    kubernetesVersion: upgradeTarget(cluster.kubernetesVersion, resumes ? running : requested),
  };
  if (versionOf(target) !== versionOf(cluster)) checkGatesForTarget(target);
  return target;
}

async function open(action: Action, requested: string | undefined, invocation: Invocation): Promise<Opened> {
  const options = new GivenOptions(invocation);
  const file = options.text('config');
  const configuration = file === undefined ? completeUpgrade({}) : upgradeSettings(readConfigFile(file));
  const section: Section = configuration[action];
  const dryRun = options.flag('dry-run') || section.dryRun === true;
  const plain = await runContext('upgrade', {
    dryRun,
    patches: options.text('patches') ?? section.patches?.directory,
  });
  const endpoint = await currentEndpoint(plain);
  if (endpoint === undefined && action !== 'node')
    throw new KubeadmError(
      'preflight',
      `this is not a control plane node: run "kubeadm upgrade ${action}" on the first control plane node, and "kubeadm upgrade node" on the others`,
    );
  const session = new ClusterSession({
    files: plain.files,
    clock,
    printLine,
    dryRun,
    timeoutMs: parseDurationMs(configuration.timeouts.kubernetesAPICall),
    kubeconfig:
      options.text('kubeconfig') ?? (endpoint === undefined ? kubeadmPaths.kubeletConf : kubeadmPaths.adminConf),
  });
  // Structured output must be the only text on standard output.
  if ((options.text('output') ?? 'text') === 'text')
    printLine('[upgrade] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...');
  const cluster = await session.clusterConfiguration();
  const wanted = requested ?? section.kubernetesVersion ?? '';
  const kubelet = readYaml(await session.configMap('kubelet-config', 'kubelet')) as JsonObject;
  const migrated = await migrateConfiguration(cluster, { kubelet, files: plain.files });
  const target = await targetCluster(migrated, wanted, action, plain);
  // A worker stores no objects, and its kubelet may not ask what a downgrade would lose.
  if (endpoint !== undefined && !isAtLeast(versionOf(target), await currentVersion(plain)))
    await checkDowngrade(session.client, versionOf(target));
  if (options.flag('print-config') || section.printConfig === true) printLine(clusterText(cluster));
  const context: UpgradeContext = {
    ...plain,
    session,
    node: {
      cluster: target,
      nodeName: await currentNodeName(plain),
      endpoint: endpoint ?? { advertiseAddress: '', bindPort: 0 },
      startTimeout: configuration.timeouts.controlPlaneComponentHealthCheck,
    },
    kubelet: migrateKubelet(kubelet, versionOf(cluster)),
    isControlPlane: endpoint !== undefined,
    ignoredChecks: ignoredChecks(options.list('ignore-preflight-errors'), section.ignorePreflightErrors),
    renewsCertificates: invocation.given.includes('certificate-renewal')
      ? options.flag('certificate-renewal')
      : section.certificateRenewal !== false,
    upgradesEtcd: invocation.given.includes('etcd-upgrade')
      ? options.flag('etcd-upgrade')
      : section.etcdUpgrade !== false,
    timeouts: configuration.timeouts,
    confirm: async () => {
      if (action !== 'apply' || dryRun || options.flag('yes') || options.flag('force') || section.forceUpgrade === true)
        return;
      await confirm('[upgrade] Are you sure you want to proceed?');
    },
  };
  return { context, configuration, clusterVersion: cluster.kubernetesVersion };
}

export async function runUpgrade(
  action: 'apply' | 'node',
  phases: readonly Phase<UpgradeContext>[],
  invocation: Invocation,
): Promise<void> {
  const { context, configuration } = await open(
    action,
    action === 'apply' ? invocation.args[0] : undefined,
    invocation,
  );
  const skip = new GivenOptions(invocation).list('skip-phases');
  try {
    await runPhases(phases, context, { skip: skip.length > 0 ? skip : (configuration[action].skipPhases ?? []) });
  } finally {
    context.session.close();
  }
  if (context.dryRun) printLine('[dryrun] Finished dry-running successfully!');
  else if (action === 'apply') {
    printLine(
      `\n[upgrade] SUCCESS! A control plane node of your cluster was upgraded to "${context.node.cluster.kubernetesVersion}".\n`,
    );
    printLine('[upgrade] Now please proceed with upgrading the rest of the nodes: "kubeadm upgrade node" on each.');
  } else printLine('[upgrade] The configuration for this node was successfully updated!');
}

export async function runUpgradePhase(
  action: 'apply' | 'node',
  phases: readonly Phase<UpgradeContext>[],
  invocation: Invocation,
): Promise<void> {
  const { path, rest } = phaseOf(phases, invocation.args, `kubeadm upgrade ${action} phase`);
  const { context } = await open(action, rest[0], invocation);
  try {
    // The later phases know only the files and objects of this release.
    await runPhases(phases, context, { only: path === 'preflight' ? [path] : [migratePhase.name, path] });
  } finally {
    context.session.close();
  }
}

export async function plan(invocation: Invocation): Promise<void> {
  const { context, configuration, clusterVersion } = await open('plan', invocation.args[0], invocation);
  const offersNext = isVersionLabel(invocation.args[0] ?? configuration.plan.kubernetesVersion ?? '');
  try {
    const { text, availableUpgrades } = await upgradePlan(context, clusterVersion, { offersNext });
    const object = { kind: 'UpgradePlan', apiVersion: outputVersion, availableUpgrades };
    printOutput(
      new GivenOptions(invocation),
      () => text,
      () => [object],
    );
  } finally {
    context.session.close();
  }
}

export async function diff(invocation: Invocation): Promise<void> {
  const { context, configuration } = await open('diff', invocation.args[0], invocation);
  const lines = new GivenOptions(invocation).number('context-lines') ?? configuration.diff.contextLines ?? 3;
  try {
    process.stdout.write(await diffText(context, lines));
  } finally {
    context.session.close();
  }
}
