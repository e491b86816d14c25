/** Which Ingresses are routed as Traefik would do it, and where a user of Traefik gets another result. */
import { annotationPrefix } from '../../../api/ingress-auth.ts';
import { requestedClass } from '../../../api/ingress-classes.ts';
import { traefikScheme } from '../../../api/traefik-annotations.ts';
import type { Ingress, IngressClass } from '../../../generated/types/networking-v1.ts';
import { readAnnotations } from './annotations.ts';
import type { BackendProblem } from './service-backend.ts';

const traefikClass = 'traefik';

/** An IngressClass that names the built-in controller asks for its defaults, whatever the name of the class. */
export function standsInForTraefik(ingress: Ingress, classes: readonly IngressClass[]): boolean {
  return requestedClass(ingress) === traefikClass && !classes.some(({ metadata }) => metadata.name === traefikClass);
}

export function traefikProblem(ingress: Ingress, classes: readonly IngressClass[]): BackendProblem | undefined {
  const { values, isNginx } = readAnnotations(ingress);
  if (standsInForTraefik(ingress, classes)) {
    if (values.size === 0) return undefined;
    const names = [...values.keys()].map((name) => annotationPrefix + name).join(', ');
    const message = `Traefik ignores annotations that apply here: ${names}; remove them, or use the class nginx`;
    return { reason: 'IgnoredByTraefik', message };
  }
  const scheme = traefikScheme(ingress);
  if (isNginx || scheme === undefined) return undefined;
  const remedy = requestedClass(ingress) === traefikClass ? 'delete the IngressClass' : 'use the class';
  const limit = `Traefik's annotations for serving only ${scheme.toUpperCase()}`;
  return { reason: 'IgnoredAnnotation', message: `${limit} are ignored; to apply them, ${remedy} ${traefikClass}` };
}
