/** Where a user of Traefik, AWS or GKE gets another result. */
import { nginxAnnotations } from '../../../api/ingress-annotations.ts';
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { intendedController } from '../../../api/ingress-classes.ts';
import { traefikScheme } from '../../../api/traefik-annotations.ts';
import type { Ingress } from '../../../generated/types/networking-v1.ts';
import type { BackendProblem } from './service-backend.ts';

const controllerTitles = { traefik: 'Traefik', alb: 'AWS', gce: 'GKE' } as const;

function nginxAnnotationProblem(ingress: Ingress, controller: string): BackendProblem | undefined {
  const names = [...nginxAnnotations(ingress.metadata.annotations).keys()].map((name) => annotationPrefix + name);
  if (names.length === 0) return undefined;
  const problem = `${controller} ignores annotations that apply here: ${names.join(', ')}`;
  return { reason: `IgnoredBy${controller}`, message: `${problem}; remove them, or use the class nginx` };
}

export function classDifference(ingress: Ingress): BackendProblem | undefined {
  const controller = intendedController(ingress);
  if (controller === 'nginx') return undefined;
  if (controller !== undefined) return nginxAnnotationProblem(ingress, controllerTitles[controller]);
  const scheme = traefikScheme(ingress);
  if (scheme === undefined) return undefined;
  const limit = `Traefik's annotations for serving only ${scheme.toUpperCase()}`;
  return { reason: 'IgnoredAnnotation', message: `${limit} are ignored; to apply them, use the class traefik` };
}
