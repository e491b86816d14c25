import type { Registry } from '../../base/registry.ts';
import type { RouteHandler } from './routes.ts';

export const metricsType = 'text/plain; version=0.0.4; charset=utf-8; escaping=underscores';

export function metricsEndpoint(registry: Registry): RouteHandler {
  return {
    path: '/metrics',
    answer: async () => ({ kind: 'bytes', status: 200, contentType: metricsType, body: await registry.metrics() }),
  };
}
