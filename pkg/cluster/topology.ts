/** The course's three machines and its address ranges. */
export interface NodeSpec {
  readonly name: string;
  readonly ip: string;
  readonly role: 'control-plane' | 'worker';
}

export const defaultNodeSpecs: readonly NodeSpec[] = [
  { name: 'm-k8s', ip: '192.168.1.10', role: 'control-plane' },
  { name: 'w1-k8s', ip: '192.168.1.101', role: 'worker' },
  { name: 'w2-k8s', ip: '192.168.1.102', role: 'worker' },
];

/** Control-plane machines are called m-k8s, m2-k8s, m3-k8s. */
export function isControlPlane({ name }: { readonly name: string }): boolean {
  return /^m\d*-/.test(name);
}

/** The course's machines, with more of either kind. Addresses from .11 on are left to load balancers. */
export function nodeSpecsOf(controlPlanes: number, workers: number): readonly NodeSpec[] {
  const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);
  return [
    ...numbers(controlPlanes).map(
      (n): NodeSpec => ({ name: `m${n === 1 ? '' : n}-k8s`, ip: `192.168.1.${10 * n}`, role: 'control-plane' }),
    ),
    ...numbers(workers).map((n): NodeSpec => ({ name: `w${n}-k8s`, ip: `192.168.1.${100 + n}`, role: 'worker' })),
  ];
}

/** Moves between the machines of a control plane that has several. */
export const sharedAddress = '192.168.1.100';

export const podNetworkCidr = '172.16.0.0/16';
/** Addresses on the machines' network that no machine has, for load balancers. */
export const balancerPool = (nodeIp: string): string =>
  `${nodeIp.replace(/\d+$/, '')}200-${nodeIp.replace(/\d+$/, '')}250`;
export const apiPort = 6443;
/** As in the course: fixed and without an end, so that a worker can join by a command known beforehand. */
export const joinToken = '123456.1234567890123456';
export const pauseImage = 'registry.k8s.io/pause:3.10.1';
/** One node of a cluster as a Docker image; built on this machine. */
export const nodeImage = 'coxswain/node:1.36.0';
