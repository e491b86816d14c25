import type { Clock } from '../../base/clock.ts';
import { aborted } from '../../base/signals.ts';
import type { TraceEvent } from '../../base/tracing/step.ts';
import { warn, type ApiResponse, type Exchange } from '../responses/exchange.ts';
import { badRequest, methodNotAllowed } from '../contracts/api-error.ts';
import { queryBool } from '../contracts/request-info.ts';
import type { RouteHandler } from '../routes/routes.ts';
import { readBody } from '../objects/read-body.ts';
import { readSteps } from './read-steps.ts';
import { openSink } from '../verbs/watch-sink.ts';
import { requestedStep, queryPeers, inOrder } from './query-peers.ts';
import { followPeers } from './follow-peers.ts';
import type { Journal } from './journal.ts';
import { entryLine, Outbox } from './outbox.ts';
import type { Peers } from './peers.ts';

interface StepSources {
  readonly journal: Journal;
  readonly peers: Peers;
  readonly clock: Clock;
}

/**
 * GET /debug/steps?since=REVISION returns the author of each write after a revision and the steps that components have
 * reported, as JSON lines. With watch=1 it streams new entries, over HTTP or a WebSocket. With own=1 it returns only
 * this server's entries instead of those of all API servers.
 */
export function stepsEndpoint(sources: StepSources): RouteHandler {
  const { journal } = sources;
  return {
    path: '/debug/steps',
    listed: false,
    upgrades: true,
    handle: async (exchange) => {
      const { method, query } = exchange.info;
      if (method === 'POST') return take(exchange, journal);
      if (method !== 'GET') throw methodNotAllowed();
      const since = Number(query.get('since') ?? 0);
      if (!Number.isSafeInteger(since) || since < 0) throw badRequest('the since parameter must be a revision');
      if (queryBool(query, 'watch')) return stream(exchange, sources, since);
      if (exchange.upgrade !== undefined) throw badRequest('a WebSocket request requires watch=1');
      const lines = queryBool(query, 'own') ? journal.since(since) : await entriesOfAll(exchange, sources, since);
      return { kind: 'bytes', status: 200, contentType: 'application/json', body: lines.join('') };
    },
  };
}

async function entriesOfAll(
  exchange: Exchange,
  { journal, peers }: StepSources,
  since: number,
): Promise<readonly string[]> {
  const { user, cancellation } = exchange;
  const { news, outcomes } = await queryPeers(peers, { user, since, signal: cancellation.signal }, journal);
  if (outcomes.length === 0) return journal.since(since);
  for (const { name, says: detail } of outcomes) if (detail !== undefined) warn(exchange, `without ${name}: ${detail}`);
  const own = journal.since(since).map((line) => JSON.parse(line) as TraceEvent);
  return [...inOrder([...own, ...news]), { step: requestedStep(outcomes, journal) }].map(entryLine);
}

/** Receives a batch of steps from a component. */
async function take(exchange: Exchange, journal: Journal): Promise<ApiResponse> {
  const text = (await readBody(exchange.request, exchange.headers['content-length'])).toString();
  for (const step of readSteps(text, exchange.user.name)) journal.note(step);
  return { kind: 'bytes', status: 200, contentType: 'application/json', body: '{}\n' };
}

/**
 * GET /debug/steps/wanted?watch=1 streams whether any client is watching steps. Components use it to start and stop
 * reporting.
 */
export function wantedEndpoint(journal: Journal): RouteHandler {
  return {
    path: '/debug/steps/wanted',
    listed: false,
    handle: async (exchange) => {
      const { signal } = exchange.cancellation;
      if (!queryBool(exchange.info.query, 'watch'))
        return { kind: 'bytes', status: 200, contentType: 'application/json', body: lineOf(journal.wanted) };
      const sink = await openSink({ exchange, representation: { format: 'json', pretty: false } });
      journal.followWanted((wanted) => void sink.write(Buffer.from(lineOf(wanted))), signal);
      await aborted(signal);
      await sink.end();
      return { kind: 'done' };
    },
  };
}

const lineOf = (wanted: boolean): string => `${JSON.stringify({ wanted })}\n`;

async function stream(exchange: Exchange, { journal, peers, clock }: StepSources, since: number): Promise<ApiResponse> {
  const { signal } = exchange.cancellation;
  const sink = await openSink({ exchange, representation: { format: 'json', pretty: false } });
  const listening = new AbortController();
  const outbox = new Outbox(journal.since(since), () => {
    // The write to a client that has stopped reading never finishes.
    listening.abort();
    (exchange.response ?? exchange.upgrade?.socket)?.destroy();
  });
  signal.addEventListener('abort', outbox.close, { once: true });
  if (signal.aborted) outbox.close();
  journal.listen(outbox.add, listening.signal);
  if (!queryBool(exchange.info.query, 'own')) {
    const hear = (news: readonly TraceEvent[]): Promise<void> => outbox.addLater(news);
    void followPeers({ user: exchange.user, since, signal: listening.signal }, { peers, journal, clock, hear });
  }
  try {
    for (let lines = await outbox.next(); lines.length > 0; lines = await outbox.next())
      await sink.write(Buffer.from(lines.join('')));
  } finally {
    listening.abort();
    outbox.close();
    signal.removeEventListener('abort', outbox.close);
  }
  await sink.end();
  return { kind: 'done' };
}
