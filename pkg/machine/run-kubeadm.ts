import { socketFlag } from './control-planes.ts';
import { MachineError, type Machine, type MachineDriver } from './machine.ts';
import { renewInTime } from './renew-certificates.ts';
import { sharedDiskFlags } from './shared-disk.ts';
import { apiPort, joinToken, podNetworkCidr } from './topology.ts';

/** What `kubeadm init` needs to know about a new cluster. */
export interface KubeadmOptions {
  readonly driver: MachineDriver;
  /** Runs the control plane in few processes: less memory and a sooner start, but they fail together. */
  readonly allInOne?: boolean;
  /** Phases that `kubeadm init` leaves out. Without addon/node-network, nodes need not be Ready: a pod network comes later. */
  readonly skipPhases?: readonly string[];
  /** The addresses of pods, if not the course's. */
  readonly podNetworkCidr?: string | undefined;
}

/** An advice never begins with the loss of what the cluster holds. */
export const again =
  '"make up" goes on where this ended, and "make down" deletes the cluster, so that the next one is new';

export async function kubeadm(
  machine: Machine,
  args: readonly string[],
  detail?: (text: string) => void,
  wrap: readonly string[] = [],
): Promise<void> {
  const result = await machine.exec([...wrap, 'kubeadm', ...args], detail === undefined ? {} : { onLine: detail });
  if (result.code === 0) return;
  const words = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-8).join('\n');
  throw new MachineError(
    'boot-failed',
    `kubeadm ${args[0]} on ${machine.name} ended with code ${result.code}: ${words}`,
    `${machine.kubeletLog}; ${again}`,
  );
}

export function hasFile(machine: Machine, file: string): Promise<boolean> {
  return machine.readFile(file).then(
    () => true,
    () => false,
  );
}

/** kubeadm keeps it until an init or join is over. */
const progressFile = '/etc/kubernetes/tmp/kubeadm-progress.json';

/** Returns whether the machine had a control plane already. */
export async function initialise(
  control: Machine,
  options: KubeadmOptions,
  detail: (text: string) => void,
): Promise<boolean> {
  if ((await hasFile(control, '/etc/kubernetes/admin.conf')) && !(await hasFile(control, progressFile))) {
    await renewInTime(control);
    return true;
  }
  const { allInOne = false, skipPhases = [] } = options;
  const { sharedAddress } = options.driver;
  await kubeadm(
    control,
    [
      'init',
      `--apiserver-advertise-address=${control.ip}`,
      `--pod-network-cidr=${options.podNetworkCidr ?? podNetworkCidr}`,
      `--token=${joinToken}`,
      '--token-ttl=0',
      '--apiserver-cert-extra-sans=127.0.0.1,localhost',
      `--node-name=${control.name}`,
      ...(sharedAddress === undefined ? [] : [`--control-plane-endpoint=${sharedAddress}:${apiPort}`]),
      ...(allInOne ? ['--feature-gates=AllInOne=true'] : []),
      ...(skipPhases.length === 0 ? [] : [`--skip-phases=${skipPhases.join(',')}`]),
      ...socketFlag(control),
      ...(await sharedDiskFlags(control)),
    ],
    detail,
  );
  return false;
}

export async function join(worker: Machine, endpoint: string, wrap: readonly string[]): Promise<void> {
  if ((await hasFile(worker, '/var/lib/kubelet/config.yaml')) && !(await hasFile(worker, progressFile))) return;
  await kubeadm(
    worker,
    [
      'join',
      endpoint,
      `--token=${joinToken}`,
      '--discovery-token-unsafe-skip-ca-verification',
      `--node-name=${worker.name}`,
      ...socketFlag(worker),
      ...(await sharedDiskFlags(worker)),
    ],
    undefined,
    wrap,
  );
}
