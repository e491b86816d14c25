/** The annotations with which an Ingress chooses the listeners of an AWS Application Load Balancer. */
import type { Ingress } from '../generated/types/networking-v1.ts';

export const albPrefix = 'alb.ingress.kubernetes.io/';

/** Takes the name without the prefix. Charts render unset values as empty strings. */
export function albAnnotation({ metadata }: Ingress, name: string): string | undefined {
  return metadata.annotations?.[albPrefix + name]?.trim() || undefined;
}

export function hasAlbRedirect(ingress: Ingress): boolean {
  return albAnnotation(ingress, 'ssl-redirect') !== undefined;
}

/** Returns the only scheme that the load balancer serves for an Ingress. A redirect needs both. */
export function albScheme(ingress: Ingress): 'http' | 'https' | undefined {
  if (hasAlbRedirect(ingress)) return undefined;
  const listeners = albAnnotation(ingress, 'listen-ports');
  if (listeners === undefined) return albAnnotation(ingress, 'certificate-arn') === undefined ? 'http' : 'https';
  if (!listeners.includes('"HTTPS"')) return 'http';
  return listeners.includes('"HTTP"') ? undefined : 'https';
}
