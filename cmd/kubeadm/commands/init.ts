import type { JsonObject } from '../../../pkg/base/json.ts';
import { OptionError } from '../../../pkg/base/options.ts';
import { ClusterSession } from '../../../pkg/kubeadm/cluster/session.ts';
import { parseDurationMs } from '../../../pkg/base/duration.ts';
import { apiVersion } from '../../../pkg/kubeadm/config/kinds.ts';
import { initSettings, withSkippedAddOns, type InitSettings } from '../../../pkg/kubeadm/config/load.ts';
import type { ConfigDocument } from '../../../pkg/kubeadm/config/read-documents.ts';
import type { InitContext } from '../../../pkg/kubeadm/init/init-context.ts';
import { initPhases, showDryRun } from '../../../pkg/kubeadm/init/init-phases.ts';
import { checkSameRun, endProgress, readProgress, writeProgress } from '../../../pkg/kubeadm/node/progress.ts';
import { phaseList, runPhases } from '../../../pkg/kubeadm/phases/phase.ts';
import { newCertificateKey } from '../../../pkg/kubeadm/cluster/certificate-copies.ts';
import { kubeadmPaths } from '../../../pkg/kubeadm/config/constants.ts';
import { ignoredChecks } from '../../../pkg/kubeadm/preflight/run-checks.ts';
import type { Invocation, KubeadmCommand } from '../command-line.ts';
import { configDocuments, given, GivenOptions } from '../../../pkg/kubeadm/commands/config-source.ts';
import type { OptionName } from '../../../pkg/kubeadm/commands/options.ts';
import { phaseOf } from '../../../pkg/kubeadm/commands/phase-arguments.ts';
import { clock, machineDefaults, random, runContext, say } from '../../../pkg/kubeadm/commands/environment.ts';

function gateValue(name: string, text: string): boolean {
  if (/^(1|t|T|true|TRUE|True)$/.test(text)) return true;
  if (/^(0|f|F|false|FALSE|False)$/.test(text)) return false;
  throw new OptionError(`invalid value ${text} for feature-gate key: ${name}, use true|false instead`);
}

/** Flags of `init` as documents with the same settings. */
export function initDocuments(options: GivenOptions): readonly ConfigDocument[] {
  const extraArgs = (name: OptionName): JsonObject | undefined =>
    given({ extraArgs: [...options.pairs(name)].map(([arg, value]) => ({ name: arg, value })) });
  const gates = [...options.pairs('feature-gates')].map(([name, value]) => [name, gateValue(name, value)] as const);
  const init = given({
    localAPIEndpoint: given({
      advertiseAddress: options.text('apiserver-advertise-address'),
      bindPort: options.number('apiserver-bind-port'),
    }),
    bootstrapTokens: [given({ token: options.text('token'), ttl: options.duration('token-ttl') }) ?? {}],
    certificateKey: options.text('certificate-key'),
  });
  const cluster = given({
    apiServer: given({ ...extraArgs('apiserver-extra-args'), certSANs: options.list('apiserver-cert-extra-sans') }),
    controllerManager: extraArgs('controller-manager-extra-args'),
    scheduler: extraArgs('scheduler-extra-args'),
    certificatesDir: options.text('cert-dir'),
    controlPlaneEndpoint: options.text('control-plane-endpoint'),
    imageRepository: options.text('image-repository'),
    kubernetesVersion: options.text('kubernetes-version'),
    networking: given({
      dnsDomain: options.text('service-dns-domain'),
      podSubnet: options.text('pod-network-cidr'),
      serviceSubnet: options.text('service-cidr'),
    }),
    featureGates: gates.length === 0 ? undefined : Object.fromEntries(gates),
  });
  return [
    { apiVersion, kind: 'InitConfiguration', fields: init ?? {} },
    { apiVersion, kind: 'ClusterConfiguration', fields: cluster ?? {} },
  ];
}

/** What a run must have in common with the one that it goes on with. */
function comparable({ init, cluster, kubelet, proxy }: InitSettings): JsonObject {
  const { bootstrapTokens, nodeRegistration, localAPIEndpoint } = init;
  const { ignorePreflightErrors: _, ...registration } = nodeRegistration;
  return JSON.parse(
    JSON.stringify({ bootstrapTokens, registration, localAPIEndpoint, cluster, kubelet, proxy }),
  ) as JsonObject;
}

function skippedPhases(options: GivenOptions, { init }: InitSettings): readonly string[] {
  return options.list('skip-phases').length > 0 ? options.list('skip-phases') : (init.skipPhases ?? []);
}

/** `only` is the phase that runs by itself. */
async function initContext(invocation: Invocation, only?: string): Promise<InitContext> {
  const options = new GivenOptions(invocation);
  const plain = await runContext('init', { dryRun: false });
  const before = await readProgress(plain.files);
  const settings = initSettings(
    configDocuments(invocation, 'InitConfiguration', initDocuments),
    machineDefaults(before?.secrets.token),
  );
  const { init } = settings;
  // An add-on that init skipped can be installed later with the same file.
  const skipped = only?.startsWith('addon') ? [] : skippedPhases(options, settings);
  const cluster = withSkippedAddOns(settings.cluster, skipped);
  const dryRun = options.flag('dry-run') || init.dryRun === true;
  const context = await runContext('init', {
    dryRun,
    patches: options.text('patches') ?? init.patches?.directory,
  });
  const certificateKey = init.certificateKey ?? before?.secrets.certificateKey ?? newCertificateKey(random);
  const session = new ClusterSession({
    files: context.files,
    clock,
    say,
    dryRun,
    timeoutMs: parseDurationMs(init.timeouts.kubernetesAPICall),
    ...(options.text('kubeconfig') !== undefined && { kubeconfig: options.text('kubeconfig') as string }),
  });
  return {
    ...context,
    settings: { ...settings, cluster },
    node: {
      cluster,
      nodeName: init.nodeRegistration.name,
      endpoint: init.localAPIEndpoint,
      startTimeout: init.timeouts.controlPlaneComponentHealthCheck,
    },
    session,
    resumed: before !== undefined,
    ignoredChecks: ignoredChecks(options.list('ignore-preflight-errors'), init.nodeRegistration.ignorePreflightErrors),
    begin: async () => {
      if (dryRun) return;
      checkSameRun(before, 'init', comparable(settings));
      if (before !== undefined) say('[init] Going on with the init that was ended in the middle');
      const token = init.bootstrapTokens[0]?.token;
      await writeProgress(context.files, {
        command: 'init',
        settings: comparable(settings),
        secrets: { certificateKey, ...(token !== undefined && { token }) },
      });
    },
    kubeconfigDirectory: options.text('kubeconfig-dir') ?? kubeadmPaths.kubernetes,
    uploadCerts: options.flag('upload-certs'),
    certificateKey,
    hides: { token: options.flag('skip-token-print'), certificateKey: options.flag('skip-certificate-key-print') },
  };
}

async function runInit(invocation: Invocation): Promise<void> {
  const context = await initContext(invocation);
  say(`[init] Using Kubernetes version: ${context.settings.cluster.kubernetesVersion}`);
  try {
    await runPhases(initPhases, context, { skip: skippedPhases(new GivenOptions(invocation), context.settings) });
  } finally {
    context.session.close();
  }
  if (context.dryRun) await showDryRun(context);
  else await endProgress(context.files);
}

async function runInitPhase(invocation: Invocation): Promise<void> {
  const { path, rest } = phaseOf(initPhases, invocation.args, 'kubeadm init phase');
  if (rest.length > 0) throw new OptionError(`unknown argument "${rest[0]}" for "kubeadm init phase ${path}"`);
  const context = await initContext(invocation, path);
  try {
    // A phase that is run by itself is no init that a later run continues.
    await runPhases(initPhases, { ...context, begin: () => Promise.resolve() }, { only: [path] });
  } finally {
    context.session.close();
  }
  if (context.dryRun) await showDryRun(context);
}

const flags: readonly OptionName[] = [
  'apiserver-advertise-address',
  'apiserver-bind-port',
  'apiserver-cert-extra-sans',
  'cert-dir',
  'certificate-key',
  'config',
  'control-plane-endpoint',
  'cri-socket',
  'dry-run',
  'feature-gates',
  'ignore-preflight-errors',
  'image-repository',
  'kubernetes-version',
  'node-name',
  'patches',
  'pod-network-cidr',
  'service-cidr',
  'service-dns-domain',
  'skip-certificate-key-print',
  'skip-token-print',
  'timeout',
  'token',
  'token-ttl',
  'upload-certs',
];

export const initCommands: readonly KubeadmCommand[] = [
  {
    words: ['init'],
    prose: 'Makes this machine the first of a cluster.',
    details: `Phases:\n\n${phaseList(initPhases)}`,
    argsMax: 0,
    flags: [...flags, 'skip-phases'],
    run: runInit,
  },
  {
    words: ['init', 'phase'],
    prose: 'Runs one phase of init, or a group of them.',
    details: `Phases:\n\n${phaseList(initPhases)}`,
    usage: 'PHASE [SUBPHASE|all]',
    argsMax: 3,
    flags: [
      ...flags,
      'apiserver-extra-args',
      'controller-manager-extra-args',
      'kubeconfig',
      'kubeconfig-dir',
      'scheduler-extra-args',
    ],
    run: runInitPhase,
  },
];
