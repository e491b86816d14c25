import { readYaml } from '../../../pkg/api/yaml/read-yaml.ts';
import type { JsonObject } from '../../../pkg/base/json.ts';
import { parseDurationMs } from '../../../pkg/base/duration.ts';
import { ClusterSession } from '../../../pkg/kubeadm/cluster/session.ts';
import { completeUpgrade } from '../../../pkg/kubeadm/config/defaults.ts';
import type { UpgradeConfiguration } from '../../../pkg/kubeadm/config/kinds.ts';
import { upgradeSettings } from '../../../pkg/kubeadm/config/load.ts';
import { clusterText } from '../../../pkg/kubeadm/config/print.ts';
import { KubeadmError } from '../../../pkg/kubeadm/config/kubeadm-error.ts';
import { phaseList, runPhases, type Phase } from '../../../pkg/kubeadm/phases/phase.ts';
import { kubeadmPaths } from '../../../pkg/kubeadm/config/constants.ts';
import { ignoredChecks } from '../../../pkg/kubeadm/preflight/run-checks.ts';
import { diffText, planText } from '../../../pkg/kubeadm/upgrade/plan.ts';
import { presentEndpoint, presentNodeName, type UpgradeContext } from '../../../pkg/kubeadm/upgrade/upgrade-context.ts';
import { upgradeApplyPhases, upgradeNodePhases } from '../../../pkg/kubeadm/upgrade/upgrade-phases.ts';
import { upgradeTarget } from '../../../pkg/kubeadm/upgrade/version-policy.ts';
import type { Invocation, KubeadmCommand } from '../command-line.ts';
import { GivenOptions, readConfigFile } from '../../../pkg/kubeadm/commands/config-source.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { phaseOf } from '../../../pkg/kubeadm/commands/phase-arguments.ts';
import { clock, confirm, runContext, say } from '../../../pkg/kubeadm/commands/environment.ts';

type Action = 'apply' | 'node' | 'plan' | 'diff';

interface Opened {
  readonly context: UpgradeContext;
  readonly configuration: UpgradeConfiguration;
  /** Before the upgrade. */
  readonly clusterVersion: string;
}

/** What the file may have for each action; absent fields are undefined. */
type Section = Partial<UpgradeConfiguration['apply'] & UpgradeConfiguration['diff']>;

async function open(action: Action, asked: string | undefined, invocation: Invocation): Promise<Opened> {
  const options = new GivenOptions(invocation);
  const file = options.text('config');
  const configuration = file === undefined ? completeUpgrade({}) : upgradeSettings(readConfigFile(file));
  const section: Section = configuration[action];
  const dryRun = options.flag('dry-run') || section.dryRun === true;
  const plain = await runContext('upgrade', {
    dryRun,
    patches: options.text('patches') ?? section.patches?.directory,
  });
  const endpoint = await presentEndpoint(plain);
  if (endpoint === undefined && action !== 'node')
    throw new KubeadmError(
      'preflight',
      `this machine runs no part of the control plane: "kubeadm upgrade ${action}" is for its first machine, "kubeadm upgrade node" for the others`,
    );
  const session = new ClusterSession({
    files: plain.files,
    clock,
    say,
    dryRun,
    timeoutMs: parseDurationMs(configuration.timeouts.kubernetesAPICall),
    kubeconfig:
      options.text('kubeconfig') ?? (endpoint === undefined ? kubeadmPaths.kubeletConf : kubeadmPaths.adminConf),
  });
  say('[upgrade] Reading configuration from the "kubeadm-config" ConfigMap in namespace "kube-system"...');
  const cluster = await session.clusterConfiguration();
  const kubernetesVersion = upgradeTarget(cluster.kubernetesVersion, asked ?? section.kubernetesVersion ?? '');
  if (options.flag('print-config') || section.printConfig === true) say(clusterText(cluster));
  const context: UpgradeContext = {
    ...plain,
    session,
    node: {
      cluster: { ...cluster, kubernetesVersion },
      nodeName: await presentNodeName(plain),
      endpoint: endpoint ?? { advertiseAddress: '', bindPort: 0 },
      startTimeout: configuration.timeouts.controlPlaneComponentHealthCheck,
    },
    kubelet: readYaml(await session.configMap('kubelet-config', 'kubelet')) as JsonObject,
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

async function run(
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
  if (context.dryRun) say('[dryrun] Finished dry-running successfully!');
  else if (action === 'apply') {
    say(
      `\n[upgrade] SUCCESS! A control plane node of your cluster was upgraded to "${context.node.cluster.kubernetesVersion}".\n`,
    );
    say('[upgrade] Now please proceed with upgrading the rest of the nodes: "kubeadm upgrade node" on each.');
  } else say('[upgrade] The configuration for this node was successfully updated!');
}

async function runPhase(
  action: 'apply' | 'node',
  phases: readonly Phase<UpgradeContext>[],
  invocation: Invocation,
): Promise<void> {
  const { path, rest } = phaseOf(phases, invocation.args, `kubeadm upgrade ${action} phase`);
  const { context } = await open(action, rest[0], invocation);
  try {
    await runPhases(phases, context, { only: [path] });
  } finally {
    context.session.close();
  }
}

async function plan(invocation: Invocation): Promise<void> {
  const { context, clusterVersion } = await open('plan', invocation.args[0], invocation);
  try {
    process.stdout.write(await planText(context, clusterVersion));
  } finally {
    context.session.close();
  }
}

async function diff(invocation: Invocation): Promise<void> {
  const { context, configuration } = await open('diff', invocation.args[0], invocation);
  const lines = new GivenOptions(invocation).number('context-lines') ?? configuration.diff.contextLines ?? 3;
  try {
    process.stdout.write(await diffText(context, lines));
  } finally {
    context.session.close();
  }
}

const source: readonly OptionName[] = ['config', 'ignore-preflight-errors', 'kubeconfig'];
const changes: readonly OptionName[] = [...source, 'certificate-renewal', 'dry-run', 'etcd-upgrade', 'patches'];
const prereleases: readonly OptionName[] = [
  'allow-experimental-upgrades',
  'allow-release-candidate-upgrades',
  'print-config',
];

export const upgradeCommands: readonly KubeadmCommand[] = [
  {
    words: ['upgrade', 'plan'],
    prose: 'Shows what runs, and what an upgrade would make of it.',
    usage: '[VERSION]',
    argsMax: 1,
    flags: [...source, ...prereleases, 'etcd-upgrade'],
    run: plan,
  },
  {
    words: ['upgrade', 'diff'],
    prose: 'Shows how an upgrade would change the static pods of this machine.',
    usage: '[VERSION]',
    argsMax: 1,
    flags: ['config', 'context-lines', 'kubeconfig', 'patches'],
    run: diff,
  },
  {
    words: ['upgrade', 'apply'],
    prose: 'Upgrades the first machine of the control plane and what all nodes share.',
    details: `Phases:\n\n${phaseList(upgradeApplyPhases)}`,
    usage: '[VERSION]',
    argsMax: 1,
    flags: [...changes, ...prereleases, 'force', 'skip-phases', 'yes'],
    run: (invocation) => run('apply', upgradeApplyPhases, invocation),
  },
  {
    words: ['upgrade', 'apply', 'phase'],
    prose: 'Runs one phase of upgrade apply.',
    details: `Phases:\n\n${phaseList(upgradeApplyPhases)}`,
    usage: 'PHASE [SUBPHASE|all] [VERSION]',
    argsMax: 3,
    flags: [...changes, ...prereleases, 'force', 'yes'],
    run: (invocation) => runPhase('apply', upgradeApplyPhases, invocation),
  },
  {
    words: ['upgrade', 'node'],
    prose: 'Upgrades every other machine.',
    details: `Phases:\n\n${phaseList(upgradeNodePhases)}`,
    argsMax: 0,
    flags: [...changes, 'skip-phases'],
    run: (invocation) => run('node', upgradeNodePhases, invocation),
  },
  {
    words: ['upgrade', 'node', 'phase'],
    prose: 'Runs one phase of upgrade node.',
    details: `Phases:\n\n${phaseList(upgradeNodePhases)}`,
    usage: 'PHASE [SUBPHASE|all]',
    argsMax: 2,
    flags: changes,
    run: (invocation) => runPhase('node', upgradeNodePhases, invocation),
  },
];
