import assert from 'node:assert/strict';
import { eventually, step } from '../cluster.ts';
import { defineProject } from '../project.ts';

const version = '2.20.2';

function deployment(name: string, replicas: number): string {
  return `
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: main, image: 'busybox:1.37', command: [sleep, '86400']}]
`;
}

/** Runs one worker for each pod of the Deployment `source`. */
function scaledObject(name: string): string {
  return `
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: ${name}}
spec:
  scaleTargetRef: {name: worker}
  pollingInterval: 5
  cooldownPeriod: 5
  triggers: [{type: kubernetes-workload, metadata: {podSelector: app=source, value: '1'}}]
`;
}

export const keda = defineProject({
  name: 'keda',
  version,
  manifests: { 'keda.yaml': `https://github.com/kedacore/keda/releases/download/v${version}/keda-${version}.yaml` },
  createFlags: ['--workers=0'],
  async scenario(cluster, files) {
    const workers = (count: number) =>
      cluster.waitFor('default', `jsonpath={.spec.replicas}=${count}`, 'deployment/worker');

    step('install the operator, its external metrics API and its webhook');
    await cluster.kubectl('apply', '--server-side', `--filename=${files['keda.yaml']}`);
    await cluster.rolledOut('keda');
    await cluster.waitFor('default', 'condition=Available', 'apiservice/v1beta1.external.metrics.k8s.io');

    step('scale an idle Deployment to zero');
    await cluster.apply(deployment('worker', 1));
    await cluster.apply(scaledObject('worker'));
    await workers(0);

    step('have the webhook reject a second ScaledObject for that Deployment');
    await eventually('the webhook, which fails open', async () => {
      await assert.rejects(
        cluster.apply(scaledObject('rival'), '--dry-run=server'),
        /is already managed by the (ScaledObject|hpa)/,
      );
      return true;
    });

    step('scale up: KEDA starts one pod, and the HorizontalPodAutoscaler adds two from the external metric');
    await cluster.apply(deployment('source', 3));
    await workers(3);

    step('scale to zero again');
    await cluster.apply(deployment('source', 0));
    await workers(0);

    step('delete the ScaledObject, which owns the HorizontalPodAutoscaler');
    await cluster.kubectl('delete', 'scaledobject', 'worker');
    await cluster.waitFor('default', 'delete', 'horizontalpodautoscaler/keda-hpa-worker');
  },
});
