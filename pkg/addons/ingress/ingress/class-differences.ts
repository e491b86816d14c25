/** Where a user of Traefik or of AWS gets another result. */
import { nginxAnnotations } from '../../../api/ingress-annotations.ts';
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { asksForAlb, asksForNginx, asksForTraefik } from '../../../api/ingress-classes.ts';
import { traefikScheme } from '../../../api/traefik-annotations.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import type { BackendProblem } from './service-backend.ts';

function nginxAnnotationProblem(ingress: Ingress, controller: string): BackendProblem | undefined {
  const names = [...nginxAnnotations(ingress.metadata.annotations).keys()].map((name) => annotationPrefix + name);
  if (names.length === 0) return undefined;
  const problem = `${controller} ignores annotations that apply here: ${names.join(', ')}`;
  return { reason: `IgnoredBy${controller}`, message: `${problem}; remove them, or use the class nginx` };
}

export function classDifference(ingress: Ingress): BackendProblem | undefined {
  if (asksForTraefik(ingress)) return nginxAnnotationProblem(ingress, 'Traefik');
  if (asksForAlb(ingress)) return nginxAnnotationProblem(ingress, 'AWS');
  const scheme = traefikScheme(ingress);
  if (asksForNginx(ingress) || scheme === undefined) return undefined;
  const limit = `Traefik's annotations for serving only ${scheme.toUpperCase()}`;
  return { reason: 'IgnoredAnnotation', message: `${limit} are ignored; to apply them, use the class traefik` };
}
