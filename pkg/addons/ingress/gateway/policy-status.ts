import type { Route } from '../model.ts';
import { gatewayControllerName } from './attach-routes.ts';
import type { CheckedPolicy } from './backend-tls.ts';
import { conditionsOf } from './conditions.ts';
import { gatewayGroup, type AncestorStatus, type BackendTlsPolicy, type Gateway } from './types.ts';

/** The API limit, including the entries of other controllers. */
const ancestorsMax = 16;

interface Written {
  readonly object: BackendTlsPolicy;
  readonly status: NonNullable<BackendTlsPolicy['status']>;
}

export interface GatewayUse {
  readonly gateway: Gateway;
  /** As NAMESPACE/NAME. */
  readonly services: ReadonlySet<string>;
}

/** Returns the Services that the routes use as backends. */
export function servicesOf(routes: readonly Route[]): ReadonlySet<string> {
  const targets = routes.flatMap((route) =>
    route.targets.flatMap(({ backend }) => (backend.next ?? backend).service ?? []),
  );
  return new Set(targets.map(({ namespace, name }) => `${namespace}/${name}`));
}

/**
 * Computes a policy's status for each Gateway whose routes use its Services. Returns nothing if there is nothing to
 * report.
 */
export function policyStatus(
  { policy, services, findings }: CheckedPolicy,
  gateways: readonly GatewayUse[],
  now: string,
): readonly Written[] {
  const { generation = 0 } = policy.metadata;
  const present = policy.status?.ancestors ?? [];
  const others = present.filter(({ controllerName }) => controllerName !== gatewayControllerName);
  const own = gateways
    .filter((row) => services.some((service) => row.services.has(service)))
    .map(({ gateway: { metadata } }): AncestorStatus => {
      const { namespace = '', name = '' } = metadata;
      const previous = present.find(
        ({ controllerName, ancestorRef }) =>
          controllerName === gatewayControllerName && ancestorRef.namespace === namespace && ancestorRef.name === name,
      );
      return {
        ancestorRef: { group: gatewayGroup, kind: 'Gateway', namespace, name },
        controllerName: gatewayControllerName,
        conditions: conditionsOf(findings, previous?.conditions, generation, now),
      };
    });
  if (own.length === 0 && others.length === present.length) return [];
  return [{ object: policy, status: { ancestors: [...others, ...own].slice(0, ancestorsMax) } }];
}
