import type { Registry } from '../../base/registry.ts';
import type { SitePage } from './routes.ts';

export const metricsType = 'text/plain; version=0.0.4; charset=utf-8; escaping=underscores';

export function metricsPage(registry: Registry): SitePage {
  return {
    path: '/metrics',
    answer: async () => ({ kind: 'bytes', status: 200, contentType: metricsType, body: await registry.metrics() }),
  };
}
