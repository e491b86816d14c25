import type { SampledMember, EtcdSample } from './etcd-samples.ts';
import type { Text } from '../../diagnosis/model/language.ts';

/** One entry of a member's Raft log. */
export interface LogCell {
  readonly index: number;
  readonly term: number;
  /** 0 for the empty entry that starts a term. */
  readonly bytes: number;
  readonly isCommitted: boolean;
}

export interface MemberView {
  readonly member: SampledMember;
  readonly isLeader: boolean;
  readonly state: Text;
  /** The member that it last voted for, if reported. */
  readonly vote: string | undefined;
  /**
   * The visible part of the log, with undefined for missing entries. Undefined if this etcd does not expose its log.
   */
  readonly cells: readonly (LogCell | undefined)[] | undefined;
}

export interface EtcdStatus {
  readonly headline: Text;
  readonly members: readonly MemberView[];
  readonly leader: SampledMember | undefined;
}

/** The number of log entries that fit in one row. */
const cellsMax = 11;

export const nameOfMember = ({ name, id }: Pick<SampledMember, 'name' | 'id'>): string => (name === '' ? id : name);

/** Returns the leader of the highest term. A partitioned leader still claims leadership of an older term. */
function leaderOf(responding: readonly SampledMember[]): SampledMember | undefined {
  const latest = responding.reduce<SampledMember | undefined>(
    (best, member) =>
      (member.status?.leader ?? '') !== '' && (member.status?.term ?? 0) > (best?.status?.term ?? 0) ? member : best,
    undefined,
  );
  return responding.find(({ id }) => id === latest?.status?.leader);
}

const roles = {
  leader: { en: 'leader', ko: '리더' },
  follower: { en: 'follower', ko: '팔로워' },
  candidate: { en: 'candidate', ko: '후보' },
  preCandidate: { en: 'pre-candidate', ko: '예비 후보' },
  learner: { en: 'learner', ko: '러너' },
  silent: { en: 'unreachable', ko: '연결 불가' },
} as const satisfies Readonly<Record<string, Text>>;

function roleOf(member: SampledMember, leader: SampledMember | undefined): keyof typeof roles {
  if (member.isUnreachable) return 'silent';
  if (member.isLearner) return 'learner';
  return member.raft?.role ?? (member === leader ? 'leader' : 'follower');
}

function cellsOf(
  { raft, status }: SampledMember,
  first: number,
  leader: SampledMember | undefined,
): MemberView['cells'] {
  if (raft === undefined) return undefined;
  const agreed = new Map(leader?.raft?.entries.map(([index, term]) => [index, term]));
  const counted = leader?.status?.commit ?? 0;
  const slots = new Map(raft.entries.map((entry) => [entry[0], entry]));
  return Array.from({ length: cellsMax }, (_, offset) => {
    const entry = slots.get(first + offset);
    if (entry === undefined) return undefined;
    const [index, term, bytes] = entry;
    const isCommitted = index <= (status?.commit ?? 0) || (index <= counted && agreed.get(index) === term);
    return { index, term, bytes, isCommitted };
  });
}

function headlineOf(members: readonly SampledMember[], leader: SampledMember | undefined): Text {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const majority = Math.floor(voters.length / 2) + 1;
  const silent = voters.filter(({ isUnreachable }) => isUnreachable);
  const [only] = members;
  if (members.length === 1 && only !== undefined) {
    const name = nameOfMember(only);
    return {
      en: `\`${name}\` is the only etcd member, so the data is not replicated.`,
      ko: `\`${name}\` 멤버가 유일한 etcd 멤버이므로 데이터가 복제되지 않습니다.`,
    };
  }
  if (voters.length - silent.length < majority)
    return {
      en: `No quorum: ${voters.length - silent.length} of ${voters.length} members respond, and writes need ${majority}.`,
      ko: `쿼럼 없음: 멤버 ${voters.length}개 중 ${voters.length - silent.length}개가 응답하며, 쓰기에는 ${majority}개가 필요합니다.`,
    };
  if (leader === undefined) return { en: 'A leader election is in progress.', ko: '리더 선출 중입니다.' };
  const leads: Text = {
    en: `\`${nameOfMember(leader)}\` is the leader in term ${leader.status?.term}.`,
    ko: `\`${nameOfMember(leader)}\` 멤버가 임기 ${leader.status?.term}의 리더입니다.`,
  };
  if (silent.length === 0)
    return {
      en: `${leads.en} An entry is committed when ${majority} of ${voters.length} members have it.`,
      ko: `${leads.ko} ${voters.length}개 중 ${majority}개가 저장하면 커밋됩니다.`,
    };
  const names = silent.map((member) => `\`${nameOfMember(member)}\``).join(', ');
  return {
    en: `${leads.en} ${names} cannot be reached and cannot commit entries.`,
    ko: `${leads.ko} ${names} 멤버는 연결되지 않아 엔트리를 커밋할 수 없습니다.`,
  };
}

/** Builds the view model of the etcd view. */
export function etcdStatus({ members }: EtcdSample): EtcdStatus {
  const leader = leaderOf(members.filter(({ isUnreachable }) => !isUnreachable));
  const last = Math.max(0, ...members.map(({ raft }) => raft?.lastIndex ?? 0));
  const first = Math.max(1, last - cellsMax + 1);
  const names = new Map(members.map((member) => [member.id, nameOfMember(member)]));
  return {
    headline: headlineOf(members, leader),
    leader,
    members: members.map((member) => ({
      member,
      isLeader: member === leader,
      state: roles[roleOf(member, leader)],
      vote: names.get(member.raft?.vote ?? ''),
      cells: cellsOf(member, first, leader),
    })),
  };
}
