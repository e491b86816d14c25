import type { SampledMember, EtcdSample } from './etcd-samples.ts';
import type { Text } from './language.ts';

/** One slot of a member's log. */
export interface LogCell {
  readonly index: number;
  readonly term: number;
  /** 0: it only begins a term. */
  readonly bytes: number;
  /** A majority has it: nothing can take it away any more. */
  readonly isCommitted: boolean;
}

export interface MemberStatus {
  readonly member: SampledMember;
  readonly isLeader: boolean;
  readonly state: Text;
  /** For whom it voted last; undefined if that is not told. */
  readonly vote: string | undefined;
  /** By place; undefined where it has nothing. Absent if this etcd does not tell its log. */
  readonly cells: readonly (LogCell | undefined)[] | undefined;
}

export interface EtcdStatus {
  readonly headline: Text;
  readonly members: readonly MemberStatus[];
  readonly leader: SampledMember | undefined;
}

/** As many slots as fit side by side. */
const cellsMax = 11;

export const nameOfMember = ({ name, id }: Pick<SampledMember, 'name' | 'id'>): string => (name === '' ? id : name);

/** Whom most of those who answer follow. A leader that is cut off does not know yet that it has lost: the later term wins. */
function leaderOf(answering: readonly SampledMember[]): SampledMember | undefined {
  const latest = answering.reduce<SampledMember | undefined>(
    (best, member) =>
      (member.status?.leader ?? '') !== '' && (member.status?.term ?? 0) > (best?.status?.term ?? 0) ? member : best,
    undefined,
  );
  return answering.find(({ id }) => id === latest?.status?.leader);
}

const roles = {
  leader: { en: 'leads', ko: '리더' },
  follower: { en: 'follows', ko: '팔로워' },
  candidate: { en: 'asks for votes', ko: '투표 요청 중' },
  preCandidate: { en: 'finds no majority', ko: '과반수를 찾지 못함' },
  learner: { en: 'learns, without a vote', ko: '투표권 없이 따라감' },
  silent: { en: 'does not answer', ko: '응답 없음' },
} as const satisfies Readonly<Record<string, Text>>;

function roleOf(member: SampledMember, leader: SampledMember | undefined): keyof typeof roles {
  if (member.isSilent) return 'silent';
  if (member.isLearner) return 'learner';
  return member.raft?.role ?? (member === leader ? 'leader' : 'follower');
}

function cellsOf(
  { raft, status }: SampledMember,
  first: number,
  leader: SampledMember | undefined,
): MemberStatus['cells'] {
  if (raft === undefined) return undefined;
  const agreed = new Map(leader?.raft?.entries.map(([index, term]) => [index, term]));
  const counted = leader?.status?.commit ?? 0;
  const slots = new Map(raft.entries.map((entry) => [entry[0], entry]));
  return Array.from({ length: cellsMax }, (_, place) => {
    const entry = slots.get(first + place);
    if (entry === undefined) return undefined;
    const [index, term, bytes] = entry;
    const isCommitted = index <= (status?.commit ?? 0) || (index <= counted && agreed.get(index) === term);
    return { index, term, bytes, isCommitted };
  });
}

function headlineOf(members: readonly SampledMember[], leader: SampledMember | undefined): Text {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const majority = Math.floor(voters.length / 2) + 1;
  const silent = voters.filter(({ isSilent }) => isSilent);
  const [only] = members;
  if (members.length === 1 && only !== undefined) {
    const name = nameOfMember(only);
    return {
      en: `\`${name}\` keeps all data alone: there is nobody to agree with.`,
      ko: `\`${name}\` 혼자 모든 데이터를 보관합니다. 합의할 상대가 없습니다.`,
    };
  }
  if (voters.length - silent.length < majority)
    return {
      en: `Only ${voters.length - silent.length} of ${voters.length} members answer. Nothing can be written until ${majority} hear each other.`,
      ko: `멤버 ${voters.length}개 중 ${voters.length - silent.length}개만 응답합니다. ${majority}개가 서로 들을 때까지 아무것도 쓸 수 없습니다.`,
    };
  if (leader === undefined) return { en: 'They are choosing a leader.', ko: '리더를 뽑고 있습니다.' };
  const leads: Text = {
    en: `\`${nameOfMember(leader)}\` leads in term ${leader.status?.term}.`,
    ko: `\`${nameOfMember(leader)}\` 멤버가 임기 ${leader.status?.term}의 리더입니다.`,
  };
  if (silent.length === 0)
    return {
      en: `${leads.en} What ${majority} of ${voters.length} have, counts.`,
      ko: `${leads.ko} ${voters.length}개 중 ${majority}개가 가지면 확정입니다.`,
    };
  const names = silent.map((member) => `\`${nameOfMember(member)}\``).join(', ');
  return {
    en: `${leads.en} ${names} cannot be heard: what it writes alone does not count.`,
    ko: `${leads.ko} ${names} 멤버는 응답이 없습니다. 혼자 쓴 것은 확정되지 않습니다.`,
  };
}

/** Who keeps the data, and what each member has of it. */
export function etcdStatus({ members }: EtcdSample): EtcdStatus {
  const leader = leaderOf(members.filter(({ isSilent }) => !isSilent));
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
