/**
 * A candidate waits for the whole duration of a Lease that has another holder, however old its renewal is. So a Lease
 * keeps its holder only if there is evidence that this process is alive. A holder that was alive acquires it again.
 */
import { parseTime } from '../../../api/meta/time.ts';
import { isPodActive } from '../../../api/pod.ts';
import type { Lease } from '../../../generated/types/coordination-v1.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { type PodPlan, startingPods } from './plan-pods.ts';

const componentLeases = /^(kube-node-lease\/|kube-system\/(kube-scheduler|(kube|cloud)-controller-manager)$)/;

/** Leader election libraries use the host name as the identity, or as its beginning. Returns 0 for no match. */
function longestMatch(holder: string, hostNames: readonly string[]): number {
  const matches = hostNames.filter(
    (name) => holder === name || [`${name}_`, `${name}-`].some((start) => holder.startsWith(start)),
  );
  return Math.max(0, ...matches.map((name) => name.length));
}

function podNames({ metadata, spec }: Pod): readonly string[] {
  return [metadata.name, spec.hostname].flatMap((name) => name ?? []);
}

/** Tells what a rollback does to the holders of Leases. */
export class LeaseHolders {
  readonly #lastingNames: readonly string[];
  readonly #endingNames: readonly string[];
  /** A pod in the network of its node has the host name of the node. */
  readonly #sharedNodeNames: readonly string[];
  readonly #nowMs: number;
  constructor(pods: PodPlan, nodes: readonly string[], nowMs: number) {
    const starting = [...startingPods(pods).values()];
    this.#lastingNames = [...nodes, ...[...pods.survivors.values()].filter(isPodActive).flatMap(podNames)];
    this.#endingNames = starting.flatMap(podNames);
    this.#sharedNodeNames = starting.flatMap(({ spec }) => (spec.hostNetwork === true ? (spec.nodeName ?? []) : []));
    this.#nowMs = nowMs;
  }

  #fate({ metadata, spec }: Lease): 'lasts' | 'ends' | 'unknown' {
    const holder = spec?.holderIdentity ?? '';
    const isOfComponent = componentLeases.test(`${metadata.namespace}/${metadata.name}`);
    const ending = longestMatch(holder, [...this.#endingNames, ...(isOfComponent ? [] : this.#sharedNodeNames)]);
    if (longestMatch(holder, this.#lastingNames) > ending) return 'lasts';
    return ending > 0 ? 'ends' : 'unknown';
  }

  /** Whether a component, or a pod that keeps running, holds the Lease. */
  lasts(lease: Lease | undefined): boolean {
    return lease !== undefined && this.#fate(lease) === 'lasts';
  }

  /** A process outside the cluster has outlived the checkpoint if it still renews its Lease. */
  #isStillRenewed({ spec: saved }: Lease, { spec: live }: Lease): boolean {
    if (live === undefined || live.holderIdentity !== saved?.holderIdentity) return false;
    const expiresMs = (parseTime(live.renewTime) ?? 0) + (live.leaseDurationSeconds ?? Infinity) * 1000;
    return live.renewTime !== saved?.renewTime && expiresMs > this.#nowMs;
  }

  restoredLease(saved: Lease, live: Lease | undefined): Lease {
    const { holderIdentity = '', leaseDurationSeconds } = saved.spec ?? {};
    const fate = this.#fate(saved);
    if (holderIdentity === '' || fate === 'lasts') return saved;
    if (fate === 'unknown' && live !== undefined && this.#isStillRenewed(saved, live))
      return { ...saved, spec: live.spec };
    // Without a duration, no candidate waits for it.
    if (fate === 'unknown' && leaseDurationSeconds === undefined) return saved;
    return { ...saved, spec: { ...saved.spec, holderIdentity: '' } };
  }
}
