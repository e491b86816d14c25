import { noMember } from '../raft/types.ts';
import { EtcdError } from '../wire/errors.ts';
import type { EtcdServer } from './etcd-server.ts';
import { computeJoinerId, type Member } from '../snapshot/membership.ts';

/** A peer counts as healthy after being connected for this time. */
const healthyAfterMs = 5000;
/** The fraction of the leader's log that a learner must have before it can be promoted. */
const readyFraction = 0.9;

/**
 * Membership changes by operators. With strictReconfigCheck, changes that could cause quorum loss are rejected: when
 * too few members have started, or when members are not connected.
 */
export class ClusterChanges {
  readonly #server: EtcdServer;
  constructor(server: EtcdServer) {
    this.#server = server;
  }

  /** Adds a member and returns it as it is listed until it starts. */
  async add(peerUrls: readonly string[], isLearner: boolean): Promise<Member> {
    const { clock, learnersMax, strictReconfigCheck } = this.#server.options;
    const urls = parsePeerUrls(peerUrls);
    const member: Member = {
      id: computeJoinerId(urls, clock.nowMs()),
      name: '',
      peerUrls: urls,
      clientUrls: [],
      isLearner,
    };
    await this.#server.linearize();
    if (strictReconfigCheck) {
      if (!isLearner && !this.#enoughStartedToAdd()) throw this.#rejection('notEnoughStarted', 'add');
      if (this.#healthy().length < this.#voters().length) throw this.#rejection('unhealthy', 'add');
    }
    await this.#server.proposeMemberChange({ kind: 'add', member, learnersMax });
    return member;
  }

  async remove(id: bigint): Promise<void> {
    await this.#server.linearize();
    const { membership } = this.#server.state;
    if (this.#server.options.strictReconfigCheck && membership.get(id)?.isLearner === false) this.#checkRemoval(id);
    await this.#server.proposeMemberChange({ kind: 'remove', id });
  }

  async update(id: bigint, peerUrls: readonly string[]): Promise<void> {
    const urls = parsePeerUrls(peerUrls);
    await this.#server.linearize();
    await this.#server.proposeMemberChange({ kind: 'update', id, peerUrls: urls });
  }

  /**
   * Promotes a learner to a voter. Only the leader knows the learner's progress; on other members this rejects with
   * notLeader.
   */
  async promote(id: bigint): Promise<void> {
    if (!this.#server.isLeader) throw new EtcdError(this.#server.status.leader === noMember ? 'noLeader' : 'notLeader');
    await this.#server.linearize();
    const progress = this.#server.node.raft.describeProgress();
    const learner = progress.find((one) => one.member === id);
    if (learner === undefined) throw new EtcdError('memberNotFound');
    const own = progress.find((one) => one.member === this.#server.memberId);
    if (learner.match < (own?.match ?? this.#server.status.lastIndex) * readyFraction)
      throw this.#rejection('learnerNotReady', 'promote');
    const started =
      this.#voters().filter(isStarted).length + (this.#server.state.membership.get(id)?.name === '' ? 0 : 1);
    if (this.#server.options.strictReconfigCheck && started < quorumOf(this.#voters().length + 1))
      throw this.#rejection('notEnoughStarted', 'promote');
    await this.#server.proposeMemberChange({ kind: 'promote', id });
  }

  #voters(): Member[] {
    return this.#server.state.membership.voters();
  }
  /** Returns this member and the voters that have been connected to it for a while. */
  #healthy(): Member[] {
    const { clock, transport } = this.#server.options;
    const latestMs = clock.monotonicMs() - healthyAfterMs;
    return this.#voters().filter(
      ({ id }) => id === this.#server.memberId || (transport.connectedSinceMs(id) ?? Infinity) < latestMs,
    );
  }
  #enoughStartedToAdd(): boolean {
    const voters = this.#voters();
    const started = voters.filter(isStarted).length;
    // A cluster of one member must be able to grow.
    return (started === 1 && voters.length === 1) || started >= quorumOf(voters.length + 1);
  }
  #checkRemoval(id: bigint): void {
    const rest = this.#voters().filter((member) => member.id !== id);
    if (rest.filter(isStarted).length < quorumOf(rest.length)) throw this.#rejection('notEnoughStarted', 'remove');
    // Removing a disconnected member does not reduce the healthy ones.
    if (id !== this.#server.memberId && this.#server.options.transport.connectedSinceMs(id) === undefined) return;
    if (this.#healthy().length - 1 < quorumOf(rest.length)) throw this.#rejection('unhealthy', 'remove');
  }
  #rejection(code: 'notEnoughStarted' | 'unhealthy' | 'learnerNotReady', change: string): EtcdError {
    const voters = this.#voters();
    const healthy = new Set(this.#healthy().map((member) => member.id));
    const rows = voters.map(
      (member) =>
        `${member.id.toString(16)}${isStarted(member) ? '' : ' not started'}${healthy.has(member.id) ? '' : ` not connected for ${healthyAfterMs / 1000} s`}`,
    );
    this.#server.options.logger.warn({ change, voters: rows }, 'rejected membership change');
    return new EtcdError(code);
  }
}

function isStarted(member: Member): boolean {
  return member.name !== '';
}

function quorumOf(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** Validates peer URLs and sorts them, as etcd does. Throws memberBadUrls. */
function parsePeerUrls(peerUrls: readonly string[]): string[] {
  const urls = peerUrls.map((text) => (URL.canParse(text) ? { text, url: new URL(text) } : undefined));
  if (urls.length === 0) throw new EtcdError('memberBadUrls');
  return urls
    .map((one) => {
      const isValid =
        one !== undefined &&
        /^https?:$/.test(one.url.protocol) &&
        /:\d+$/.test(one.text.replace(/\/$/, '')) &&
        one.url.pathname === '/' &&
        one.url.search === '';
      if (!isValid) throw new EtcdError('memberBadUrls');
      return one.text.replace(/\/$/, '');
    })
    .sort();
}
