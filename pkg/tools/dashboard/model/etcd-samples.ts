import type { StoreMember, EtcdClusterStatus } from '../../../etcd/status/raft-state.ts';

/** The last reported state of an etcd member. */
export interface SampledMember extends StoreMember {
  /** Undefined if the member has never responded. */
  readonly respondedAt: number | undefined;
  readonly isUnreachable: boolean;
}

/** The etcd members at one point in time. */
export interface EtcdSample {
  readonly at: number;
  readonly members: readonly SampledMember[];
}

/** About 15 minutes at two samples per second. The oldest are dropped first. */
const samplesMax = 2000;

/** The samples that were collected while the etcd view was open. */
export class EtcdSamples {
  readonly #samples: EtcdSample[] = [];

  add({ at, members }: EtcdClusterStatus): void {
    const before = new Map(this.#samples.at(-1)?.members.map((member) => [member.id, member]));
    this.#samples.push({
      at,
      members: members.map((member) =>
        member.status === undefined
          ? { ...(before.get(member.id) ?? { ...member, respondedAt: undefined }), isUnreachable: true }
          : { ...member, respondedAt: at, isUnreachable: false },
      ),
    });
    if (this.#samples.length > samplesMax) this.#samples.splice(0, samplesMax / 10);
  }

  /** Returns the last sample at or before `time`. */
  at(time: number): EtcdSample | undefined {
    return this.#samples.findLast((frame) => frame.at <= time);
  }
}
