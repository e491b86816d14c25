import { SeededRandom } from '../../../pkg/base/random.ts';
import { Configuration } from '../../../pkg/etcd/raft/configuration.ts';
import { RaftCore } from '../../../pkg/etcd/raft/core.ts';
import { RaftLog } from '../../../pkg/etcd/raft/log.ts';
import { Simulation, type SimulationOptions } from '../../../pkg/etcd/raft/testing/simulation.ts';
import type { MemberId } from '../../../pkg/etcd/raft/types.ts';

/** Tests the simulation itself: each of these deliberate bugs must violate an invariant within some seeds. */
interface Fault {
  readonly name: string;
  readonly install?: () => void;
  readonly options?: Partial<SimulationOptions>;
  /** Matches the violated invariant. */
  readonly seen: RegExp;
}

const safety =
  /two leaders|lacks entry|committed twice|logs differ|would change|lost\?|would decrease|decreased|stale read/;

const faults: readonly Fault[] = [
  {
    name: 'an entry of an earlier term is committed by count (figure 8)',
    options: { conditions: 'rivals', voters: 5 },
    install: () => {
      jest.spyOn(RaftCore.prototype, 'maybeCommit').mockImplementation(function maybeCommit(this: RaftCore) {
        return this.log.commitTo(this.conf.committedIndex((member) => this.progress.get(member)?.match ?? 0));
      });
    },
    seen: safety,
  },
  {
    name: 'a member votes twice in a term',
    install: () => {
      jest.spyOn(RaftCore.prototype, 'canVoteFor').mockReturnValue(true);
    },
    seen: /two leaders/,
  },
  {
    name: 'a vote is forgotten by a crash',
    options: { fault: 'forgetVote', conditions: 'crashing', raft: { preVote: false } },
    seen: /two leaders/,
  },
  {
    name: 'an entry is committed without a quorum',
    install: () => {
      jest.spyOn(Configuration.prototype, 'committedIndex').mockImplementation(function committedIndex(
        this: Configuration,
        indexOf,
      ) {
        return Math.max(...this.electors.map(indexOf));
      });
    },
    seen: safety,
  },
  {
    name: 'one vote is enough',
    install: () => {
      jest.spyOn(Configuration.prototype, 'voteResult').mockImplementation(function voteResult(
        this: Configuration,
        voteOf,
      ) {
        return this.electors.some((member) => voteOf(member) === true) ? 'won' : 'pending';
      });
    },
    seen: safety,
  },
  {
    name: 'a vote or an acknowledgement is sent before it is on disk',
    options: { fault: 'sendBeforeSync' },
    seen: safety,
  },
  { name: 'the disk loses synced entries', options: { fault: 'loseTail' }, seen: safety },
  {
    name: 'entries are applied before they are on the disk',
    install: () => {
      jest.spyOn(RaftLog.prototype, 'toApply').mockImplementation(function toApply(this: RaftLog, after: number) {
        return after >= this.committed ? [] : this.slice(after + 1, this.committed + 1);
      });
    },
    seen: /before its own disk had it/,
  },
  {
    name: 'votes go to logs that are behind',
    install: () => {
      jest.spyOn(RaftLog.prototype, 'isUpToDate').mockReturnValue(true);
    },
    seen: safety,
  },
  {
    name: 'a joint configuration counts only its incoming half',
    options: { membership: true, conditions: 'moving' },
    install: () => {
      const half = (conf: Configuration, agrees: (member: MemberId) => boolean): boolean =>
        2 * conf.state.voters.filter(agrees).length > conf.state.voters.length;
      jest.spyOn(Configuration.prototype, 'voteResult').mockImplementation(function voteResult(
        this: Configuration,
        voteOf,
      ) {
        return half(this, (member) => voteOf(member) === true) ? 'won' : 'pending';
      });
      jest.spyOn(Configuration.prototype, 'committedIndex').mockImplementation(function committedIndex(
        this: Configuration,
        indexOf,
      ) {
        return this.state.voters.map(indexOf).sort((a, b) => b - a)[Math.floor(this.state.voters.length / 2)] ?? 0;
      });
    },
    seen: safety,
  },
  {
    name: 'a read is served without a round of heartbeats',
    install: () => {
      jest.spyOn(RaftCore.prototype, 'isOwnQuorum', 'get').mockReturnValue(true);
    },
    seen: /stale read/,
  },
  {
    name: 'a read is served before the leader has committed in its term',
    install: () => {
      jest.spyOn(RaftCore.prototype, 'committedInTerm', 'get').mockReturnValue(true);
    },
    seen: /stale read/,
  },
];

describe('the simulation detects that', () => {
  afterEach(() => {
    jest.restoreAllMocks();
  });

  test.each(faults.map((fault) => [fault.name, fault] as const))('%s', (_, fault) => {
    fault.install?.();
    expect(firstFailure(fault)).toMatch(fault.seen);
  });
});

const seedsMax = Number(process.env.SEEDS ?? 1000);

function firstFailure(fault: Fault): string {
  for (let seed = 1; seed <= seedsMax; seed++) {
    const simulation = new Simulation({
      voters: seed % 2 === 0 ? 3 : 5,
      membership: false,
      ...fault.options,
      random: new SeededRandom(seed),
    });
    try {
      for (let i = 0; i < 5000; i++) simulation.step();
    } catch (cause) {
      if (process.env.SEEDS !== undefined)
        process.stdout.write(`${fault.name}: seed ${seed}: ${(cause as Error).message}\n`);
      return (cause as Error).message;
    }
  }
  return 'nothing';
}
