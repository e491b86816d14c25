import type { Condition } from '../../../generated/types/meta-v1.ts';
import { gatewayClasses, gateways, httpRoutes, referenceGrants, type Gateway } from '../gateway/types.ts';
import type { EdgeResponse, EdgeRequest, EdgeRig } from './edge-rig.ts';

export const infra = 'infra';

type Refs = readonly (string | object)[];

/** Builds a rule from its matches and backends, given as Service names in the same namespace or as full references. */
export function rule(matches: readonly object[], refs: Refs, more: object = {}): object {
  const backendRefs = refs.map((ref) => (typeof ref === 'string' ? { name: ref, port: 8080 } : ref));
  return { ...(matches.length > 0 && { matches }), ...(refs.length > 0 && { backendRefs }), ...more };
}

export const exact = (value: string): object => ({ path: { type: 'Exact', value } });
export const prefix = (value: string): object => ({ path: { type: 'PathPrefix', value } });
export const headers = (values: Readonly<Record<string, string>>): object => ({
  headers: Object.entries(values).map(([name, value]) => ({ name, value })),
});

/** Creates Gateways and routes for tests, and inspects their status. */
export class GatewayCases {
  readonly #rig: EdgeRig;
  constructor(rig: EdgeRig) {
    this.#rig = rig;
  }

  class(name: string, spec: object = {}): void {
    this.#rig.server.seed(gatewayClasses, {
      metadata: { name },
      spec: { controllerName: 'coxswain.io/gateway-controller', ...spec },
    } as never);
  }

  gateway(name: string, listeners: readonly object[] = [{}], namespace = infra): void {
    this.#rig.server.seed(gateways, {
      metadata: { name, namespace },
      spec: {
        gatewayClassName: 'coxswain',
        listeners: listeners.map((row) => ({ name: 'http', port: 80, protocol: 'HTTP', ...row })),
      },
    } as never);
  }

  route(name: string, parent: string | object | readonly object[], rules: readonly object[], more: object = {}): void {
    const { namespace = infra, ...spec } = more as { readonly namespace?: string };
    const parentRefs = Array.isArray(parent)
      ? parent
      : [typeof parent === 'string' ? { name: parent, namespace: infra } : parent];
    this.#rig.server.seed(httpRoutes, { metadata: { name, namespace }, spec: { parentRefs, rules, ...spec } } as never);
  }

  grant(name: string, from: object, to: object, namespace: string): void {
    this.#rig.server.seed(referenceGrants, {
      metadata: { name, namespace },
      spec: {
        from: [{ group: 'gateway.networking.k8s.io', ...from }],
        to: [{ group: '', ...to }],
      },
    } as never);
  }

  /** Sends a request to a Gateway. Returns the backend's name, or the status if no backend responded. */
  async send(
    gateway: string,
    path: string,
    more: Partial<EdgeRequest> & { readonly at?: number } = {},
  ): Promise<string> {
    const { status, backend } = await this.fetchResponse(gateway, path, more);
    return backend ?? String(status);
  }

  fetchResponse(
    gateway: string,
    path: string,
    { at = 80, ...more }: Partial<EdgeRequest> & { readonly at?: number } = {},
  ): Promise<EdgeResponse> {
    return this.#rig.send({ port: this.#rig.gatewayPort(infra, gateway, at), path, ...more });
  }

  status(gateway: string): NonNullable<Gateway['status']> {
    return this.#rig.object(gateways, infra, gateway)?.status ?? {};
  }

  /** Checks a condition of a Gateway, or of the named listener, given as "Type=Status Reason". */
  async gatewayHas(gateway: string, wanted: string, listener?: string): Promise<void> {
    await this.#rig.until(`${gateway} ${listener ?? ''}: ${wanted}`, () => {
      const status = this.status(gateway);
      const found = listener === undefined ? status : status.listeners?.find(({ name }) => name === listener);
      return texts(found?.conditions).includes(wanted);
    });
  }

  async routeHas(route: string, wanted: string, namespace = infra): Promise<void> {
    await this.#rig.until(`${route}: ${wanted}`, () => {
      const { parents = [] } = this.#rig.object(httpRoutes, namespace, route)?.status ?? {};
      return parents.length > 0 && parents.every(({ conditions }) => texts(conditions).includes(wanted));
    });
  }

  attached(gateway: string): readonly number[] {
    return (this.status(gateway).listeners ?? []).map(({ attachedRoutes }) => attachedRoutes);
  }
}

const texts = (conditions: readonly Condition[] = []): readonly string[] =>
  conditions.map(({ type, status, reason }) => `${type}=${status} ${reason}`);
