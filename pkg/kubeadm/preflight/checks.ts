import { checkDns1123Subdomain } from '../../api/names.ts';
import type { ApiEndpoint, ClusterConfiguration, JoinConfiguration, NodeRegistration } from '../config/kinds.ts';
import { newEtcdPlan, singleMember, type PlannedMember } from '../control-plane/etcd-plan.ts';
import { components, manifestFile } from '../control-plane/static-pods.ts';
import { explain } from '../config/kubeadm-error.ts';
import { hasSystemd } from '../node/service-manager.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { Check } from './run-checks.ts';

const megabyte = 2 ** 20;
/** Upstream's minimums. This control plane needs less, so they only cause warnings. */
const minCpus = 2;
const minMemoryMb = 1700;
const memoryMinMb = 700;
const kubeletPort = 10250;
const controllerManagerPort = 10257;
const schedulerPort = 10259;
const runtimeWaitMs = 5_000;

const pathName = (path: string): string => path.replaceAll('/', '-');

export const isPrivilegedUser: Check = {
  name: 'IsPrivilegedUser',
  sendRequest: ({ host }) => (host.isRoot ? {} : { errors: ['user is not running as root'] }),
};

function portFree(port: number): Check {
  return {
    name: `Port-${port}`,
    sendRequest: async ({ host }) => ((await host.isPortFree(port)) ? {} : { errors: [`Port ${port} is in use`] }),
  };
}

function fileAvailable(file: string): Check {
  return {
    name: `FileAvailable-${pathName(file)}`,
    sendRequest: ({ files }) => (files.exists(file) ? { errors: [`${file} already exists`] } : {}),
  };
}

function fileExisting(file: string): Check {
  return {
    name: `FileExisting-${pathName(file)}`,
    sendRequest: ({ files }) => (files.exists(file) ? {} : { errors: [`${file} doesn't exist`] }),
  };
}

function directoryAvailable(directory: string): Check {
  return {
    name: `DirAvailable-${pathName(directory)}`,
    sendRequest: ({ files }) =>
      files.isEmptyDirectory(directory).then(
        (isEmpty) => (isEmpty ? {} : { errors: [`${directory} is not empty`] }),
        (err: unknown) => ({ errors: [`unable to check if ${directory} is empty: ${explain(err)}`] }),
      ),
  };
}

/** If `needed` is true, pod networking requires the setting. Otherwise only some pods depend on it. */
function switchedOn(file: string): Check {
  return {
    name: `FileContent-${pathName(file)}`,
    sendRequest: async ({ files }) => {
      const text = await files.readIfExists(file);
      if (text?.trim() === '1') return {};
      const problem = text === undefined ? `${file} does not exist` : `${file} contents are not set to 1`;
      return { errors: [problem] };
    },
  };
}

function commandFound(name: string, needed: boolean): Check {
  return {
    name: `FileExisting-${name}`,
    sendRequest: ({ host }) => {
      if (host.hasCommand(name)) return {};
      const problem = `${name} not found in system path`;
      return needed ? { errors: [problem] } : { warnings: [problem] };
    },
  };
}

function runtimeResponds({ criSocket }: NodeRegistration): Check {
  const path = criSocket.replace(/^unix:\/\//, '');
  return {
    name: 'CRI',
    sendRequest: async ({ host }) => {
      const problem = await host.socketError(path, runtimeWaitMs);
      return problem === undefined
        ? {}
        : {
            errors: [
              `container runtime is not running: no response at ${criSocket} (${problem}); start it ("systemctl start containerd"), or set --cri-socket`,
            ],
          };
    },
  };
}

function hostname({ name }: NodeRegistration): Check {
  return {
    name: 'Hostname',
    sendRequest: async ({ host }) => {
      const errors = checkDns1123Subdomain(name).map((message) => `hostname "${name}" ${message}`);
      const problem = errors.length > 0 ? undefined : await host.lookupError(name);
      return {
        errors,
        warnings:
          problem === undefined ? [] : [`hostname "${name}" could not be reached`, `hostname "${name}": ${problem}`],
      };
    },
  };
}

const kubeletService: Check = {
  name: 'Service-Kubelet',
  sendRequest: async (context) => {
    if (!hasSystemd(context)) return {};
    const { code, stdout } = await context.host.run('systemctl', ['is-enabled', 'kubelet']);
    if (code === 0) return {};
    return {
      warnings: [
        stdout.trim() === 'disabled'
          ? "kubelet service is not enabled, please run 'systemctl enable kubelet.service'"
          : 'kubelet service does not exist',
      ],
    };
  },
};

const swap: Check = {
  name: 'Swap',
  sendRequest: async ({ files }) => {
    const lines = ((await files.readIfExists('/proc/swaps')) ?? '').trim().split('\n');
    return lines.length > 1
      ? {
          warnings: [
            'swap is enabled, so the kubelet on a server fails to start: run "swapoff -a", or set failSwapOn to false',
          ],
        }
      : {};
  },
};

const controlGroups: Check = {
  name: 'SystemVerification',
  sendRequest: async ({ files }) => {
    const unified = await files.readIfExists('/sys/fs/cgroup/cgroup.controllers');
    const rows = ((await files.readIfExists('/proc/cgroups')) ?? '').split('\n').map((line) => line.split('\t'));
    const there =
      unified !== undefined ? unified.trim().split(' ') : rows.filter((row) => row[3] === '1').map((row) => row[0]);
    const missing = ['cpu', 'memory', 'pids'].filter((name) => !there.includes(name));
    if (missing.length === 0) return {};
    // A kubelet in a user namespace can run without them, with cgroupsPerQOS set to false.
    const inUserNamespace = (await files.readIfExists('/proc/self/uid_map'))?.includes('4294967295') === false;
    return { [inUserNamespace ? 'warnings' : 'errors']: [`missing required cgroups: ${missing.join(' ')}`] };
  },
};

function hostSize(): readonly Check[] {
  return [
    {
      name: 'NumCPU',
      sendRequest: ({ host }) =>
        host.cpuCount >= minCpus
          ? {}
          : {
              warnings: [`the number of available CPUs ${host.cpuCount} is less than the required ${minCpus}`],
            },
    },
    {
      name: 'Mem',
      sendRequest: ({ host }) => {
        const memoryMb = Math.floor(host.memoryBytes / megabyte);
        const problem = `the system RAM (${memoryMb} MB) is less than the minimum ${minMemoryMb} MB`;
        return memoryMb >= minMemoryMb ? {} : memoryMb >= memoryMinMb ? { warnings: [problem] } : { errors: [problem] };
      },
    },
  ];
}

function anyNode(registration: NodeRegistration): readonly Check[] {
  return [
    runtimeResponds(registration),
    kubeletService,
    switchedOn('/proc/sys/net/ipv4/ip_forward'),
    swap,
    commandFound('kubelet', true),
    commandFound('mount', true),
    commandFound('ip', false),
    commandFound('iptables', false),
    commandFound('nsenter', false),
    controlGroups,
    hostname(registration),
  ];
}

/** Files left by an interrupted run are not an error when that run is resumed. */
function untouched(
  cluster: ClusterConfiguration,
  { bindPort }: ApiEndpoint,
  members: readonly PlannedMember[],
): readonly Check[] {
  return [
    ...[bindPort, schedulerPort, controllerManagerPort, kubeletPort].map(portFree),
    ...components.map((component) => fileAvailable(manifestFile(component))),
    ...(cluster.etcd.local === undefined
      ? []
      : [
          ...members.flatMap(({ clientPort, peerPort }) => [portFree(clientPort), portFree(peerPort)]),
          directoryAvailable(cluster.etcd.local.dataDir),
        ]),
  ];
}

function externalEtcdFiles({ etcd: { external } }: ClusterConfiguration): readonly Check[] {
  return [external?.caFile, external?.certFile, external?.keyFile]
    .filter((file): file is string => file !== undefined && file !== '')
    .map(fileExisting);
}

export interface ChecksOptions {
  readonly registration: NodeRegistration;
  /** Whether this run resumes an interrupted one. */
  readonly resumed: boolean;
}

export function initChecks(
  cluster: ClusterConfiguration,
  endpoint: ApiEndpoint,
  { registration, resumed }: ChecksOptions,
): readonly Check[] {
  const plan = newEtcdPlan({ cluster, endpoint, nodeName: registration.name });
  return [
    ...hostSize(),
    ...(resumed ? [] : untouched(cluster, endpoint, plan.members)),
    ...externalEtcdFiles(cluster),
    ...anyNode(registration),
  ];
}

export function joinChecks(join: JoinConfiguration, resumed: boolean): readonly Check[] {
  return [
    ...(resumed
      ? []
      : [
          portFree(kubeletPort),
          fileAvailable(kubeadmPaths.kubeletConf),
          fileAvailable(kubeadmPaths.bootstrapKubeletConf),
          ...(join.controlPlane === undefined
            ? [directoryAvailable(kubeadmPaths.manifests), fileAvailable(join.caCertPath)]
            : []),
        ]),
    ...anyNode(join.nodeRegistration),
  ];
}

/** These checks run after the cluster's configuration has been fetched. */
export function joinControlPlaneChecks(
  cluster: ClusterConfiguration,
  endpoint: ApiEndpoint,
  { registration, resumed }: ChecksOptions,
): readonly Check[] {
  const member = singleMember({ cluster, endpoint, nodeName: registration.name });
  return [
    ...hostSize(),
    ...(resumed ? [] : untouched(cluster, endpoint, [member]).filter(({ name }) => name !== `Port-${kubeletPort}`)),
    ...externalEtcdFiles(cluster),
  ];
}
