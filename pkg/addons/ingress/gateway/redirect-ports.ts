/** A client that has reached a Gateway at a published port needs a redirect to a published port. */
import type { Service } from '../../../generated/types/core-v1.ts';
import { publishedPairs } from '../cluster/published-ports.ts';
import { coversHost } from '../haproxy/route-table.ts';
import type { Action, Backend, Route } from '../model.ts';

export interface RedirectContext {
  readonly service: Service | undefined;
  /** The port of the listener that redirects. */
  readonly listenerPort: number;
  /** The hostnames that the Gateway's listeners and routes name. */
  readonly hostnames: ReadonlySet<string>;
}

/** A redirect to another site keeps its port, even though a listener without a hostname would accept that name. */
function leadsToGateway(host: string | undefined, { hostnames }: RedirectContext): boolean {
  if (host === undefined) return true;
  return ['localhost', '*.localhost', ...hostnames].some((name) => name !== '' && coversHost(name, host, 'many'));
}

function publishedAction(action: Action, context: RedirectContext): Action {
  if (action.kind !== 'redirect' || !leadsToGateway(action.host, context)) return action;
  const pairs = publishedPairs(context.service, context.listenerPort, action.port);
  return { ...action, publishedPorts: pairs.map(([requested, redirected]) => ({ requested, redirected })) };
}

export function withPublishedRedirects(route: Route, context: RedirectContext): Route {
  const published = (backend: Backend): Backend => ({
    ...backend,
    actions: (backend.actions ?? []).map((action) => publishedAction(action, context)),
  });
  return { ...route, targets: route.targets.map(({ weight, backend }) => ({ weight, backend: published(backend) })) };
}
