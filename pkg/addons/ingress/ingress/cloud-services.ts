/** The load balancers of AWS and GKE also read the annotations of a backend's Service. */
import { albPrefix } from '../../../api/alb-annotations.ts';
import { intendedController } from '../../../api/ingress-classes.ts';
import type { ClusterView } from '../cluster/cluster-view.ts';
import type { IngressPath } from './locations.ts';

/** A BackendConfig can turn on the Identity-Aware Proxy or Cloud Armor. */
const backendConfig = /^(?:beta\.)?cloud\.google\.com\/backend-config$/;

/** Returns why a rule must be closed, if an annotation of its Service may restrict access. */
export function cloudServiceProblem({ ingress, backend }: IngressPath, view: ClusterView): string | undefined {
  const controller = intendedController(ingress);
  if (controller !== 'alb' && controller !== 'gce') return undefined;
  const name = backend?.service?.name ?? '';
  const annotations = view.service(ingress.metadata.namespace ?? '', name)?.metadata.annotations ?? {};
  const [key] =
    Object.entries(annotations).find(([candidate, value]) =>
      controller === 'alb' ? candidate === `${albPrefix}auth-type` && value !== 'none' : backendConfig.test(candidate),
    ) ?? [];
  return key && `annotation ${key} of Service ${name}: it needs ${controller === 'alb' ? 'AWS' : 'GKE'}`;
}
