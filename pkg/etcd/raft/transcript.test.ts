import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { Raft } from './raft.ts';
import { changeOf } from './testing/change-text.ts';
import {
  plainConf,
  type ConfState,
  type Entry,
  type HardState,
  type MemberId,
  type Message,
  type Persist,
  type RaftOptions,
  type SnapshotMark,
} from './types.ts';

/**
 * Golden transcripts: testdata/*.txt. Each file begins with a paragraph that states what it proves, followed by blocks
 * of
 *
 *   command
 *   ----
 *   output
 *
 * `UPDATE=1 npx jest pkg/etcd/raft/transcript` writes the present output; review the diff before committing it.
 */
const directory = path.join(__dirname, 'testdata');
const electionTicks = 4;

/** The state that survives a crash. */
interface Disk {
  hardState: HardState;
  snapshot: SnapshotMark;
  entries: readonly Entry[];
}

interface Member {
  raft: Raft;
  persist: Persist | undefined;
  readonly disk: Disk;
}

type Options = Omit<RaftOptions, 'id' | 'randomInt'>;

class Cluster {
  readonly #members = new Map<MemberId, Member>();
  /** Links "from-to" that lose all messages, and links that delay them. */
  readonly #cut = new Set<string>();
  readonly #slow = new Set<string>();
  #wire: Message[] = [];
  #conf: ConfState = plainConf([]);
  #out: string[] = [];
  #options: Options = {
    electionTicks,
    heartbeatTicks: 1,
    messageBytesMax: 32,
    inflightMessagesMax: 2,
    inflightBytesMax: 1000,
    uncommittedBytesMax: 64,
    preVote: true,
    checkQuorum: true,
  };

  run(command: string): string {
    this.#out = [];
    const quietly = command.startsWith('quietly ');
    const [verb = '', ...args] = (quietly ? command.slice('quietly '.length) : command).split(' ');
    const work = this.#commands[verb];
    if (work === undefined) throw new Error(`unknown command ${verb}`);
    work(args);
    return this.#out.length === 0 || quietly ? 'ok' : this.#out.join('\n');
  }
  readonly #commands: Readonly<Record<string, (args: readonly string[]) => void>> = {
    options: (args) => {
      this.#options = {
        ...this.#options,
        ...Object.fromEntries(
          args.map((arg) => arg.split('=')).map(([name = '', value = '']) => [name, JSON.parse(value) as unknown]),
        ),
      };
    },
    members: (args) => this.#create(args),
    add: ([id]) => this.#add(BigInt(id ?? 0)),
    campaign: ([id]) => {
      for (let i = 0; i < 2 * electionTicks && this.#raft(id).status().role === 'follower'; i++) this.#raft(id).tick();
    },
    hasten: ([id, ticks]) => this.#raft(id).hastenElection(Number(ticks)),
    tick: ([id, times]) => {
      for (let i = 0; i < Number(times ?? 1); i++) this.#raft(id).tick();
    },
    propose: ([id, data]) => this.#report(this.#raft(id).propose(Buffer.from(data ?? ''))),
    change: ([id, ...words]) =>
      this.#report(this.#raft(id).propose(Buffer.from(words[0] === 'leave' ? '' : words.join(' ')), 'confChange')),
    read: ([id, context]) => this.#report(this.#raft(id).readIndex(context ?? '')),
    transfer: ([id, to]) => this.#report(this.#raft(id).transferLeader(BigInt(to ?? 0))),
    compact: ([id, index]) => this.#raft(id).compact(Number(index)),
    report: ([id, member, end]) => this.#raft(id).reportSnapshot(BigInt(member ?? 0), end === 'arrived'),
    gone: ([id, member]) =>
      this.#report(this.#raft(id).reportGone(BigInt(member ?? 0)) ? 'follows nobody now' : 'changes nothing'),
    unreachable: ([id, member]) => this.#raft(id).reportUnreachable(BigInt(member ?? 0)),
    crash: ([id]) => this.#crash(BigInt(id ?? 0)),
    'crash-without-commit': ([id]) => {
      const { disk } = this.#of(BigInt(id ?? 0));
      disk.hardState = { ...disk.hardState, commit: 0 };
      this.#crash(BigInt(id ?? 0));
    },
    cut: ([id]) => {
      for (const other of this.#members.keys()) this.#cut.add(`${id}-${other}`).add(`${other}-${id}`);
    },
    'cut-link': ([from, to]) => {
      this.#cut.add(`${from}-${to}`);
    },
    'slow-link': ([from, to]) => {
      this.#slow.add(`${from}-${to}`);
    },
    heal: () => {
      this.#cut.clear();
      this.#slow.clear();
    },
    turn: ([id]) => this.#turn(BigInt(id ?? 0), true),
    'turn-without-sync': ([id]) => this.#turn(BigInt(id ?? 0), false),
    sync: ([id]) => this.#sync(BigInt(id ?? 0)),
    deliver: () => this.#deliver(),
    stabilize: () => this.#stabilize(),
    status: () => this.#status(),
    progress: ([id]) => this.#progress(id),
  };
  #report(line: string): void {
    this.#out.push(line);
  }
  #of(id: MemberId): Member {
    const member = this.#members.get(id);
    if (member === undefined) throw new Error(`no member ${id}`);
    return member;
  }
  #raft(id: string | undefined): Raft {
    return this.#of(BigInt(id ?? 0)).raft;
  }
  /** members 1 2 3 learners 4 */
  #create(args: readonly string[]): void {
    const at = args.indexOf('learners');
    const voters = (at < 0 ? args : args.slice(0, at)).map(BigInt);
    const learners = at < 0 ? [] : args.slice(at + 1).map(BigInt);
    this.#conf = plainConf(voters, learners);
    for (const id of [...voters, ...learners]) this.#add(id);
  }
  #add(id: MemberId): void {
    const disk: Disk = {
      hardState: { term: 0, vote: 0n, commit: 0 },
      snapshot: { index: 0, term: 0, conf: this.#conf },
      entries: [],
    };
    this.#members.set(id, { raft: this.#boot(id, disk), persist: undefined, disk });
  }
  #boot(id: MemberId, disk: Disk): Raft {
    return new Raft({ ...this.#options, id, randomInt: (low) => low + Number(id) - 1 }, { ...disk });
  }
  #crash(id: MemberId): void {
    const member = this.#of(id);
    member.persist = undefined;
    member.raft = this.#boot(id, member.disk);
  }
  #turn(id: MemberId, withSync: boolean): void {
    const member = this.#of(id);
    const ready = member.raft.ready();
    this.#send(ready.messages);
    for (const read of ready.readStates) this.#report(`${id} may read ${read.context} at ${read.index}`);
    if (ready.persist !== undefined) this.#write(id, member, ready.persist);
    for (const entry of ready.committed) this.#apply(id, member, entry);
    if (withSync) this.#sync(id);
  }
  #write(id: MemberId, member: Member, persist: Persist): void {
    member.persist = persist;
    const { hardState, entries, snapshot } = persist;
    const parts = [
      snapshot === undefined ? '' : ` snapshot ${snapshot.index}/${snapshot.term}`,
      entries.length === 0 ? '' : ` entries ${entries.map(describeEntry).join(' ')}`,
      hardState === undefined ? '' : ` term ${hardState.term} vote ${hardState.vote} commit ${hardState.commit}`,
    ];
    if (parts.some((part) => part !== '')) this.#report(`${id} writes${parts.join('')}`);
  }
  #apply(id: MemberId, member: Member, entry: Entry): void {
    this.#report(`${id} applies ${describeEntry(entry)}`);
    if (entry.type === 'confChange') {
      const change = changeOf(entry.data.toString());
      const rejection = member.raft.checkConfChange(change);
      this.#report(
        `${id} ${rejection === undefined ? `now has ${describeConf(member.raft.applyConfChange(change))}` : `refuses the change: ${rejection}`}`,
      );
    }
    member.raft.applied(entry.index);
  }
  #sync(id: MemberId): void {
    const member = this.#of(id);
    const { persist, disk } = member;
    if (persist === undefined) return;
    member.persist = undefined;
    if (persist.snapshot !== undefined) disk.snapshot = persist.snapshot;
    const first = persist.entries[0]?.index ?? Infinity;
    disk.entries = [
      ...disk.entries.filter((entry) => entry.index < first && entry.index > disk.snapshot.index),
      ...persist.entries,
    ];
    disk.hardState = persist.hardState ?? disk.hardState;
    this.#send(member.raft.persisted(persist));
  }
  #send(messages: readonly Message[]): void {
    for (const message of messages) {
      this.#report(describeMessage(message));
      this.#wire.push(message);
    }
  }
  #deliver(): void {
    const wire = this.#wire;
    this.#wire = wire.filter((message) => this.#slow.has(`${message.from}-${message.to}`));
    for (const message of wire) {
      const link = `${message.from}-${message.to}`;
      if (this.#slow.has(link)) continue;
      if (this.#cut.has(link)) this.#report(`lost: ${describeMessage(message)}`);
      else this.#members.get(message.to)?.raft.step(message);
    }
  }
  #stabilize(): void {
    for (let round = 0; round < 50; round++) {
      const busy = [...this.#members].filter(([, member]) => member.raft.hasReady());
      if (busy.length === 0 && this.#wire.every((message) => this.#slow.has(`${message.from}-${message.to}`))) return;
      for (const [id] of busy) this.#turn(id, true);
      this.#deliver();
    }
    this.#report('does not settle');
  }
  #status(): void {
    for (const [id, { raft }] of this.#members) {
      const { role, term, leader, commit, applied, firstIndex, lastIndex } = raft.status();
      this.#report(
        `${id} ${role} term ${term} leader ${leader} commit ${commit} applied ${applied} log ${firstIndex}..${lastIndex}`,
      );
    }
  }
  #progress(id: string | undefined): void {
    for (const one of this.#raft(id).describeProgress()) {
      this.#report(
        `${one.member} ${one.isLearner ? 'learner ' : ''}${one.state}${one.paused ? ' paused' : ''} match ${one.match} next ${one.next} inflight ${one.inflight}${one.recentActive ? '' : ' silent'}`,
      );
    }
  }
}

function describeConf(conf: ConfState): string {
  const part = (name: string, members: readonly MemberId[]): string =>
    members.length === 0 ? '' : ` ${name} ${members.join(' ')}`;
  return `voters ${conf.voters.join(' ')}${part('learners', conf.learners)}${part('outgoing', conf.votersOutgoing)}${part('learners next', conf.learnersNext)}`;
}

function describeEntry(entry: Entry): string {
  return `${entry.index}/${entry.term}${entry.data.length > 0 ? `:${entry.data.toString()}` : entry.type === 'confChange' ? ':leave' : ''}`;
}

function describeMessage(message: Message): string {
  const { type, from, to, term, index, logTerm, commit, entries, reject, rejectHint, context, snapshot } = message;
  const details: Record<Message['type'], string> = {
    append: ` after ${index}/${logTerm} commit ${commit}${entries.length === 0 ? '' : ` entries ${entries.map(describeEntry).join(' ')}`}`,
    appendResponse: reject ? ` refuses ${index} hint ${rejectHint}/${logTerm}` : ` has ${index}`,
    vote: ` log ${index}/${logTerm}`,
    preVote: ` log ${index}/${logTerm}`,
    voteResponse: reject ? ' no' : ' yes',
    preVoteResponse: reject ? ' no' : ' yes',
    heartbeat: ` commit ${commit}`,
    heartbeatResponse: '',
    snapshot: ` ${snapshot?.index}/${snapshot?.term} ${snapshot === undefined ? '' : describeConf(snapshot.conf)}`,
    propose: ` ${entries.map((entry) => entry.data.toString()).join(' ')}`,
    transferLeader: '',
    timeoutNow: '',
    readIndex: '',
    readIndexResponse: ` ${index}`,
  };
  return `${from}->${to} ${type} term ${term}${details[type]}${context === '' ? '' : ` (${context})`}`;
}

describe('transcripts', () => {
  const files = readdirSync(directory).filter((name) => name.endsWith('.txt'));
  test.each(files)('%s', (name) => {
    const file = path.join(directory, name);
    const [prose = '', ...blocks] = readFileSync(file, 'utf8').trimEnd().split('\n\n');
    expect(prose).toMatch(/\.$/);
    const cluster = new Cluster();
    const actual = blocks.map((block) => {
      const command = block.split('\n')[0] ?? '';
      return `${command}\n----\n${cluster.run(command)}`;
    });
    const text = `${[prose, ...actual].join('\n\n')}\n`;
    if (process.env.UPDATE === '1') writeFileSync(file, text);
    else expect(text).toBe(readFileSync(file, 'utf8'));
  });
});
