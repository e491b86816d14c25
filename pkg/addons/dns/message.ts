import type { Answer } from 'dns-packet';

/** A record in the format of dns-packet: names without the trailing dot, data by type. */
export type DnsRecord = Exclude<Answer, { readonly type: 'OPT' }>;

/** Response codes by their usual names, which dns-packet uses too. */
export const rcodes = {
  NOERROR: 0,
  FORMERR: 1,
  SERVFAIL: 2,
  NXDOMAIN: 3,
  NOTIMP: 4,
  REFUSED: 5,
  YXDOMAIN: 6,
  YXRRSET: 7,
  NXRRSET: 8,
  NOTAUTH: 9,
  NOTZONE: 10,
} as const;
export type Rcode = keyof typeof rcodes;

/** Types that dns-packet does not know are UNKNOWN_n. */
export type QueryType = string;

export interface Question {
  /** In the case of the query, without the trailing dot. */
  readonly name: string;
  readonly type: QueryType;
  readonly class: string;
}

export interface Query {
  readonly question: Question;
  /** `question.name` in canonical form, see names.ts. Plugins match this name. */
  readonly name: string;
  readonly transport: 'udp' | 'tcp';
  readonly client: string;
  readonly recursionDesired: boolean;
  readonly checkingDisabled: boolean;
  /** The client requests DNSSEC records; passed on to other resolvers. */
  readonly dnssecOk: boolean;
  /** Number of aliases that were followed to this query. */
  readonly aliases?: number;
}

/**
 * Represents data that an answer was computed from. It becomes invalid, permanently, when that data changes; caches
 * then drop the answer. See cluster/invalidation-tokens.ts.
 */
export interface InvalidationToken {
  readonly valid: boolean;
}

/**
 * The conditions under which an answer may be reused: all tokens are valid and the monotonic clock has not reached
 * `untilMs`.
 */
export interface ReuseConditions {
  readonly tokens: readonly InvalidationToken[];
  readonly untilMs: number;
}

export interface Reply {
  readonly rcode: Rcode;
  readonly authoritative: boolean;
  readonly recursionAvailable?: boolean;
  /** Set only by other resolvers; our own answers are truncated when they are encoded. */
  readonly truncated?: boolean;
  readonly answers: readonly DnsRecord[];
  readonly authorities: readonly DnsRecord[];
  readonly additionals: readonly DnsRecord[];
  /** undefined: the answer must not be reused for another client. */
  readonly freshness?: ReuseConditions;
}

/** Resolves a query. Returns a promise only when another server must be queried. */
export type Resolve = (query: Query) => Reply | Promise<Reply>;

export function failedReply(rcode: Rcode): Reply {
  return { rcode, authoritative: false, answers: [], authorities: [], additionals: [] };
}

/** Returns the same query for another name or type, for example to follow a CNAME. */
export function withQuestion(query: Query, name: string, type: QueryType): Query {
  return { ...query, question: { ...query.question, name, type }, name: name.toLowerCase() };
}

export function authoritativeReply(answers: readonly DnsRecord[], freshness: ReuseConditions): Reply {
  return { rcode: 'NOERROR', authoritative: true, answers, authorities: [], additionals: [], freshness };
}

/** Changes the records of all three sections. */
export function mapRecords(reply: Reply, change: (record: DnsRecord) => DnsRecord): Reply {
  return {
    ...reply,
    answers: reply.answers.map(change),
    authorities: reply.authorities.map(change),
    additionals: reply.additionals.map(change),
  };
}
