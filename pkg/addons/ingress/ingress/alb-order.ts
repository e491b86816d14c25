/** An Application Load Balancer takes the first rule that matches, and not the longest. */
import { albAnnotation } from '../../../api/alb-annotations.ts';
import { intendedController } from '../../../api/ingress-classes.ts';
import { keyOf } from '../../../client/resource.ts';
import type { IngressPath } from './locations.ts';

const pathTypes = ['Exact', 'Prefix', 'ImplementationSpecific'];

const balancerName = ({ ingress }: IngressPath): string => albAnnotation(ingress, 'group.name') ?? keyOf(ingress);
const groupOrder = ({ ingress }: IngressPath): number => Number(albAnnotation(ingress, 'group.order')) || 0;
const prefixLength = ({ path, pathType }: IngressPath): number => (pathType === 'Prefix' ? path.length : 0);

function compareNames(a: IngressPath, b: IngressPath): number {
  if (a.ingress === b.ingress) return 0;
  return keyOf(a.ingress) < keyOf(b.ingress) ? -1 : 1;
}

/** Returns the rules of a host in the order of AWS, if they all belong to one of its load balancers. */
export function inAlbOrder(rules: readonly IngressPath[]): readonly IngressPath[] | undefined {
  if (rules.some(({ ingress }) => intendedController(ingress) !== 'alb')) return undefined;
  if (new Set(rules.map(balancerName)).size > 1) return undefined;
  return rules.toSorted(
    (a, b) =>
      Number(a.isDefault) - Number(b.isDefault) ||
      groupOrder(a) - groupOrder(b) ||
      compareNames(a, b) ||
      a.ruleIndex - b.ruleIndex ||
      pathTypes.indexOf(a.pathType) - pathTypes.indexOf(b.pathType) ||
      prefixLength(b) - prefixLength(a),
  );
}
