import { errorMessage } from '../../base/errors.ts';
import type { Step, TraceEvent } from '../../base/tracing/step.ts';
import type { ReadyEndpoint } from '../endpoints/ready-endpoints.ts';
import type { Peers, PeerQuery } from './peers.ts';

/** The outcome of querying one peer. `says` holds the reason if its response is missing or incomplete. */
type Outcome = NonNullable<Step['parts']>[number];

interface Time {
  /** Milliseconds since 1970, with a fraction. */
  nowMs(): number;
}

export const peerName = ({ host, port }: ReadyEndpoint): string =>
  host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;

/** Returns the step that lists which API servers contributed to this response, and which are missing. */
export function requestedStep(parts: readonly Outcome[], time: Time): Step {
  const tookMs = Math.max(...parts.map((part) => part.tookMs));
  return {
    at: time.nowMs() - tookMs,
    tookMs,
    process: 'kube-apiserver',
    source: 'pkg/apiserver/steps/query-peers.ts#queryPeers',
    name: 'query other API servers',
    parts,
  };
}

/** Queries all peers in parallel for their current entries. Never rejects: failures are reported in the outcomes. */
export async function queryPeers(
  peers: Peers,
  query: Omit<PeerQuery, 'watch'>,
  time: Time,
): Promise<{ readonly news: readonly TraceEvent[]; readonly outcomes: readonly Outcome[] }> {
  const news: TraceEvent[] = [];
  const listed = await peers.list().catch((err: unknown) => errorMessage(err));
  if (typeof listed === 'string')
    return { news, outcomes: [{ name: 'endpoints of kubernetes', tookMs: 0, says: listed }] };
  const outcomes = await Promise.all(
    listed.map(async (peer): Promise<Outcome> => {
      const [name, began] = [peerName(peer), time.nowMs()];
      try {
        await peers.hear(peer, { ...query, watch: false }, (some) => void news.push(...some));
        return { name, tookMs: time.nowMs() - began };
      } catch (err) {
        return { name, tookMs: time.nowMs() - began, says: errorMessage(err) };
      }
    }),
  );
  return { news, outcomes };
}

/** Sorts writes by revision and then steps by end time, as a single server would return them. */
export function inOrder(news: readonly TraceEvent[]): readonly TraceEvent[] {
  const writes = news.flatMap((one) => ('write' in one ? [one] : []));
  const steps = news.flatMap((one) => ('step' in one ? [one] : []));
  return [
    ...writes.sort((a, b) => a.write.revision - b.write.revision),
    ...steps.sort((a, b) => a.step.at + a.step.tookMs - (b.step.at + b.step.tookMs)),
  ];
}
