import { yamlText } from '../../api/yaml/yaml-text.ts';
import type { JsonObject } from '../../base/json.ts';
import { OptionError } from '../../base/options.ts';
import { ClusterSession } from '../cluster/session.ts';
import { parseDurationMs } from '../../base/duration.ts';
import { apiVersion } from '../config/kinds.ts';
import { initSettings, withSkippedAddOns, type InitSettings } from '../config/load.ts';
import type { ConfigDocument } from '../config/read-documents.ts';
import type { InitContext } from '../init/init-context.ts';
import { initPhases, prepareControlPlaneKeys, showDryRun } from '../init/init-phases.ts';
import { checkSameRun, endProgress, readProgress, writeProgress } from '../node/progress.ts';
import { runPhases, runPhasesOverlapping } from '../phases/phase.ts';
import { newCertificateKey } from '../cluster/certificate-copies.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { ignoredChecks } from '../preflight/run-checks.ts';
import type { Invocation } from './invocation.ts';
import { configDocuments, given, GivenOptions } from './config-source.ts';
import type { OptionName } from './options.ts';
import { phaseOf } from './phase-arguments.ts';
import { clock, hostDefaults, printLine, random, runContext } from './environment.ts';

function gateValue(name: string, text: string): boolean {
  if (/^(1|t|T|true|TRUE|True)$/.test(text)) return true;
  if (/^(0|f|F|false|FALSE|False)$/.test(text)) return false;
  throw new OptionError(`invalid value ${text} for feature-gate key: ${name}, use true|false instead`);
}

/** Converts the flags of `init` to configuration documents. */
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

/**
 * Returns the settings that must match when an interrupted run is resumed. No file depends on the tokens, and keys of
 * different algorithms work together.
 */
function comparable({ init, cluster, kubelet, proxy }: InitSettings): JsonObject {
  const { nodeRegistration, localAPIEndpoint } = init;
  const { ignorePreflightErrors: _, ...registration } = nodeRegistration;
  const { encryptionAlgorithm: _algorithm, ...recorded } = cluster;
  return JSON.parse(
    JSON.stringify({ registration, localAPIEndpoint, cluster: recorded, kubelet, proxy }),
  ) as JsonObject;
}

function skippedPhases(options: GivenOptions, { init }: InitSettings): readonly string[] {
  return options.list('skip-phases').length > 0 ? options.list('skip-phases') : (init.skipPhases ?? []);
}

/** `only` is set when a single phase runs. */
async function initContext(invocation: Invocation, only?: string): Promise<InitContext> {
  const options = new GivenOptions(invocation);
  const plain = await runContext('init', { dryRun: false });
  const before = await readProgress(plain.files);
  const settings = initSettings(
    configDocuments(invocation, 'InitConfiguration', initDocuments),
    hostDefaults(before?.secrets.token),
  );
  const { init } = settings;
  // An add-on that init skipped can be installed later with the same file.
  const skipped = only?.startsWith('addon') ? [] : skippedPhases(options, settings);
  const cluster = withSkippedAddOns(settings.cluster, skipped);
  const printsManifest = options.flag('print-manifest');
  const dryRun = options.flag('dry-run') || init.dryRun === true || printsManifest;
  const context = await runContext('init', {
    dryRun,
    patches: options.text('patches') ?? init.patches?.directory,
  });
  const certificateKey = init.certificateKey ?? before?.secrets.certificateKey ?? newCertificateKey(random);
  const session = new ClusterSession({
    files: context.files,
    clock,
    printLine,
    dryRun,
    ...(printsManifest && { show: (object: JsonObject) => process.stdout.write(`---\n${yamlText(object)}`) }),
    timeoutMs: parseDurationMs(init.timeouts.kubernetesAPICall),
    ...(options.text('kubeconfig') !== undefined && { kubeconfig: options.text('kubeconfig') as string }),
  });
  return {
    ...context,
    ...(printsManifest && { printLine: () => undefined }),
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
      if (before !== undefined) printLine('[init] Resuming an interrupted init');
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

export async function runInit(invocation: Invocation): Promise<void> {
  const context = await initContext(invocation);
  printLine(`[init] Using Kubernetes version: ${context.settings.cluster.kubernetesVersion}`);
  await prepareControlPlaneKeys(context);
  // A dry run prints objects and files in the order in which they are written.
  const run = context.dryRun ? runPhases : runPhasesOverlapping;
  try {
    await run(initPhases, context, { skip: skippedPhases(new GivenOptions(invocation), context.settings) });
  } finally {
    context.session.close();
  }
  if (context.dryRun) await showDryRun(context);
  else await endProgress(context.files);
}

export async function runInitPhase(invocation: Invocation): Promise<void> {
  const { path, rest } = phaseOf(initPhases, invocation.args, 'kubeadm init phase');
  if (rest.length > 0) throw new OptionError(`unknown argument "${rest[0]}" for "kubeadm init phase ${path}"`);
  if (new GivenOptions(invocation).flag('print-manifest') && !path.startsWith('addon'))
    throw new OptionError('--print-manifest applies only to "kubeadm init phase addon"');
  const context = await initContext(invocation, path);
  try {
    // A single phase records no progress, so a later init does not try to resume it.
    await runPhases(initPhases, { ...context, isSinglePhase: true, begin: () => Promise.resolve() }, { only: [path] });
  } finally {
    context.session.close();
  }
  if (context.dryRun) await showDryRun(context);
}
