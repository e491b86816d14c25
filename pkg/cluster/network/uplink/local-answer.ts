/** Builds the DNS responses that come from no name server of the host. */
import { AUTHORITATIVE_ANSWER, decode, encode, RECURSION_AVAILABLE, RECURSION_DESIRED, type Answer } from 'dns-packet';
import { attempt } from '../../../base/errors.ts';

const responseCodes = { SERVFAIL: 2, NXDOMAIN: 3 };
/** An address changes when the process that has assigned it restarts. */
const ttlSeconds = 5;

export type LocalAnswer = { readonly address: string } | { readonly error: keyof typeof responseCodes };

/** Gets a name in lower case. Returns undefined to leave it to the host's name servers. */
export type LocalLookup = (hostname: string) => Promise<LocalAnswer | undefined>;

/** Returns the response to a query, unless the query is malformed or `lookUp` does not know its name. */
export async function answerLocally(message: Buffer, lookUp: LocalLookup): Promise<Buffer | undefined> {
  const query = attempt(() => decode(message));
  const [question] = query?.questions ?? [];
  if (query?.type !== 'query' || question === undefined) return undefined;
  const answer = await lookUp(question.name.toLowerCase());
  if (answer === undefined) return undefined;
  const answers: Answer[] =
    'address' in answer && question.type === 'A'
      ? [{ type: 'A', name: question.name, ttl: ttlSeconds, data: answer.address }]
      : [];
  const code = 'error' in answer ? responseCodes[answer.error] : 0;
  const flags = AUTHORITATIVE_ANSWER | RECURSION_AVAILABLE | ((query.flags ?? 0) & RECURSION_DESIRED) | code;
  return attempt(() => encode({ type: 'response', id: query.id, flags, questions: [question], answers }));
}
