import { checkDns1123Subdomain } from '../../api/names.ts';
import type { ApiEndpoint, ClusterConfiguration, JoinConfiguration, NodeRegistration } from '../config/kinds.ts';
import { newEtcdPlan, singleMember, type PlannedMember } from '../control-plane/etcd-plan.ts';
import { components, manifestFile } from '../control-plane/static-pods.ts';
import { explain } from '../config/kubeadm-error.ts';
import { hasSystemd } from '../node/service-manager.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { Check } from './run-checks.ts';

const megabyte = 2 ** 20;
/** Below these upstream's control plane does not run well. This one does with less, so that these are warnings. */
const processorsWanted = 2;
const memoryWantedMb = 1700;
const memoryMinMb = 700;
const kubeletPort = 10250;
const controllerManagerPort = 10257;
const schedulerPort = 10259;
const runtimeWaitMs = 5_000;

const pathName = (path: string): string => path.replaceAll('/', '-');

export const isPrivilegedUser: Check = {
  name: 'IsPrivilegedUser',
  ask: ({ host }) => (host.isRoot ? {} : { errors: ['user is not running as root'] }),
};

function portFree(port: number): Check {
  return {
    name: `Port-${port}`,
    ask: async ({ host }) => ((await host.isPortFree(port)) ? {} : { errors: [`Port ${port} is in use`] }),
  };
}

function fileAvailable(file: string): Check {
  return {
    name: `FileAvailable-${pathName(file)}`,
    ask: ({ files }) => (files.exists(file) ? { errors: [`${file} already exists`] } : {}),
  };
}

function fileExisting(file: string): Check {
  return {
    name: `FileExisting-${pathName(file)}`,
    ask: ({ files }) => (files.exists(file) ? {} : { errors: [`${file} doesn't exist`] }),
  };
}

function directoryAvailable(directory: string): Check {
  return {
    name: `DirAvailable-${pathName(directory)}`,
    ask: ({ files }) =>
      files.isEmptyDirectory(directory).then(
        (isEmpty) => (isEmpty ? {} : { errors: [`${directory} is not empty`] }),
        (err: unknown) => ({ errors: [`unable to check if ${directory} is empty: ${explain(err)}`] }),
      ),
  };
}

/** `needed`: without it pods would have no network; otherwise only some of them would miss something. */
function switchedOn(file: string, needed: boolean): Check {
  return {
    name: `FileContent-${pathName(file)}`,
    ask: async ({ files }) => {
      const text = await files.readIfThere(file);
      if (text?.trim() === '1') return {};
      const fault = text === undefined ? `${file} does not exist` : `${file} contents are not set to 1`;
      return needed ? { errors: [fault] } : { warnings: [fault] };
    },
  };
}

function programFound(name: string, needed: boolean): Check {
  return {
    name: `FileExisting-${name}`,
    ask: ({ host }) => {
      if (host.hasProgram(name)) return {};
      const fault = `${name} not found in system path`;
      return needed ? { errors: [fault] } : { warnings: [fault] };
    },
  };
}

function runtimeAnswers({ criSocket }: NodeRegistration): Check {
  const path = criSocket.replace(/^unix:\/\//, '');
  return {
    name: 'CRI',
    ask: async ({ host }) => {
      const fault = await host.socketFault(path, runtimeWaitMs);
      return fault === undefined
        ? {}
        : {
            errors: [
              `container runtime is not running: no answer at ${criSocket} (${fault}); start it ("systemctl start containerd"), or name its socket with --cri-socket`,
            ],
          };
    },
  };
}

function hostname({ name }: NodeRegistration): Check {
  return {
    name: 'Hostname',
    ask: async ({ host }) => {
      const errors = checkDns1123Subdomain(name).map((message) => `hostname "${name}" ${message}`);
      const fault = errors.length > 0 ? undefined : await host.lookupFault(name);
      return {
        errors,
        warnings:
          fault === undefined ? [] : [`hostname "${name}" could not be reached`, `hostname "${name}": ${fault}`],
      };
    },
  };
}

const kubeletService: Check = {
  name: 'Service-Kubelet',
  ask: async (context) => {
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
  ask: async ({ files }) => {
    const lines = ((await files.readIfThere('/proc/swaps')) ?? '').trim().split('\n');
    return lines.length > 1
      ? { warnings: ['swap is on: pods may become slow before they are evicted; "swapoff -a" turns it off'] }
      : {};
  },
};

const controlGroups: Check = {
  name: 'SystemVerification',
  ask: async ({ files }) => {
    const unified = await files.readIfThere('/sys/fs/cgroup/cgroup.controllers');
    const rows = ((await files.readIfThere('/proc/cgroups')) ?? '').split('\n').map((line) => line.split('\t'));
    const there =
      unified !== undefined ? unified.trim().split(' ') : rows.filter((row) => row[3] === '1').map((row) => row[0]);
    const missing = ['cpu', 'memory', 'pids'].filter((name) => !there.includes(name));
    if (missing.length === 0) return {};
    // A kubelet in a user namespace can run without them, with cgroupsPerQOS set to false.
    const inUserNamespace = (await files.readIfThere('/proc/self/uid_map'))?.includes('4294967295') === false;
    return { [inUserNamespace ? 'warnings' : 'errors']: [`missing required cgroups: ${missing.join(' ')}`] };
  },
};

function machineSize(): readonly Check[] {
  return [
    {
      name: 'NumCPU',
      ask: ({ host }) =>
        host.processors >= processorsWanted
          ? {}
          : {
              warnings: [
                `the number of available CPUs ${host.processors} is less than the required ${processorsWanted}`,
              ],
            },
    },
    {
      name: 'Mem',
      ask: ({ host }) => {
        const memoryMb = Math.floor(host.memoryBytes / megabyte);
        const fault = `the system RAM (${memoryMb} MB) is less than the minimum ${memoryWantedMb} MB`;
        return memoryMb >= memoryWantedMb ? {} : memoryMb >= memoryMinMb ? { warnings: [fault] } : { errors: [fault] };
      },
    },
  ];
}

function anyNode(registration: NodeRegistration): readonly Check[] {
  return [
    runtimeAnswers(registration),
    kubeletService,
    switchedOn('/proc/sys/net/ipv4/ip_forward', true),
    switchedOn('/proc/sys/net/bridge/bridge-nf-call-iptables', false),
    swap,
    programFound('kubelet', true),
    programFound('mount', true),
    programFound('ip', false),
    programFound('iptables', false),
    programFound('nsenter', false),
    controlGroups,
    hostname(registration),
  ];
}

/** What an interrupted run leaves behind is no fault when the run is continued. */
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
  /** A run that was ended in the middle goes on. */
  readonly resumed: boolean;
}

export function initChecks(
  cluster: ClusterConfiguration,
  endpoint: ApiEndpoint,
  { registration, resumed }: ChecksOptions,
): readonly Check[] {
  const plan = newEtcdPlan({ cluster, endpoint, nodeName: registration.name });
  return [
    ...machineSize(),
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

/** Asked once the cluster's configuration is known. */
export function joinControlPlaneChecks(
  cluster: ClusterConfiguration,
  endpoint: ApiEndpoint,
  { registration, resumed }: ChecksOptions,
): readonly Check[] {
  const member = singleMember({ cluster, endpoint, nodeName: registration.name });
  return [
    ...machineSize(),
    ...(resumed ? [] : untouched(cluster, endpoint, [member]).filter(({ name }) => name !== `Port-${kubeletPort}`)),
    ...externalEtcdFiles(cluster),
  ];
}
