import type { ReadyCheck } from '../contracts/handlers.ts';
import { errorMessage } from '../../base/errors.ts';
import { HealthMetrics } from '../../base/metrics/health-metrics.ts';
import type { Logger } from '../../base/log.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import { metricsType } from './metrics.ts';
import type { RouteHandler } from './routes.ts';

export type HealthPath = 'healthz' | 'livez' | 'readyz';

export interface HealthChecks {
  readonly healthz: readonly ReadyCheck[];
  readonly livez: readonly ReadyCheck[];
  readonly readyz: readonly ReadyCheck[];
}

const text = 'text/plain; charset=utf-8';
const noSniff = { 'x-content-type-options': 'nosniff' };

/**
 * Serves /healthz, /livez and /readyz: `ok`, or one line per check when one fails. ?verbose always lists the checks,
 * ?exclude=NAME skips one, and /livez/NAME runs a single one.
 */
export function healthEndpoints(checks: HealthChecks, logger: Logger): readonly RouteHandler[] {
  const counts = new HealthMetrics();
  const counted = (type: HealthPath): readonly ReadyCheck[] =>
    checks[type].map(({ name, check }) => ({
      name,
      check: async () => {
        const cause = await causeOf({ name, check });
        counts.record(type, name, cause === undefined);
        return cause;
      },
    }));
  const pages = (['healthz', 'livez', 'readyz'] as const).flatMap((path): readonly RouteHandler[] => {
    const own = counted(path);
    return [
      { path: `/${path}`, handle: (exchange: Exchange) => all(path, own, exchange, logger) },
      ...own.map((check): RouteHandler => ({ path: `/${path}/${check.name}`, handle: () => one(check) })),
    ];
  });
  return [
    ...pages,
    {
      path: '/metrics/slis',
      handle: async () => ({ kind: 'bytes', status: 200, contentType: metricsType, body: await counts.page() }),
    },
  ];
}

async function causeOf(check: ReadyCheck): Promise<string | undefined> {
  try {
    return await check.check();
  } catch (err) {
    return errorMessage(err);
  }
}

async function one(check: ReadyCheck): Promise<ApiResponse> {
  const cause = await causeOf(check);
  if (cause === undefined) return { kind: 'bytes', status: 200, contentType: text, body: 'ok' };
  return { kind: 'bytes', status: 500, contentType: text, headers: noSniff, body: `internal server error: ${cause}\n` };
}

async function all(
  path: HealthPath,
  checks: readonly ReadyCheck[],
  exchange: Exchange,
  logger: Logger,
): Promise<ApiResponse> {
  const { query } = exchange.info;
  const excluded = new Set(query.getAll('exclude'));
  const results = await Promise.all(
    checks.map(async (check) => ({ check, cause: excluded.has(check.name) ? undefined : await causeOf(check) })),
  );
  const failed = results.filter(({ cause }) => cause !== undefined);
  if (failed.length === 0 && !query.has('verbose'))
    return { kind: 'bytes', status: 200, contentType: text, headers: noSniff, body: 'ok' };
  const lines = results.map(({ check, cause }) => {
    if (excluded.has(check.name)) return `[+]${check.name} excluded: ok`;
    return cause === undefined ? `[+]${check.name} ok` : `[-]${check.name} failed: reason withheld`;
  });
  const unmatched = [...excluded].filter((name) => !checks.some((check) => check.name === name));
  const notes =
    unmatched.length === 0
      ? []
      : [
          `warn: some health checks cannot be excluded: no matches for ${unmatched.map((name) => JSON.stringify(name)).join(', ')}`,
        ];
  if (failed.length > 0)
    logger.warn(
      { path, failed: failed.map(({ check, cause }) => `${check.name}: ${cause ?? ''}`) },
      'health check failed',
    );
  const body = `${[...lines, ...notes].join('\n')}\n${path} check ${failed.length > 0 ? 'failed' : 'passed'}\n`;
  return { kind: 'bytes', status: failed.length > 0 ? 500 : 200, contentType: text, headers: noSniff, body };
}
