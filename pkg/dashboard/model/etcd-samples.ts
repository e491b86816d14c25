import type { StoreMember, StoreView } from '../../base/raft-state.ts';

/** A member as it was when it last answered. */
export interface SampledMember extends StoreMember {
  /** Undefined if it never did. */
  readonly answeredAt: number | undefined;
  readonly isSilent: boolean;
}

/** The members of the store at one moment. */
export interface EtcdSample {
  readonly at: number;
  readonly members: readonly SampledMember[];
}

/** Two a second: a quarter of an hour. The oldest go first. */
const framesMax = 2000;

/** What was heard of the store's members while somebody looked. */
export class EtcdSamples {
  readonly #frames: EtcdSample[] = [];

  add({ at, members }: StoreView): void {
    const before = new Map(this.#frames.at(-1)?.members.map((member) => [member.id, member]));
    this.#frames.push({
      at,
      members: members.map((member) =>
        member.status === undefined
          ? { ...(before.get(member.id) ?? { ...member, answeredAt: undefined }), isSilent: true }
          : { ...member, answeredAt: at, isSilent: false },
      ),
    });
    if (this.#frames.length > framesMax) this.#frames.splice(0, framesMax / 10);
  }

  /** The last one before a time; undefined if nobody looked then. */
  at(time: number): EtcdSample | undefined {
    return this.#frames.findLast((frame) => frame.at <= time);
  }
}
