import { onDemandAnnotation } from '../../../api/on-demand.ts';
import { runServices } from '../../../base/lifecycle.ts';
import { InformerSet } from '../../../client/informer-set.ts';
import { deployments, ingressClasses } from '../../../client/resources.ts';
import type { Component } from '../../../client/testing/idempotence/memory-cluster.ts';
import { create, inOrder, type Step } from '../../../client/testing/idempotence/steps.ts';
import { IngressActivator } from '../activator.ts';
import { standInForGateways } from '../gateway/stand-in.ts';

export const activator: Component = (client, deps, signal) => {
  const informers = new InformerSet(client, deps);
  return runServices([informers, new IngressActivator({ ...deps, client, informers }, standInForGateways)], signal);
};

/** The add-on in a new cluster. */
export const unusedAddOn = (annotations: object = { [onDemandAnnotation]: 'true' }): Step =>
  inOrder(
    create(ingressClasses, 'coxswain', { spec: {} }),
    create(deployments, 'ingress', {
      metadata: { namespace: 'kube-system', annotations },
      spec: { replicas: 0, template: {} },
    }),
  );
