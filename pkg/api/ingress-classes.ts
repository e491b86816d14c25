/** Which Ingresses Coxswain's ingress controller serves. */
import type { HTTPIngressPath, Ingress, IngressClass } from '../generated/types/networking-v1.ts';
import { albScheme } from './alb-annotations.ts';
import { gkeScheme } from './gke-annotations.ts';
import { nginxAnnotations } from './ingress-annotations.ts';
import { hasTraefikAnnotations, traefikScheme } from './traefik-annotations.ts';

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

type KnownController = 'nginx' | 'traefik' | 'alb' | 'gce';

/** The classes that name their controller. `public` is that of MicroK8s, and `webapprouting` that of AKS. */
const classPatterns: readonly (readonly [KnownController, RegExp])[] = [
  ['traefik', /\btraefik\b/],
  ['nginx', /\bnginx\b|^public$|^webapprouting\.kubernetes\.azure\.com$/],
  ['alb', /^alb$/],
  ['gce', /^gce(?:-internal)?$/],
];
const schemeReaders: Partial<Record<KnownController, typeof albScheme>> = {
  traefik: traefikScheme,
  alb: albScheme,
  gce: gkeScheme,
};
export const defaultAnnotation = 'ingressclass.kubernetes.io/is-default-class';
/** The legacy annotation that predates IngressClass. Many charts still use it. */
export const classAnnotation = 'kubernetes.io/ingress.class';

/** The label that the manifests and charts of ingress controllers put on both their IngressClass and their Service. */
export const appLabel = 'app.kubernetes.io/name';

export function requestedClass({ metadata, spec }: Ingress): string | undefined {
  return spec?.ingressClassName ?? (metadata.annotations?.[classAnnotation] || undefined);
}

/** GKE does not read `ingressClassName`. */
function controllerOfClass(ingress: Ingress): KnownController | undefined {
  const wanted = requestedClass(ingress) ?? '';
  const controller = classPatterns.find(([, pattern]) => pattern.test(wanted))?.[0];
  return controller === 'gce' && ingress.metadata.annotations?.[classAnnotation] !== wanted ? undefined : controller;
}

/**
 * Returns the controller that an Ingress was written for, and whose rules it gets. Traefik is the default class of k3s,
 * so many Ingresses for it have only its annotations. It also serves `public` since MicroK8s 1.35.
 */
export function intendedController(ingress: Ingress): KnownController | undefined {
  const controller = controllerOfClass(ingress);
  if (controller !== undefined && requestedClass(ingress) !== 'public') return controller;
  const isForTraefik = hasTraefikAnnotations(ingress) && nginxAnnotations(ingress.metadata.annotations).size === 0;
  return isForTraefik ? 'traefik' : controller;
}

/** Returns the only scheme at which the intended controller would serve an Ingress. */
export function onlyScheme(ingress: Ingress): 'http' | 'https' | undefined {
  const controller = intendedController(ingress);
  return controller === undefined ? undefined : schemeReaders[controller]?.(ingress);
}

/**
 * Whether `*` and `?` are wildcards in a path, and the rest must match exactly. AWS and GKE read every such path in
 * this way. Most Ingresses for GKE have no class, so only the end of their path shows it.
 */
export function isGlobPath(
  ingress: Ingress,
  { path = '', pathType }: Pick<HTTPIngressPath, 'path' | 'pathType'>,
): boolean {
  if (pathType !== 'ImplementationSpecific') return false;
  const controller = intendedController(ingress);
  return controller === undefined ? /^[^*?(]*\/\*$/.test(path) : controller === 'alb' || controller === 'gce';
}

export function isOtherClass({ spec }: IngressClass): boolean {
  return spec?.controller !== ingressControllerName;
}

/** The controller of F5 is called nginx too, and its annotations can restrict access. */
function hasKnownClass(ingress: Ingress): boolean {
  const isForF5 = Object.keys(ingress.metadata.annotations ?? {}).some((name) => /^nginx\.(?:org|com)\//.test(name));
  return controllerOfClass(ingress) !== undefined && !isForF5;
}

/**
 * Returns the IngressClass whose controller serves an Ingress. The classes of `classPatterns` need no
 * object, because their controllers' installers would fail if one existed.
 */
export function servingClass(ingress: Ingress, classes: readonly IngressClass[]): IngressClass | undefined {
  const wanted = requestedClass(ingress);
  if (wanted === undefined) {
    const defaults = classes.filter(({ metadata }) => metadata.annotations?.[defaultAnnotation] === 'true');
    return defaults.find((row) => !isOtherClass(row)) ?? defaults[0];
  }
  const named = classes.find(({ metadata }) => metadata.name === wanted);
  if (named !== undefined) return named;
  const controller = controllersByClass.get(wanted);
  if (controller === undefined) {
    // Next to another controller, a class such as `nginx-public` may be a mistake that a test should show.
    return hasKnownClass(ingress) && !classes.some(isOtherClass) ? classes[0] : undefined;
  }
  // They serve the legacy annotation whatever the name of their IngressClass.
  const isLegacy = ingress.spec?.ingressClassName === undefined;
  const upstream = isLegacy ? classes.find(({ spec }) => spec?.controller === controller) : undefined;
  return upstream ?? classes.find((row) => !isOtherClass(row));
}

/**
 * Returns the event for an Ingress without an address, if its IngressClass seems to have no controller. Some
 * applications bring an IngressClass without its controller. Most installers of controllers label their class.
 */
export function missingControllerEvent(
  ingress: Ingress,
  classes: readonly IngressClass[],
): { readonly reason: string; readonly message: string } | undefined {
  const ingressClass = servingClass(ingress, classes);
  if (ingressClass === undefined || !isOtherClass(ingressClass)) return undefined;
  const { metadata, spec } = ingressClass;
  if (metadata.labels?.[appLabel] !== undefined) return undefined;
  const cause = `IngressClass ${metadata.name} leaves this Ingress to ${spec?.controller}, which has set no address`;
  const change = hasKnownClass(ingress) ? 'delete the IngressClass' : `select the class ${builtInClass}`;
  return {
    reason: 'ControllerNotFound',
    message: `${cause}; install that, or ${change} to use the built-in controller`,
  };
}

export function isServedIngress(ingress: Ingress, classes: readonly IngressClass[]): boolean {
  return servingClass(ingress, classes)?.spec?.controller === ingressControllerName;
}

/** Whether Coxswain's controller serves the class `nginx`, because no other controller has it. */
export function servesNginxClass(classes: readonly IngressClass[]): boolean {
  const named = classes.find(({ metadata }) => metadata.name === 'nginx');
  return (named === undefined ? classes : [named]).some((row) => !isOtherClass(row));
}
