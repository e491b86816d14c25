import { gatewayGroup, type ReferenceGrant } from './types.ts';

interface From {
  readonly kind: string;
  readonly namespace: string;
}

interface To {
  readonly kind: 'ConfigMap' | 'Secret' | 'Service';
  readonly namespace: string;
  readonly name: string;
}

/** Whether a Gateway API object may reference a core object. References within a namespace are always allowed. */
export function isPermitted(grants: readonly ReferenceGrant[], from: From, to: To): boolean {
  if (from.namespace === to.namespace) return true;
  return grants.some(
    ({ metadata, spec }) =>
      metadata.namespace === to.namespace &&
      spec.from.some(
        (row) => row.group === gatewayGroup && row.kind === from.kind && row.namespace === from.namespace,
      ) &&
      spec.to.some((row) => row.group === '' && row.kind === to.kind && (row.name ?? to.name) === to.name),
  );
}
