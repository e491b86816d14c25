import { at } from '../../api/behavior.ts';
import { type JsonValue, isJsonObject, textOrEmpty } from '../../base/json.ts';
import type { WebhookTarget } from './webhook-client.ts';

export function targetOf(config: JsonValue | undefined): WebhookTarget {
  const url = textOrEmpty(at(config, 'url'));
  const service = at(config, 'service');
  const caBundle = textOrEmpty(at(config, 'caBundle'));
  const port = at(service, 'port');
  const path = textOrEmpty(at(service, 'path'));
  return {
    ...(url === '' ? {} : { url }),
    ...(caBundle === '' ? {} : { caBundle }),
    ...(isJsonObject(service)
      ? {
          service: {
            namespace: textOrEmpty(service['namespace']),
            name: textOrEmpty(service['name']),
            port: typeof port === 'number' ? port : 443,
            ...(path === '' ? {} : { path }),
          },
        }
      : {}),
  };
}
