import { isHeadless } from '../../../api/service-backends.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { Text } from '../../diagnosis/model/language.ts';

/** How a request enters a Service. */
export type EntryPoint =
  /** From a pod, by the Service's DNS name. */
  | { readonly kind: 'name' }
  /** From outside the cluster, through a node port. */
  | { readonly kind: 'node-port'; readonly port: number }
  /** From outside the cluster, through a load balancer IP or an external IP. */
  | { readonly kind: 'outside'; readonly address: string };

/** Returns the entry points of one Service port, starting with the in-cluster one. */
export function entryPointsOf({ spec, status }: Service, port: number): readonly EntryPoint[] {
  const nodePort = spec.ports?.[port]?.nodePort ?? 0;
  const balanced = (status?.loadBalancer?.ingress ?? []).flatMap(({ ip, ipMode }) =>
    ip === undefined || ip === '' || ipMode === 'Proxy' ? [] : [ip],
  );
  if (spec.type === 'ExternalName' || isHeadless(spec)) return [{ kind: 'name' }];
  return [
    { kind: 'name' },
    ...(nodePort === 0 ? [] : [{ kind: 'node-port', port: nodePort } as const]),
    ...[...new Set([...balanced, ...(spec.externalIPs ?? [])])].map(
      (address) => ({ kind: 'outside', address }) as const,
    ),
  ];
}

export const entryPointKey = (entryPoint: EntryPoint): string =>
  entryPoint.kind === 'outside' ? entryPoint.address : entryPoint.kind;

export function entryPointText(entryPoint: EntryPoint): Text {
  if (entryPoint.kind === 'name') return { en: 'from a pod', ko: '파드에서' };
  const target = entryPoint.kind === 'node-port' ? `:${entryPoint.port}` : entryPoint.address;
  return { en: `from outside, ${target}`, ko: `밖에서, ${target}` };
}
