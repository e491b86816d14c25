/** What the host asks of the driver in a cluster's container, apart from the operations of the service. */
import type { ClusterNode } from '../../model/contracts/node.ts';
import type { ClusterSpec } from '../../model/settings/cluster-spec.ts';
import type { ShutdownResult } from '../../modes/shutdown/shut-down.ts';
import type { StartedCluster, StartRequest, Versions } from '../backend.ts';
import type { EngineFacts } from './engine.ts';

export type NodeState = Pick<ClusterNode, 'name' | 'hostname' | 'ip' | 'ipv6' | 'isUp' | 'isPaused' | 'notice'>;
export type NodeAction = 'powerOn' | 'powerOff' | 'connect' | 'disconnect';

/** A cluster that has started. */
export interface StartedState extends Versions, Pick<StartedCluster, 'notReady' | 'notice'> {
  readonly nodes: readonly NodeState[];
  readonly kubeconfig: string;
}

/** What a method that boots nodes must know about the engine. */
export type AgentEngine = Pick<EngineFacts, 'reachesHostLoopback'>;

export interface AgentStart extends Pick<StartRequest, 'from' | 'recoversEtcd'>, AgentEngine {
  readonly isReset: boolean;
  /** The settings that a new cluster inherits. */
  readonly spec: ClusterSpec;
  /** The settings that also apply to an existing one. */
  readonly changes: ClusterSpec;
  readonly force: boolean;
}

/** Paths are those in the container. `nodes` and `stop` also go to a running agent of release 3.0.0 or older. */
export interface AgentMethods {
  start(params: AgentStart): Promise<StartedState>;
  upgrade(params: Pick<Versions, 'kubernetesVersion'> & AgentEngine): Promise<void>;
  setLoopbackPorts(params: { readonly ports: readonly number[] }): Promise<void>;
  version(params: object): Promise<Versions>;
  stop(params: { readonly force: boolean }): Promise<ShutdownResult>;
  nodes(params: object): Promise<readonly NodeState[]>;
  node(params: { readonly name: string; readonly action: NodeAction }): Promise<void>;
  pause(params: { readonly name: string; readonly isPaused: boolean }): Promise<void>;
}
