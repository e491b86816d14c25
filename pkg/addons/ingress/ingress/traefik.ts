/** Where a user of Traefik gets another result. */
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { asksForTraefik } from '../../../api/ingress-classes.ts';
import { traefikScheme } from '../../../api/traefik-annotations.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import { readAnnotations } from './annotations.ts';
import type { BackendProblem } from './service-backend.ts';

export function traefikProblem(ingress: Ingress): BackendProblem | undefined {
  const { values, isNginx } = readAnnotations(ingress);
  if (asksForTraefik(ingress)) {
    if (values.size === 0) return undefined;
    const names = [...values.keys()].map((name) => annotationPrefix + name).join(', ');
    const message = `Traefik ignores annotations that apply here: ${names}; remove them, or use the class nginx`;
    return { reason: 'IgnoredByTraefik', message };
  }
  const scheme = traefikScheme(ingress);
  if (isNginx || scheme === undefined) return undefined;
  const limit = `Traefik's annotations for serving only ${scheme.toUpperCase()}`;
  return { reason: 'IgnoredAnnotation', message: `${limit} are ignored; to apply them, use the class traefik` };
}
