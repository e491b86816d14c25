import type { Reply, Resolve } from '../message.ts';

/** Middleware for queries: answers a query itself or calls `next`, and may change the query and the reply. */
export type Plugin = (next: Resolve) => Resolve;

export function chain(plugins: readonly Plugin[], last: Resolve): Resolve {
  return plugins.reduceRight((next, plugin) => plugin(next), last);
}

/** Applies `change` to a reply, or to the result of a promise. */
export function mapReply(reply: Reply | Promise<Reply>, change: (reply: Reply) => Reply): Reply | Promise<Reply> {
  return reply instanceof Promise ? reply.then(change) : change(reply);
}

/** Removes the freshness, so that the reply is not reused for another client. */
export function withoutFreshness(reply: Reply): Reply {
  const { freshness: _, ...rest } = reply;
  return rest;
}
