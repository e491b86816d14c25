import { isHeadless } from '../../api/service-backends.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import type { Text } from '../model/language.ts';

/** A way into a Service. */
export type Door =
  /** From a pod, by the Service's name. */
  | { readonly kind: 'name' }
  /** From outside, to a port of any machine. */
  | { readonly kind: 'node-port'; readonly port: number }
  /** From outside, to an address that a load balancer or a router leads to the machines. */
  | { readonly kind: 'outside'; readonly address: string };

/** The ways into one port of a Service, the one for pods first. */
export function doorsOf({ spec, status }: Service, port: number): readonly Door[] {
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

export const doorKey = (door: Door): string => (door.kind === 'outside' ? door.address : door.kind);

export function doorText(door: Door): Text {
  if (door.kind === 'name') return { en: 'from a pod', ko: '파드에서' };
  const target = door.kind === 'node-port' ? `:${door.port}` : door.address;
  return { en: `from outside, ${target}`, ko: `밖에서, ${target}` };
}
