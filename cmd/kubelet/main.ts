import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { homedir, hostname } from 'node:os';
import path from 'node:path';
import { loadMetricsFormat } from '../../pkg/api/features/metrics-format.ts';
import { quantityToInteger, quantityToMilli } from '../../pkg/api/quantity.ts';
import { SystemClock } from '../../pkg/base/clock.ts';
import { attempt } from '../../pkg/base/errors.ts';
import { aborted } from '../../pkg/base/signals.ts';
import { checkFlags } from '../../pkg/base/flags/check-flags.ts';
import { gitVersionOf } from '../../pkg/base/kubernetes-version.ts';
import { runMain } from '../../pkg/base/main.ts';
import { type Runnable, runServices, type ServiceDependencies } from '../../pkg/base/lifecycle.ts';
import { createLogger } from '../../pkg/base/create-logger.ts';
import type { Logger } from '../../pkg/base/log.ts';
import { OptionError, parseOptions, type Options } from '../../pkg/base/options.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { StepSender } from '../../pkg/client/step-sender.ts';
import { CriClient } from '../../pkg/cri/client/cri-client.ts';
import { EventClient } from '../../pkg/cri/client/event-client.ts';
import { PullClient } from '../../pkg/cri/client/pull-client.ts';
import { SnapshotClient } from '../../pkg/cri/client/snapshot-client.ts';
import type { AuthConfig } from '../../pkg/generated/grpc/cri.ts';
import { cgroupMountPath } from '../../pkg/kubelet/cgroups/limit-files.ts';
import { CgroupTree } from '../../pkg/kubelet/cgroups/cgroup-tree.ts';
import { SystemdUnits } from '../../pkg/kubelet/cgroups/systemd-units.ts';
import { CommandShell } from '../../pkg/kubelet/contracts/command-shell.ts';
import { localNodeDirectory, sharedKernelSettings } from '../../pkg/kubelet/contracts/shared-kernel.ts';
import { readConfigFiles } from '../../pkg/kubelet/settings/config-files.ts';
import type { KubeletSettings } from '../../pkg/kubelet/settings/config.ts';
import { Iptables } from '../../pkg/base/iptables/iptables.ts';
import { CredentialProviders } from '../../pkg/kubelet/images/credential-providers.ts';
import { keyringEntries } from '../../pkg/kubelet/images/docker-config.ts';
import { hostCredentials } from '../../pkg/cluster/images/outbound/host-credentials.ts';
import { HostImages } from '../../pkg/kubelet/images/host-images.ts';
import { nodeCredentials } from '../../pkg/kubelet/images/node-credentials.ts';
import { readProviderConfig } from '../../pkg/kubelet/images/provider-config.ts';
import type { PullingPod } from '../../pkg/kubelet/images/pull-identity.ts';
import type { PullCredential } from '../../pkg/kubelet/images/pull-secrets.ts';
import { ignoresSignal } from '../../pkg/kubelet/host/ignores-signal.ts';
import { hasExited } from '../../pkg/kubelet/host/has-exited.ts';
import { listeningPorts } from '../../pkg/kubelet/host/listening-ports.ts';
import { Kubelet } from '../../pkg/kubelet/kubelet.ts';
import { certificateRotation, certifiedClientConfig } from '../../pkg/kubelet/node/client-certificate.ts';
import {
  availableMemoryBytes,
  blockDeviceName,
  diskUse,
  hasAppArmor,
  hostPressures,
  nodeAddresses,
  nodeArchitecture,
  processIds,
  readHostInfo,
} from '../../pkg/kubelet/host/host-info.ts';
import { externalCloud } from '../../pkg/kubelet/node/external-cloud.ts';
import { assertKernelFlags } from '../../pkg/kubelet/node/kernel-flags.ts';
import { networkCounters } from '../../pkg/kubelet/host/network-counters.ts';
import type { NodeIdentity } from '../../pkg/kubelet/node/node-registration.ts';
import { servingRotation } from '../../pkg/kubelet/node/serving-rotation.ts';
import { numaNodes } from '../../pkg/kubelet/pinning/numa-nodes.ts';
import { hostCpus } from '../../pkg/kubelet/pinning/host-cpus.ts';
import { PacketRules } from '../../pkg/kubelet/node/packet-rules.ts';
import { countOpenFiles } from '../../pkg/kubelet/host/open-files.ts';
import { SystemCgroups } from '../../pkg/kubelet/host/system-cgroups.ts';
import { ProcessGroups, systemPaths } from '../../pkg/kubelet/cgroups/process-groups.ts';
import { readMissingCapabilities } from '../../pkg/cri/client/capabilities.ts';
import { countMappedIds } from '../../pkg/kubelet/pod/unmapped-ids.ts';
import { podDefaults } from '../../pkg/api/kinds/core/pod-defaults.ts';
import { subordinateIds } from '../../pkg/kubelet/runtime/id-ranges.ts';
import { kubeletServices } from '../../pkg/kubelet/kubelet-services.ts';
import { LogindWatch } from '../../pkg/kubelet/shutdown/logind-watch.ts';
import { SignalWatch } from '../../pkg/kubelet/shutdown/signal-watch.ts';
import { SystemMounter } from '../../pkg/kubelet/volumes/mounts.ts';
import type { KubeletDeps } from '../../pkg/kubelet/work/kubelet-deps.ts';
import { nodeLabels } from '../../pkg/kubelet/flags/flag-values.ts';
import { kubeletOptions } from '../../pkg/kubelet/flags/options.ts';
import { settingsWithFlags } from '../../pkg/kubelet/flags/settings.ts';

/** The upstream location, regardless of where the logs themselves are stored. */
const logLinksDir = '/var/log/containers';
/** The ID map of a kernel without user namespaces. */
const allIds = '0 0 4294967295';

type HostDeps = Pick<
  KubeletDeps,
  | 'hostInfo'
  | 'usage'
  | 'cpus'
  | 'numaNodes'
  | 'cgroups'
  | 'cgroupRoot'
  | 'processPaths'
  | 'mappedIds'
  | 'missingCapabilities'
  | 'sendSignal'
  | 'ignoresSignal'
  | 'hasExited'
  | 'listeningPorts'
  | 'subordinateIds'
  | 'mounter'
  | 'appArmor'
>;

function identity(options: Options, config: KubeletSettings): NodeIdentity {
  const host = hostname();
  const name = (options.optional('hostname-override') ?? host).toLowerCase();
  const arch = nodeArchitecture();
  return {
    name,
    hostname: name,
    providerId: config.providerId,
    externalCloud: externalCloud(options.string('cloud-provider'), options.list('node-ip')),
    register: config.registerNode,
    labels: {
      'beta.kubernetes.io/arch': arch,
      'beta.kubernetes.io/os': 'linux',
      'kubernetes.io/arch': arch,
      'kubernetes.io/hostname': name,
      'kubernetes.io/os': 'linux',
      ...nodeLabels(options),
    },
    taints: config.registerWithTaints,
  };
}

/** Returns a function that looks up the node's own credentials for an image. */
function registryCredentials(
  options: Options,
  deps: ServiceDependencies,
): (image: string, pulling: PullingPod) => Promise<readonly PullCredential[]> {
  const [config, binDir] = ['config', 'bin-dir'].map((name) => options.string(`image-credential-provider-${name}`));
  if ((config === '') !== (binDir === ''))
    throw new OptionError(
      '--image-credential-provider-config and --image-credential-provider-bin-dir must be set together',
    );
  const providers = new CredentialProviders(config === '' ? [] : readProviderConfig(config ?? '', binDir ?? ''), deps);
  const directories = [options.string('root-dir'), process.cwd(), path.join(homedir(), '.docker'), '/.docker'];
  const host = new HostImages(deps);
  // If the node runs directly on the host, Docker's configuration can name credential helpers.
  const ofHelpers = async (image: string): Promise<readonly AuthConfig[]> => {
    const [server = ''] = image.split('/');
    const login = await hostCredentials(server, { home: homedir(), env: process.env }, { onlyHelpers: true });
    return keyringEntries(login && { [server]: { ...login } }).map(({ auth }) => auth);
  };
  const nodeWide = (auths: readonly AuthConfig[]): readonly PullCredential[] => auths.map((auth) => ({ auth }));
  return async (image, pulling) => {
    const sources = [
      nodeCredentials(directories, image).then(nodeWide),
      providers.credentials(image, pulling),
      host.credentials(image).then(nodeWide),
      ofHelpers(image).then(nodeWide),
    ];
    return (await Promise.all(sources)).flat();
  };
}

/** Returns the kubelet's dependencies on the real host. */
function thisHost(options: Options, config: KubeletSettings, nodeName: string, logger: Logger): HostDeps {
  const cpus = options.optional('machine-cpus');
  const memory = options.optional('machine-memory');
  const hostInfo = readHostInfo(
    options.string('root-dir'),
    {
      nodeName,
      cpuMilli: cpus === undefined ? undefined : Number(quantityToMilli(cpus)),
      memoryBytes: memory === undefined ? undefined : Number(quantityToInteger(memory)),
    },
    config.features,
  );
  const processPaths = systemPaths(options.string('root-dir'));
  const countIds = (map: string): number =>
    countMappedIds(attempt(() => readFileSync(`/proc/self/${map}`, 'utf8'), 'ENOENT') ?? allIds);
  const systemCgroups = new SystemCgroups(config.containerRuntimeEndpoint);
  return {
    hostInfo,
    usage: {
      availableMemoryBytes,
      diskUse,
      processIds,
      networkCounters,
      pressures: hostPressures,
      deviceName: blockDeviceName,
      openFiles: countOpenFiles,
      systemCgroups: () => systemCgroups.names(),
    },
    cpus: () => hostCpus(),
    numaNodes: () => numaNodes(hostInfo.memoryBytes),
    cgroups: config.cgroupsPerQos ? new CgroupTree({ logger }) : new ProcessGroups(new SystemClock(), processPaths),
    cgroupRoot: cgroupMountPath,
    processPaths: config.cgroupsPerQos ? undefined : processPaths,
    mappedIds: Math.min(countIds('uid_map'), countIds('gid_map')),
    missingCapabilities: readMissingCapabilities(),
    sendSignal: (pid, signal) => {
      process.kill(pid, signal);
    },
    ignoresSignal,
    hasExited,
    listeningPorts,
    subordinateIds,
    mounter: new SystemMounter(),
    appArmor: hasAppArmor(),
  };
}

async function seLinuxLabels({ features }: KubeletSettings): Promise<KubeletDeps['seLinux']> {
  if (!existsSync('/sys/fs/selinux/enforce')) return undefined;
  const { readSeLinuxHost } = await import('../../pkg/kubelet/host/selinux.ts');
  const { SeLinuxLabels } = await import('../../pkg/kubelet/volumes/selinux-labels.ts');
  const host = await readSeLinuxHost();
  return host && new SeLinuxLabels(host, features);
}

function readSettings(options: Options, logger: Logger): KubeletSettings {
  const ofFlags = checkFlags(options);
  const { fields, skipped } = readConfigFiles(options.string('config'), options.string('config-dir'));
  if (skipped.length > 0) logger.warn({ files: skipped }, 'skipped files in --config-dir without the .conf suffix');
  const defaults = existsSync(localNodeDirectory) ? sharedKernelSettings : {};
  const { settings, warnings } = settingsWithFlags(options, { ...defaults, ...fields });
  for (const warning of [...ofFlags, ...warnings]) logger.warn({ warning }, 'configuration');
  return settings;
}

async function run(options: Options, logger: Logger, signal: AbortSignal): Promise<void> {
  const config = readSettings(options, logger);
  // The headers can hold credentials.
  const { staticPodURLHeader: _, ...shown } = config.source;
  if (config.features.atLeast('1.37')) logger.info({ config: JSON.stringify(shown) }, 'Effective KubeletConfiguration');
  if (config.protectKernelDefaults) assertKernelFlags((flag) => readFileSync(`/proc/sys/${flag}`, 'utf8'));
  const metricsFormat = await loadMetricsFormat(config.features);
  const clock = new SystemClock();
  const random = new SystemRandom();
  const rootDir = options.string('root-dir');
  mkdirSync(rootDir, { recursive: true, mode: 0o750 });
  const node = identity(options, config);
  const addresses = nodeAddresses(options.list('node-ip'));
  const kubeconfig = options.string('kubeconfig');
  const certificates = {
    kubeconfig,
    bootstrapKubeconfig: options.string('bootstrap-kubeconfig'),
    certDir: options.string('cert-dir'),
    nodeName: node.name,
    keyAlgorithm: config.clientKeyAlgorithm,
  };
  const deps = { clock, random, logger };
  const hasSystemd = existsSync('/run/systemd/system');
  const cri = new CriClient(config.containerRuntimeEndpoint, { clock });
  const steps = new StepSender(deps);
  const servedNames = {
    certDir: certificates.certDir,
    nodeName: node.name,
    addresses,
    keyAlgorithm: config.serverKeyAlgorithm,
  };
  const isRegistered = (): boolean => kubelet.parts.agent.uid !== '';
  let hasInitialPair = false;
  const kubelet: Kubelet = new Kubelet({
    ...thisHost(options, config, node.name, logger),
    settings: config,
    fastTimers: options.bool('fast-timers'),
    substitutesRoot: options.bool('substitute-root'),
    metricsFormat,
    seLinux: await seLinuxLabels(config),
    identity: node,
    addresses,
    rootDir,
    logLinksDir,
    slices: hasSystemd ? new SystemdUnits(new CommandShell()) : undefined,
    cri,
    snapshots: new SnapshotClient(config.containerRuntimeEndpoint, clock),
    runtimeEvents: new EventClient(config.containerRuntimeEndpoint, clock, cri),
    pulls: new PullClient(config.containerRuntimeEndpoint, clock),
    nodeCredentials: registryCredentials(options, deps),
    hostImages: new HostImages(deps),
    shutdowns: hasSystemd ? new LogindWatch(clock) : new SignalWatch(),
    ...deps,
    steps,
    podDefaults,
    connect:
      kubeconfig === ''
        ? undefined
        : async (abort) => {
            const client = await certifiedClientConfig(
              certificates,
              { rotates: config.rotateCertificates },
              deps,
              abort,
            );
            hasInitialPair = client.hasInitialPair === true;
            const userAgent = `kubelet/${gitVersionOf(config.features.version)} (coxswain)`;
            return connectClient({ ...client, userAgent }, deps);
          },
    alongside: (client): readonly Runnable[] => [
      steps.through(client),
      ...(config.rotateCertificates ? [certificateRotation(client, { ...certificates, hasInitialPair }, deps)] : []),
      ...(config.serverTlsBootstrap && config.tlsCertFile === ''
        ? [servingRotation(client, servedNames, { ...deps, isRegistered })]
        : []),
    ],
  });
  const services = await kubeletServices(kubelet, { certDir: certificates.certDir, ...deps });
  logger.info({ node: node.name, addresses, runtime: config.containerRuntimeEndpoint }, 'starting kubelet');
  const rules = config.makeIptablesChains ? [new PacketRules(new Iptables('default'), deps)] : [];
  await runServices([...rules, ...services, kubelet], signal);
  cri.close();
}

/** `stopAlone` stops the kubelet without ending the other components of its process. */
export async function main(argv: readonly string[], stopAlone?: AbortSignal): Promise<void> {
  const options = parseOptions(kubeletOptions, argv);
  const logger = createLogger('kubelet', options.int('v') >= 4 ? 'debug' : 'info');
  await runMain(logger, async (signal) => {
    await run(options, logger, stopAlone === undefined ? signal : AbortSignal.any([signal, stopAlone]));
    if (stopAlone?.aborted === true) await aborted(signal);
  });
}
