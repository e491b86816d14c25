/** Which Ingresses Coxswain's ingress controller serves. */
import type { HTTPIngressPath, Ingress, IngressClass } from '../generated/types/networking-v1.ts';
import { albScheme } from './alb-annotations.ts';
import { traefikScheme } from './traefik-annotations.ts';

/** The `spec.controller` of the IngressClasses that the controller serves. */
export const ingressControllerName = 'coxswain.io/ingress-controller';
/** The IngressClass that comes with the controller. */
export const builtInClass = 'coxswain';
export const nginxControllerName = 'k8s.io/ingress-nginx';
/** Coxswain's controller serves the usual classes of these, until they are installed. */
const controllersByClass = new Map([
  ['nginx', nginxControllerName],
  ['traefik', 'traefik.io/ingress-controller'],
  ['alb', 'ingress.k8s.aws/alb'],
]);
export const defaultAnnotation = 'ingressclass.kubernetes.io/is-default-class';
/** The legacy annotation that predates IngressClass. Many charts still use it. */
export const classAnnotation = 'kubernetes.io/ingress.class';

/** The label that the manifests and charts of ingress controllers put on both their IngressClass and their Service. */
export const appLabel = 'app.kubernetes.io/name';

export function requestedClass({ metadata, spec }: Ingress): string | undefined {
  return spec?.ingressClassName ?? (metadata.annotations?.[classAnnotation] || undefined);
}

/** Whether the Ingress asks for the class `nginx`, and so for the defaults of ingress-nginx. */
export function asksForNginx(ingress: Ingress): boolean {
  return requestedClass(ingress) === 'nginx';
}

export function asksForTraefik(ingress: Ingress): boolean {
  return requestedClass(ingress) === 'traefik';
}

export function asksForAlb(ingress: Ingress): boolean {
  return requestedClass(ingress) === 'alb';
}

/** Returns the only scheme at which the controller of an Ingress's class would serve it. */
export function onlyScheme(ingress: Ingress): 'http' | 'https' | undefined {
  if (asksForAlb(ingress)) return albScheme(ingress);
  return asksForTraefik(ingress) ? traefikScheme(ingress) : undefined;
}

/**
 * Whether `*` and `?` are wildcards in a path, and the rest must match exactly. AWS reads every such path in this way.
 * An Ingress for GKE has no class, so only the end of its path shows it.
 */
export function isGlobPath(
  ingress: Ingress,
  { path = '', pathType }: Pick<HTTPIngressPath, 'path' | 'pathType'>,
): boolean {
  if (pathType !== 'ImplementationSpecific' || asksForNginx(ingress) || asksForTraefik(ingress)) return false;
  return asksForAlb(ingress) || /^[^*?(]*\/\*$/.test(path);
}

export function isOtherClass({ spec }: IngressClass): boolean {
  return spec?.controller !== ingressControllerName;
}

/**
 * Returns the IngressClass whose controller serves an Ingress. The classes of `controllersByClass` need no
 * object, because their controllers' installers would fail if one existed.
 */
export function servingClass(ingress: Ingress, classes: readonly IngressClass[]): IngressClass | undefined {
  const wanted = requestedClass(ingress);
  if (wanted === undefined) {
    const defaults = classes.filter(({ metadata }) => metadata.annotations?.[defaultAnnotation] === 'true');
    return defaults.find((row) => !isOtherClass(row)) ?? defaults[0];
  }
  const named = classes.find(({ metadata }) => metadata.name === wanted);
  const controller = controllersByClass.get(wanted);
  if (named !== undefined || controller === undefined) return named;
  // They serve the legacy annotation whatever the name of their IngressClass.
  const isLegacy = ingress.spec?.ingressClassName === undefined;
  const upstream = isLegacy ? classes.find(({ spec }) => spec?.controller === controller) : undefined;
  return upstream ?? classes.find((row) => !isOtherClass(row));
}

/**
 * Returns the IngressClass that takes an Ingress from Coxswain's controller, and seems to have none of its own. Some
 * applications bring the IngressClass `nginx` without its controller. The installers of controllers label their class.
 */
export function classWithoutController(ingress: Ingress, classes: readonly IngressClass[]): IngressClass | undefined {
  const ingressClass = servingClass(ingress, classes);
  if (ingressClass === undefined || !controllersByClass.has(requestedClass(ingress) ?? '')) return undefined;
  return isOtherClass(ingressClass) && ingressClass.metadata.labels?.[appLabel] === undefined
    ? ingressClass
    : undefined;
}

export function isServedIngress(ingress: Ingress, classes: readonly IngressClass[]): boolean {
  return servingClass(ingress, classes)?.spec?.controller === ingressControllerName;
}

/** Whether Coxswain's controller serves the class `nginx`, because no other controller has it. */
export function servesNginxClass(classes: readonly IngressClass[]): boolean {
  const named = classes.find(({ metadata }) => metadata.name === 'nginx');
  return (named === undefined ? classes : [named]).some((row) => !isOtherClass(row));
}
