import { appLabel, ingressControllerName, nginxControllerName } from '../../api/ingress-classes.ts';
import type { Ingress, IngressClass } from '../../generated/types/networking-v1.ts';
import type { ClusterView } from './cluster/cluster-view.ts';
import { planIngressFrontend } from './plan.ts';

const builtIn = { metadata: { name: 'coxswain' }, spec: { controller: ingressControllerName } } as IngressClass;

/** Returns the problems of an Ingress whose class is for ingress-nginx. */
function messages(metadata: IngressClass['metadata'], addresses: readonly object[] = []): readonly string[] {
  const classes = [builtIn, { metadata, spec: { controller: nginxControllerName } } as IngressClass];
  const status = { loadBalancer: { ingress: addresses } };
  const ingress = { metadata: {}, spec: { ingressClassName: metadata.name }, status } as Ingress;
  const ports = { http: 80, https: 443 };
  const { faults } = planIngressFrontend([ingress], classes, {} as ClusterView, ports, undefined, undefined, new Map());
  return faults.map(({ message }) => message);
}

test('an Ingress is told if a class that came without a controller takes it from the built-in one', () => {
  expect(messages({ name: 'nginx' })).toEqual([expect.stringContaining('install that, or delete the IngressClass')]);
  expect(messages({ name: 'internal' })).toEqual([expect.stringContaining('or select the class coxswain')]);
});

test('an Ingress is left to a controller that was installed, or has given it an address', () => {
  expect(messages({ name: 'nginx', labels: { [appLabel]: 'ingress-nginx' } })).toEqual([]);
  expect(messages({ name: 'nginx' }, [{ ip: '192.0.2.1' }])).toEqual([]);
});
