import type { Ingress, IngressClass } from '../../../generated/types/networking-v1.ts';

/** `spec.controller` of the classes that are served here. */
export const ingressControllerName = 'coxswain.io/ingress-controller';
const defaultAnnotation = 'ingressclass.kubernetes.io/is-default-class';
/** From before there were classes; still in many charts. */
const classAnnotation = 'kubernetes.io/ingress.class';

/** Whether this controller serves an Ingress, based on its class, the legacy annotation or the default class. */
export function isServed(ingress: Ingress, classes: readonly IngressClass[]): boolean {
  const ours = classes.filter(({ spec }) => spec.controller === ingressControllerName);
  const wanted = ingress.spec.ingressClassName ?? ingress.metadata.annotations?.[classAnnotation];
  return wanted === undefined
    ? ours.some(({ metadata }) => metadata.annotations?.[defaultAnnotation] === 'true')
    : ours.some(({ metadata }) => metadata.name === wanted);
}
