import { must } from '../../../../pkg/base/assert.ts';
import { Configuration } from '../../../../pkg/etcd/raft/configuration.ts';
import { RaftCore } from '../../../../pkg/etcd/raft/core.ts';
import { RaftLog } from '../../../../pkg/etcd/raft/log.ts';
import type { RunningClock } from '../../../../pkg/etcd/running-clock.ts';
import { RaftNode } from '../../../../pkg/etcd/server/raft-node.ts';
import { patch, tamper, type Bug } from './bug.ts';

export const raftBugs: readonly Bug[] = [
  {
    name: 'steps down as soon as followers without processor time are late',
    rules: ['leader-stays'],
    seedsMax: 40,
    faults: ['starve'],
    install: () =>
      patch(
        RaftCore.prototype,
        'checkQuorumActive',
        (original) =>
          function () {
            const active = original.call(this);
            if (!active) this.failedQuorumChecks = Infinity;
            return active;
          },
      ),
  },
  {
    name: 'replays the ticks that it missed without processor time',
    rules: ['leader-stays'],
    seedsMax: 60,
    faults: ['starve'],
    install: () =>
      tamper({
        server: ({ node, options }) => {
          const clock = options.clock as RunningClock;
          const tick = node.raft.tick.bind(node.raft);
          const idle = node.raft.idle.bind(node.raft);
          let { lostMs } = clock;
          const replay = (): void => {
            for (; lostMs < clock.lostMs; lostMs += options.tickMs) tick();
          };
          node.raft.tick = () => {
            replay();
            tick();
          };
          node.raft.idle = (ticks) => {
            replay();
            idle(Math.min(ticks, node.raft.idleTicks));
          };
        },
      }),
  },
  {
    name: 'votes twice in a term',
    rules: ['one-vote', 'election-safety', 'promise-durable'],
    seedsMax: 60,
    faults: ['transferLeader', 'loseMessages'],
    install: () => patch(RaftCore.prototype, 'canVoteFor', () => () => true),
  },
  {
    name: 'forgets its vote when it restarts',
    rules: ['promise-kept', 'one-vote'],
    seedsMax: 20,
    install: () =>
      tamper({
        restored: (disk) => ({
          ...disk,
          restored: { ...disk.restored, hardState: { ...disk.restored.hardState, vote: 0n } },
        }),
      }),
  },
  {
    name: 'forgets its term when it restarts',
    rules: ['promise-kept', 'one-vote', 'no-crash'],
    seedsMax: 20,
    install: () =>
      tamper({
        restored: (disk) => ({
          ...disk,
          restored: {
            ...disk.restored,
            hardState: { ...disk.restored.hardState, term: Math.max(1, disk.restored.hardState.term - 1), vote: 0n },
          },
        }),
      }),
  },
  {
    name: 'commits without a quorum',
    rules: ['commit-quorum', 'committed-stays', 'leader-completeness'],
    seedsMax: 10,
    install: () =>
      patch(
        Configuration.prototype,
        'committedIndex',
        () =>
          function (indexOf) {
            return Math.max(...this.electors.map(indexOf));
          },
      ),
  },
  {
    name: 'commits entries of an earlier term by counting',
    rules: ['commit-own-term', 'committed-stays', 'leader-completeness'],
    seedsMax: 80,
    faults: ['slowDisk', 'kill'],
    install: () =>
      patch(
        RaftCore.prototype,
        'maybeCommit',
        () =>
          function () {
            const index = this.conf.committedIndex((member) => this.progress.get(member)?.match ?? 0);
            return index > this.log.committed && this.log.commitTo(index);
          },
      ),
  },
  {
    name: 'elects a candidate whose log is behind',
    rules: ['leader-completeness', 'committed-stays', 'no-crash'],
    seedsMax: 60,
    install: () => patch(RaftLog.prototype, 'isUpToDate', () => () => true),
  },
  {
    name: 'applies before the entry is on its disk',
    rules: ['apply-durable'],
    seedsMax: 10,
    install: () =>
      patch(
        RaftLog.prototype,
        'toApply',
        () =>
          function (after, bytesMax) {
            return after >= this.committed ? [] : this.slice(after + 1, this.committed + 1, bytesMax);
          },
      ),
  },
  {
    name: 'counts a learner in the quorum',
    rules: ['commit-quorum'],
    seedsMax: 40,
    faults: ['addMember', 'slowDisk', 'pause', 'blockIncoming'],
    install: () =>
      patch(
        Configuration.prototype,
        'committedIndex',
        () =>
          function (indexOf) {
            const sorted = this.members.map(indexOf).sort((a, b) => b - a);
            return sorted[Math.floor(this.electors.length / 2)] ?? 0;
          },
      ),
  },
  {
    name: 'installs a snapshot without dropping its log',
    rules: ['no-crash', 'log-matching', 'apply-durable', 'converges', 'committed-stays', 'applied-in-order'],
    seedsMax: 40,
    faults: ['blockIncoming', 'pause', 'transferLeader'],
    install: () =>
      patch(
        RaftLog.prototype,
        'restore',
        () =>
          function (mark) {
            // Keeps the old log and pads it up to the snapshot.
            while (this.lastIndex < mark.index)
              this.append({ term: mark.term, index: this.lastIndex + 1, type: 'normal', data: Buffer.alloc(0) });
            this.commitTo(mark.index);
            this.stableTo(mark.index, must(this.term(mark.index), 'the entry at the snapshot'));
          },
      ),
  },
  {
    name: 'applies its backlog after a snapshot that includes it',
    rules: ['no-crash', 'applied-in-order'],
    seedsMax: 150,
    faults: ['fallBehind'],
    install: () =>
      tamper({
        // The member does not notice that Raft has moved on to the snapshot.
        server: ({ node }) => Object.defineProperty(node.raft, 'appliedIndex', { value: 0 }),
      }),
  },
  {
    name: 'proposes a request a second time',
    rules: ['proposed-once'],
    seedsMax: 10,
    install: () => {
      let count = 0;
      return patch(
        RaftNode.prototype,
        'propose',
        (original) =>
          function (data, type) {
            if (++count % 20 === 0) original.call(this, data, type);
            return original.call(this, data, type);
          },
      );
    },
  },
];
