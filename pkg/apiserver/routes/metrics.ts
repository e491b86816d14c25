import type { Registry } from '../../base/metrics/registry.ts';
import type { RouteHandler } from './routes.ts';

export const metricsType = 'text/plain; version=0.0.4; charset=utf-8; escaping=underscores';

export function metricsEndpoint(registry: Registry): RouteHandler {
  return {
    path: '/metrics',
    handle: async ({ headers }) => {
      const page = await registry.negotiate(headers['accept'] as string | undefined);
      return { kind: 'bytes', status: 200, ...(page ?? { contentType: metricsType, body: await registry.metrics() }) };
    },
  };
}
