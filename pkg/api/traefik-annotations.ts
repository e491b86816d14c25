/** The annotations with which an Ingress chooses between the ports of Traefik. */
import type { Ingress } from '../generated/types/networking-v1.ts';
import { parseFlag } from './ingress-annotations.ts';

const routerPrefix = 'traefik.ingress.kubernetes.io/router.';

export function hasTraefikAnnotations({ metadata: { annotations = {} } }: Ingress): boolean {
  return Object.entries(annotations).some(([name, value]) => name.startsWith(routerPrefix) && value !== '');
}

/** Returns the only scheme that Traefik serves for an Ingress. The entry points have the names of Traefik's chart. */
export function traefikScheme({ metadata: { annotations = {} } }: Ingress): 'http' | 'https' | undefined {
  const entryPoints = annotations[`${routerPrefix}entrypoints`]?.trim();
  const hasTlsOption = Object.keys(annotations).some((name) => name.startsWith(`${routerPrefix}tls.`));
  if (hasTlsOption || parseFlag(annotations[`${routerPrefix}tls`]) || entryPoints === 'websecure') return 'https';
  return entryPoints === 'web' ? 'http' : undefined;
}
