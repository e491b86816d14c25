import { createHash } from 'node:crypto';
import { nginxNamespace, proxyPods, selectsIngressNginx } from '../../../api/ingress-nginx-peer.ts';
import type { Labels } from '../../../api/selectors/label-selector.ts';
import type { NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort } from '../../../generated/types/networking-v1.ts';
import type { IpBlock } from '../../../api/address-ranges.ts';
import { PodGroups, selectorKey } from './pod-groups.ts';
import type { PolicyPod, Protocol } from './policy-pod.ts';

export type Direction = 'ingress' | 'egress';
export const directions: readonly Direction[] = ['ingress', 'egress'];

export type PortMatch =
  | { readonly protocol: Protocol; readonly first: number; readonly last: number }
  /** A named port of the destination pod; a key of `PolicyPlan.portSets`. */
  | { readonly protocol: Protocol; readonly portSet: string };

/** Allows connections whose other end is a peer and whose destination port matches. */
export interface AllowRule {
  /** Absent: any address. `podSets` are keys of `PolicyPlan.podSets`. */
  readonly peers?: { readonly podSets: readonly string[]; readonly blocks: readonly IpBlock[] };
  /** Absent: every port of every protocol. */
  readonly ports?: readonly PortMatch[];
}

/** The effect of a cluster's policies on the pods of one node. */
export interface PolicyPlan {
  /** The addresses of the pods that each selector matches. Rules with equal selectors share a set. */
  readonly podSets: ReadonlyMap<string, readonly string[]>;
  /** For each named port, pairs of a pod address and the port number on that pod. */
  readonly portSets: ReadonlyMap<string, readonly (readonly [address: string, port: number])[]>;
  /** By "DIRECTION NAMESPACE/NAME": the rules of each policy that selects a pod of this node. */
  readonly policies: ReadonlyMap<string, readonly AllowRule[]>;
  /**
   * By address, for each pod of this node: the keys of the policies that select it. A direction without policies is
   * open.
   */
  readonly pods: ReadonlyMap<string, Readonly<Record<Direction, readonly string[]>>>;
}

export interface PolicyInput {
  readonly policies: readonly NetworkPolicy[];
  readonly pods: readonly PolicyPod[];
  /** Labels of each namespace, by name. */
  readonly namespaces: ReadonlyMap<string, Labels>;
  readonly nodeName: string;
  /** Whether the built-in ingress controller stands in for ingress-nginx. */
  readonly servesNginxClass?: boolean;
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/** Directions in which a policy isolates its pods, by the API's defaults when `policyTypes` is absent. */
function directionsOf({ spec }: NetworkPolicy): readonly Direction[] {
  const types = spec.policyTypes ?? (spec.egress === undefined ? ['Ingress'] : ['Ingress', 'Egress']);
  return directions.filter((direction) => types.includes(direction === 'ingress' ? 'Ingress' : 'Egress'));
}

class Planner {
  readonly podSets = new Map<string, readonly string[]>();
  readonly portSets = new Map<string, readonly (readonly [string, number])[]>();
  readonly #input: PolicyInput;
  readonly #groups: PodGroups;
  constructor(input: PolicyInput) {
    this.#input = input;
    this.#groups = new PodGroups(input.pods, input.namespaces);
  }

  /** The pods of this node that the policy selects. */
  subjects({ metadata: { namespace = '' }, spec }: NetworkPolicy): readonly PolicyPod[] {
    return this.#groups.select(namespace, spec.podSelector).filter(({ nodeName }) => nodeName === this.#input.nodeName);
  }

  rules({ metadata: { namespace = '' }, spec }: NetworkPolicy, direction: Direction): readonly AllowRule[] {
    const rows =
      direction === 'ingress'
        ? (spec.ingress ?? []).map(({ from, ports }) => ({ peers: from, ports }))
        : (spec.egress ?? []).map(({ to, ports }) => ({ peers: to, ports }));
    return rows.map(({ peers = [], ports = [] }) => ({
      ...(peers.length > 0 && { peers: this.#peers(namespace, peers) }),
      ...(ports.length > 0 && { ports: ports.map((port) => this.#port(port)) }),
    }));
  }

  #peers(namespace: string, peers: readonly NetworkPolicyPeer[]): NonNullable<AllowRule['peers']> {
    const podSets = new Set<string>();
    const blocks: IpBlock[] = [];
    for (const peer of peers) {
      if (peer.ipBlock !== undefined) {
        blocks.push(peer.ipBlock);
        continue;
      }
      podSets.add(this.#podSet(namespace, peer));
      if (this.#input.servesNginxClass && selectsIngressNginx(peer, this.#input.namespaces.get(nginxNamespace))) {
        podSets.add(this.#podSet(proxyPods.namespace, { podSelector: proxyPods.selector }));
      }
    }
    return { podSets: [...podSets], blocks };
  }

  /** Returns the key of the set. */
  #podSet(namespace: string, { podSelector, namespaceSelector }: NetworkPolicyPeer): string {
    const key = digest(selectorKey(namespace, podSelector, namespaceSelector));
    if (!this.podSets.has(key)) {
      const pods = this.#groups.select(namespace, podSelector, namespaceSelector);
      this.podSets.set(
        key,
        pods.flatMap(({ addresses }) => addresses),
      );
    }
    return key;
  }

  #port({ protocol = 'TCP', port, endPort }: NetworkPolicyPort): PortMatch {
    if (port === undefined) return { protocol, first: 0, last: 65_535 };
    if (typeof port === 'number') return { protocol, first: port, last: endPort ?? port };
    const portSet = `${protocol.toLowerCase()}-${port}`;
    if (!this.portSets.has(portSet))
      this.portSets.set(
        portSet,
        this.#input.pods.flatMap(({ addresses, ports }) =>
          ports
            .filter((row) => row.name === port && row.protocol === protocol)
            .flatMap((row) => addresses.map((address) => [address, row.port] as const)),
        ),
      );
    return { protocol, portSet };
  }
}

/** Computes the effect of a cluster's policies on the pods of one node. Pods without an address are omitted. */
export function planPolicies(input: PolicyInput): PolicyPlan {
  const planner = new Planner(input);
  const policies = new Map<string, readonly AllowRule[]>();
  const selecting: Readonly<Record<Direction, Map<PolicyPod, string[]>>> = { ingress: new Map(), egress: new Map() };
  for (const policy of input.policies) {
    const subjects = planner.subjects(policy);
    if (subjects.length === 0) continue;
    for (const direction of directionsOf(policy)) {
      const key = `${direction} ${policy.metadata.namespace}/${policy.metadata.name}`;
      policies.set(key, planner.rules(policy, direction));
      for (const pod of subjects) {
        const keys = selecting[direction].get(pod);
        if (keys === undefined) selecting[direction].set(pod, [key]);
        else keys.push(key);
      }
    }
  }
  const pods = new Map<string, Readonly<Record<Direction, readonly string[]>>>();
  for (const pod of input.pods)
    if (pod.nodeName === input.nodeName)
      for (const address of pod.addresses)
        pods.set(address, {
          ingress: selecting.ingress.get(pod) ?? [],
          egress: selecting.egress.get(pod) ?? [],
        });
  return { podSets: planner.podSets, portSets: planner.portSets, policies, pods };
}
