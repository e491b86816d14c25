import { warn, type Exchange } from '../responses/exchange.ts';
import type { ServedResource } from '../resources/served-resource.ts';

export function warnIfDeprecated(exchange: Exchange, { deprecation }: ServedResource): void {
  if (deprecation === undefined) return;
  warn(exchange, deprecation.warning);
  exchange.audit?.annotate('k8s.io/deprecated', 'true');
  if (deprecation.removedRelease !== '') exchange.audit?.annotate('k8s.io/removed-release', deprecation.removedRelease);
}
