import type { Clock } from '../../../base/clock.ts';
import type { Logger } from '../../../base/log.ts';
import type { Query, Reply } from '../message.ts';
import { isInZone } from '../names.ts';
import { withoutFreshness, mapReply, type Plugin } from './plugin.ts';

export interface LogOptions {
  readonly zones: readonly string[];
  readonly classes: readonly string[];
}

function classOf({ rcode, answers }: Reply): 'success' | 'denial' | 'error' {
  if (rcode === 'NXDOMAIN' || (rcode === 'NOERROR' && answers.length === 0)) return 'denial';
  return rcode === 'NOERROR' ? 'success' : 'error';
}

/** Logs every query. Cached responses are disabled for logged zones, because they would bypass this plugin. */
export function logPlugin({ zones, classes }: LogOptions, clock: Clock, logger: Logger): Plugin {
  return (next) => (query: Query) => {
    if (!zones.some((zone) => isInZone(query.name, zone))) return next(query);
    const startMs = clock.monotonicMs();
    return mapReply(next(query), (reply) => {
      const { name, type } = query.question;
      if (classes.includes('all') || classes.includes(classOf(reply))) {
        logger.info(
          {
            client: query.client,
            proto: query.transport,
            type,
            question: `${name}.`,
            rcode: reply.rcode,
            answers: reply.answers.length,
            seconds: (clock.monotonicMs() - startMs) / 1000,
          },
          'query',
        );
      }
      return withoutFreshness(reply);
    });
  };
}

const everyMs = 10_000;
const causesMax = 100;

/**
 * Logs failures. The same cause is logged at most once every ten seconds, with the number of suppressed repetitions.
 */
export class ErrorLog {
  readonly #logger: Logger;
  readonly #clock: Clock;
  readonly #causes = new Map<string, { readonly loggedMs: number; times: number }>();
  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger;
    this.#clock = clock;
  }

  report({ question }: Query, cause: string): void {
    const nowMs = this.#clock.monotonicMs();
    const known = this.#causes.get(cause);
    if (known !== undefined && nowMs - known.loggedMs < everyMs) {
      known.times++;
      return;
    }
    if (this.#causes.size >= causesMax) this.#causes.clear();
    this.#causes.set(cause, { loggedMs: nowMs, times: 0 });
    this.#logger.warn(
      {
        question: `${question.name}.`,
        type: question.type,
        cause,
        ...(known !== undefined && known.times > 0 && { suppressed: known.times }),
      },
      'failed to answer a query',
    );
  }
}
